/** The entry point of `tidelog <command> <subcommand>`. */
import { saveCodeCache } from '@tidelog/base/script-loader';
import { createProgram } from './program.ts';
import { reorderCommonOptions } from './support/argument-order.ts';
import { explainDeniedAccess } from './support/denied-access.ts';
import { escapeConsoleOutput, printError } from './support/escaped-console.ts';

async function main(typed: readonly string[]): Promise<void> {
  const isKafkaName = typed[0]?.startsWith('kafka-') === true;
  const args = reorderCommonOptions(isKafkaName ? (await import('./kafka-tools.ts')).translateKafkaTool(typed) : typed);
  const requested = args[0] === 'help' ? args[1] : args[0];
  // The server saves its own cache once a node has run. The cache of `server --help` would not speed up a node.
  if (requested !== 'server') process.once('exit', saveCodeCache);
  const program = await createProgram(requested);
  // These commands print colored log lines or a status line, which escape their own values.
  if (!['server', 'dev', 'demo'].includes(requested ?? '')) escapeConsoleOutput();
  await program.parseAsync(args, { from: 'user' });
}

main(process.argv.slice(2)).catch((error: unknown) => {
  const { code, path } = error as NodeJS.ErrnoException;
  const isMissing = code === 'ENOENT' && path !== undefined;
  printError(isMissing ? `file not found: ${path}` : (explainDeniedAccess(error) ?? error), 'tidelog: ');
  process.exitCode ||= 1;
});
