/** `tidelog security users`: manages SCRAM credentials, like `kafka-configs --entity-type users`. */
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { escapeForTerminals } from '@tidelog/base';
import { decodeText } from '@tidelog/base/text-file';
import type { NewScramCredential } from '@tidelog/client';
import { checkNotNodeUser } from '@tidelog/operations';
import { InvalidArgumentError, type Command } from 'commander';
import { InputTooLargeError, linesOf } from '../../records/input-lines.ts';
import { wholeNumber, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printDone, printJson, printTable } from '../../support/output.ts';

type Mechanism = NonNullable<NewScramCredential['mechanism']>;

interface SetFlags extends CommonFlags {
  readonly password?: string;
  readonly mechanism?: readonly Mechanism[];
  readonly iterations: string;
}

const examples = `
Examples:
  tidelog security users set alice                                prompt for the password
  tidelog security users set alice < password.txt                 keep the password out of the process list
  tidelog security users delete alice --command-config admin.properties`;

export function addUsers(security: Command): void {
  const users = security
    .command('users')
    .description('manage SCRAM users and their passwords')
    .addHelpText('after', examples);
  withCommonOptions(users.command('list').description('list SCRAM users')).action(list);
  withCommonOptions(users.command('set').description("create a user or change a user's password").argument('<user>'))
    .option('--password <text>', 'password (default: the first line of standard input)')
    .option('--mechanism <name>', 'SCRAM-SHA-256 or SCRAM-SHA-512 (repeatable; default: SCRAM-SHA-512)', mechanisms)
    .option('--iterations <n>', 'SCRAM iteration count, from 4096 to 16384', wholeNumber, '4096')
    .action(set);
  withCommonOptions(
    users.command('delete').description('delete all SCRAM credentials of a user').argument('<user>'),
  ).action(async (user: string, flags: CommonFlags) => {
    await withClient(flags, async ({ admin, cluster }) => {
      await checkNotNodeUser(cluster, user, 'delete');
      await admin.alterUserScramCredentials({ [user]: null });
    });
    const effect = 'A Tidelog cluster also removes its delegation tokens and closes its connections';
    const limit =
      'If a users file or a JAAS configuration has this user too, it keeps access until you remove it there';
    printDone(`Deleted the SCRAM credentials of ${user}. ${effect}. ${limit}.`, flags);
  });
}

function mechanisms(name: string, others: readonly Mechanism[] = []): readonly Mechanism[] {
  if (name === 'SCRAM-SHA-256' || name === 'SCRAM-SHA-512') return [...others, name];
  throw new InvalidArgumentError('Expected SCRAM-SHA-256 or SCRAM-SHA-512.');
}

async function list(flags: CommonFlags): Promise<void> {
  const users = await withClient(flags, (kafka) => kafka.admin.describeUserScramCredentials());
  if (flags.json === true) return printJson(users);
  if (users.length === 0)
    return console.log("No SCRAM users found. Users defined in the nodes' static configuration are not listed.");
  printTable(users, [
    { title: 'USER', value: ({ user }) => user },
    { title: 'MECHANISMS', value: ({ credentials }) => credentials.map(({ mechanism }) => mechanism).join(', ') },
  ]);
}

async function set(user: string, options: SetFlags): Promise<void> {
  const { password, mechanism = ['SCRAM-SHA-512'], iterations, ...flags } = options;
  const wanted = { password: password ?? (await promptForPassword(user)), iterations: Number(iterations) };
  if (wanted.password === '') throw new Error('the password must not be empty');
  await withClient(flags, async (kafka) => {
    await checkNotNodeUser(kafka.cluster, user, 'set');
    for (const one of mechanism) await kafka.admin.alterUserScramCredentials({ [user]: { ...wanted, mechanism: one } });
  });
  printDone(`Set the password of ${user} for ${mechanism.join(' and ')}.`, flags);
}

/** Reads one line from standard input, without echoing it on a terminal. */
async function promptForPassword(user: string): Promise<string> {
  if (!process.stdin.isTTY) return await pipedPassword();
  process.stderr.write(`Password for ${escapeForTerminals(user)}: `);
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output: nowhere, terminal: true });
  try {
    for await (const line of lines) return line;
    return '';
  } finally {
    lines.close();
    process.stderr.write('\n');
  }
}

const maxPasswordBytes = 65_536;

/** Returns the first line without waiting for the end of the input, which the writer may keep open. */
async function pipedPassword(): Promise<string> {
  try {
    for await (const line of linesOf(process.stdin, maxPasswordBytes)) return decodeText(line, 'standard input');
    return '';
  } catch (cause) {
    if (!(cause instanceof InputTooLargeError)) throw cause;
    throw new Error(`the password is longer than ${maxPasswordBytes} bytes`, { cause });
  }
}
