/** `tidelog profile`: saves the address and credentials of a cluster under a name. */
import { resolve } from 'node:path';
import { formatProperties, readProperties } from '@tidelog/config';
import type { Command } from 'commander';
import { clientPropertiesOf } from '../support/client-properties.ts';
import { collect } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';
import {
  currentProfile,
  deleteProfile,
  profileFile,
  profileNames,
  setCurrentProfile,
  writeProfile,
} from '../support/profiles.ts';

interface SettingFlags {
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
  readonly set: readonly string[];
}

const secretKeys = /password|secret|jaas|\.(key|token|user\.info)$/;

const examples = `
Commands use the current profile unless they are given --profile, --command-config or a bootstrap server.

Examples:
  tidelog profile create prod --bootstrap-server kafka:9093 --command-config client.properties
  tidelog profile use prod
  tidelog topics list --profile staging`;

export function addProfile(program: Command): void {
  const profile = program.command('profile').description('save and select named cluster connections');
  profile.addHelpText('after', examples);
  withSettings(profile.command('create').description('create a profile and make it the current one')).action(create);
  withSettings(profile.command('alter').description('change the settings of a profile')).action(
    (name: string, flags: SettingFlags) => {
      save(name, readProperties(profileFile(name)), flags);
      console.log(`Updated profile ${name}.`);
    },
  );
  profile.command('list').description('list all profiles').option('--json', 'print the output as JSON').action(list);
  profile
    .command('describe')
    .description('show the settings of a profile, without its secrets')
    .argument('[name]', 'profile name (default: the current profile)')
    .action(describe);
  profile
    .command('use')
    .description('make a profile the current one')
    .argument('<name>', 'profile name')
    .action((name: string) => {
      setCurrentProfile(name);
      console.log(`Now using profile ${name}.`);
    });
  profile
    .command('clear')
    .description('stop using the current profile, without deleting it')
    .action(() => {
      setCurrentProfile(undefined);
      console.log('No profile is in use.');
    });
  profile
    .command('delete')
    .description('delete a profile')
    .argument('<name>', 'profile name')
    .action((name: string) => {
      deleteProfile(name);
      console.log(`Deleted profile ${name}.`);
    });
}

function withSettings(command: Command): Command {
  return command
    .argument('<name>', 'profile name')
    .option('--bootstrap-server <host:port,...>', 'brokers to connect to')
    .option('--command-config <file>', 'client properties file whose settings are copied')
    .option('--set <key=value>', 'client property, such as security.protocol=SSL (repeatable)', collect, []);
}

function create(name: string, flags: SettingFlags): void {
  if (profileNames().includes(name)) throw new Error(`profile ${name} already exists; use "tidelog profile alter"`);
  save(name, new Map(), flags);
  setCurrentProfile(name);
  console.log(`Created profile ${name}, which is now the current profile.`);
}

function save(name: string, before: ReadonlyMap<string, string>, flags: SettingFlags): void {
  const properties = new Map([
    ...before,
    ...(flags.commandConfig === undefined ? [] : readProperties(flags.commandConfig)),
  ]);
  for (const text of flags.set) {
    const at = text.indexOf('=');
    if (at <= 0) throw new Error(`invalid --set "${text.split(/[^\w.-]/)[0]}": expected key=value`);
    properties.set(text.slice(0, at), text.slice(at + 1));
  }
  if (flags.bootstrapServer !== undefined) properties.set('bootstrap.servers', flags.bootstrapServer);
  if (!properties.has('bootstrap.servers')) throw new Error('a profile needs --bootstrap-server <host:port,...>');
  // A profile must work from every directory.
  for (const [key, value] of properties) if (key.endsWith('.location') && value) properties.set(key, resolve(value));
  for (const warning of clientPropertiesOf(properties, `profile ${name}`).warnings) console.error(warning);
  // Passwords and paths can contain backslashes, and an inline certificate contains line breaks.
  const escaped = Array.from(properties, ([key, value]) => [
    key,
    value.replaceAll('\\', '\\\\').replaceAll(/\r?\n/g, '\\n'),
  ]);
  writeProfile(name, formatProperties(Object.fromEntries(escaped)));
}

function list({ json }: { readonly json?: boolean }): void {
  const current = currentProfile();
  const rows = profileNames().map((name) => {
    const properties = readProperties(profileFile(name));
    const bootstrapServers = properties.get('bootstrap.servers') ?? '';
    const securityProtocol = properties.get('security.protocol') ?? 'PLAINTEXT';
    return { name, isCurrent: name === current, bootstrapServers, securityProtocol };
  });
  if (json === true) return printJson(rows);
  if (rows.length === 0) return console.log('There are no profiles. Create one with "tidelog profile create".');
  printTable(rows, [
    { title: 'PROFILE', value: ({ name }) => name },
    { title: 'CURRENT', value: ({ isCurrent }) => (isCurrent ? '*' : '') },
    { title: 'PROTOCOL', value: ({ securityProtocol }) => securityProtocol },
    { title: 'BOOTSTRAP SERVERS', value: ({ bootstrapServers }) => bootstrapServers },
  ]);
}

function describe(named: string | undefined): void {
  const name = named ?? currentProfile();
  if (name === undefined) throw new Error('no profile is in use; specify a profile name');
  console.log(`# ${profileFile(name)}`);
  for (const [key, value] of readProperties(profileFile(name)))
    console.log(`${key}=${secretKeys.test(key) ? '(hidden)' : value}`);
}
