/** Generates the CLI reference from the help text of every command. */
import { createProgram } from 'tidelog/program';
import { blocks } from '../markdown.ts';

type Command = Awaited<ReturnType<typeof createProgram>>;

export async function cliReference(): Promise<string> {
  const program = await createProgram();
  return blocks(
    '# Command reference',
    'This page has the `--help` text of every command. See [Command-line tool](../operate/cli.md) for an introduction.',
    helpOf(program),
    ...program.commands.flatMap((command) => sectionsOf(command, ['tidelog'])),
  );
}

function sectionsOf(command: Command, parents: readonly string[]): string[] {
  const path = [...parents, command.name()];
  const heading = `${'#'.repeat(path.length)} ${path.join(' ')}`;
  return [heading, helpOf(command), ...command.commands.flatMap((subcommand) => sectionsOf(subcommand, path))];
}

function helpOf(command: Command): string {
  let help = '';
  // Unlike helpInformation(), outputHelp() includes the examples.
  command.configureOutput({
    writeOut: (part) => void (help += part),
    getOutHelpWidth: () => 80,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return `\`\`\`text\n${help.trim()}\n\`\`\``;
}
