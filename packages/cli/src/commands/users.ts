/** `tidelog users`: who can log in by SCRAM, as kafka-configs has it under `--entity-type users`. */
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import type { NewScramCredential } from '@tidelog/client';
import { InvalidArgumentError, type Command } from 'commander';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printDone, printJson, printTable } from '../support/output.ts';

type Mechanism = NonNullable<NewScramCredential['mechanism']>;

interface SetFlags extends CommonFlags {
  readonly password?: string;
  readonly mechanism?: readonly Mechanism[];
  readonly iterations: string;
}

const examples = `
Examples:
  tidelog users set alice                                asks for the password
  tidelog users set alice < password.txt                 for scripts: nobody sees it among the processes
  tidelog users delete alice --command-config admin.properties`;

export function addUsers(program: Command): void {
  const users = program
    .command('users')
    .description('users who log in by SCRAM, and their passwords')
    .addHelpText('after', examples);
  withCommonOptions(users.command('list').description('show who can log in')).action(list);
  withCommonOptions(users.command('set').description('make a user, or give one another password').argument('<user>'))
    .option('--password <text>', 'else the first line of standard input')
    .option('--mechanism <name>', 'what the password is for: SCRAM-SHA-512, if you do not say (repeatable)', mechanisms)
    .option('--iterations <n>', 'what each guess costs, 4096 to 16384', wholeNumber, '4096')
    .action(set);
  withCommonOptions(
    users.command('delete').description('take all SCRAM passwords of a user').argument('<user>'),
  ).action(async (user: string, flags: CommonFlags) => {
    await withClient(flags, (kafka) => kafka.admin.alterUserScramCredentials({ [user]: null }));
    printDone(`${user} cannot log in by SCRAM any more. Connections that are open stay open.`, flags);
  });
}

function mechanisms(name: string, others: readonly Mechanism[] = []): readonly Mechanism[] {
  if (name === 'SCRAM-SHA-256' || name === 'SCRAM-SHA-512') return [...others, name];
  throw new InvalidArgumentError('It is SCRAM-SHA-256 or SCRAM-SHA-512.');
}

async function list(flags: CommonFlags): Promise<void> {
  const users = await withClient(flags, (kafka) => kafka.admin.describeUserScramCredentials());
  if (flags.json === true) return printJson(users);
  if (users.length === 0) return console.log("There are none, but for those in the nodes' own settings.");
  printTable(users, [
    { title: 'USER', value: ({ user }) => user },
    { title: 'MECHANISMS', value: ({ credentials }) => credentials.map(({ mechanism }) => mechanism).join(', ') },
  ]);
}

async function set(user: string, options: SetFlags): Promise<void> {
  const { password, mechanism = ['SCRAM-SHA-512'], iterations, ...flags } = options;
  const wanted = { password: password ?? (await askPassword(user)), iterations: Number(iterations) };
  if (wanted.password === '') throw new Error('an empty password protects nothing');
  await withClient(flags, async (kafka) => {
    for (const one of mechanism) await kafka.admin.alterUserScramCredentials({ [user]: { ...wanted, mechanism: one } });
  });
  printDone(`${user} can log in by ${mechanism.join(' and ')}.`, flags);
}

/** A line of standard input. At a terminal nobody sees it. */
async function askPassword(user: string): Promise<string> {
  const isTerminal = process.stdin.isTTY;
  if (isTerminal) process.stderr.write(`Password for ${user}: `);
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output: nowhere, terminal: isTerminal });
  try {
    for await (const line of lines) return line;
    return '';
  } finally {
    lines.close();
    if (isTerminal) process.stderr.write('\n');
  }
}
