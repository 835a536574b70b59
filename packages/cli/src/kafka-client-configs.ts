/**
 * Translates kafka-configs commands for users, clients and IPs to `tidelog security quotas` and, for SCRAM
 * credentials, `tidelog security users`. An entity can be given as `--user alice` or as
 * `--entity-type users --entity-name alice`.
 */
import { parseArgs } from 'node:util';
import { shellArgument } from '@tidelog/base/shell-word';
import { keyValues } from './support/common-options.ts';

const text = { type: 'string' } as const;
const texts = { type: 'string', multiple: true } as const;
const flag = { type: 'boolean' } as const;

const entityOptions: Readonly<Record<string, string>> = { users: 'user', clients: 'client', ips: 'ip' };
const shortNames = ['user', 'client', 'ip', 'user-defaults', 'client-defaults', 'ip-defaults'];

/** Returns the equivalent `tidelog` arguments, or undefined if the command concerns another entity type. */
export function clientConfigArguments(args: readonly string[]): readonly string[] | undefined {
  const isAbout = (argument: string, at: number): boolean => {
    const [name = '', value = args[at + 1] ?? ''] = argument.split('=', 2);
    if (name === '--entity-type') return value in entityOptions;
    return name.startsWith('--') && shortNames.includes(name.slice(2));
  };
  if (args.includes('--help') || !args.some(isAbout)) return undefined;
  const { values, tokens } = parseArgs({
    args: [...args],
    tokens: true,
    options: {
      'bootstrap-server': text,
      'command-config': text,
      alter: flag,
      describe: flag,
      'add-config': texts,
      'delete-config': texts,
      'entity-type': texts,
      'entity-name': texts,
      'entity-default': { type: 'boolean', multiple: true },
      user: text,
      client: text,
      ip: text,
      'user-defaults': flag,
      'client-defaults': flag,
      'ip-defaults': flag,
    },
  });
  if (values.alter === values.describe) throw new Error('kafka-configs: specify exactly one of --alter and --describe');
  const common = (['bootstrap-server', 'command-config'] as const).flatMap((name) =>
    values[name] === undefined ? [] : [`--${name}`, values[name]],
  );
  const options = tokens.filter((token) => token.kind === 'option');
  const named = options.filter(({ name }) => name === 'entity-name' || name === 'entity-default');
  const entity = [
    ...options.filter(({ name }) => shortNames.includes(name)).map(({ name, value }) => optionOf(name, value)),
    ...(values['entity-type'] ?? []).map((type, at) => {
      const option = entityOptions[type];
      if (option === undefined)
        throw new Error(`kafka-configs: --entity-type ${type} cannot be combined with other entity types`);
      return named[at]?.name === 'entity-default' ? [`--${option}-defaults`] : optionOf(option, named[at]?.value);
    }),
  ].flat();
  if (values.describe === true) return ['security', 'quotas', 'list', ...entity, ...common];
  const changes = { added: values['add-config'] ?? [], deleted: values['delete-config'] ?? [] };
  if ([...changes.added, ...changes.deleted].some((change) => change.includes('SCRAM-'))) {
    return ['security', 'users', 'set', ...passwordArguments(entity, changes), ...common];
  }
  const added = changes.added.flatMap((change) => ['--add-config', change]);
  return [
    'security',
    'quotas',
    'set',
    ...entity,
    ...added,
    ...changes.deleted.flatMap((key) => ['--delete-config', key]),
    ...common,
  ];
}

function optionOf(name: string, value: string | undefined): string[] {
  return value === undefined ? [`--${name}`] : [`--${name}`, value];
}

interface Changes {
  readonly added: readonly string[];
  readonly deleted: readonly string[];
}

/** Translates `SCRAM-SHA-512=[iterations=8192,password=secret]`, for one or both mechanisms. */
function passwordArguments([option, user, ...others]: readonly string[], { added, deleted }: Changes): string[] {
  if (option !== '--user' || user === undefined || others.length > 0) {
    throw new Error('kafka-configs: SCRAM credentials require exactly one --user and no other entity');
  }
  if (deleted.length > 0) {
    const command = `tidelog security users delete ${shellArgument(user, '--')}`;
    throw new Error(`kafka-configs: to delete SCRAM credentials, run "${command}"`);
  }
  const credentials = keyValues(added, '--add-config').map(({ name, value }) => {
    const [, iterations = '4096', password] = /^(?:iterations=(\d+),)?password=(.*)$/s.exec(value) ?? [];
    if (!name.startsWith('SCRAM-') || password === undefined) {
      throw new Error('kafka-configs: expected SCRAM-SHA-512=[password=...]; set quotas in a separate command');
    }
    return { mechanism: name, rest: ['--iterations', iterations, '--password', password] };
  });
  const rest = credentials[0]?.rest ?? [];
  if (credentials.some((other) => other.rest.join() !== rest.join())) {
    throw new Error('kafka-configs: use a separate command for each mechanism if the passwords or iterations differ');
  }
  return [user, ...credentials.flatMap(({ mechanism }) => ['--mechanism', mechanism]), ...rest];
}
