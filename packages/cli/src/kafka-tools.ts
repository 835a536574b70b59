/**
 * Lets the CLI be called by the names of Kafka's command-line tools. For example, `tidelog kafka-topics --list` runs
 * `tidelog topics list`. The container image installs these names at the paths that scripts and health checks expect
 * (/opt/kafka/bin/kafka-topics.sh, /usr/bin/kafka-topics).
 *
 * Kafka's tools select the action with an option (`--list`) or with a word anywhere among the options (`describe`). The
 * translation turns that action into a leading subcommand. Most other options need no translation.
 */
import { clientConfigArguments } from './kafka-client-configs.ts';
import { consumeArguments, shareConsumeArguments } from './kafka-console-consumer.ts';
import { lacksZone } from './support/dates.ts';
import {
  consumerPerfArguments,
  latencyArguments,
  producerPerfArguments,
  shareConsumerPerfArguments,
} from './kafka-perf-tools.ts';

interface Tool {
  /** The `tidelog` command, including the subcommand if the tool has only one action. */
  readonly command: string;
  /** Returns the complete arguments if a different `tidelog` command handles this invocation. */
  readonly redirect?: (args: readonly string[]) => readonly string[] | undefined;
  /** Translates the options, for tools where they differ. */
  readonly options?: (args: readonly string[]) => readonly string[];
  /** Maps each word or option that selects an action to its subcommand. */
  readonly subcommands?: Readonly<Record<string, string>>;
}

/** Maps `--name` to the subcommand `name`. */
function options(...names: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(names.map((subcommand) => [`--${subcommand}`, subcommand]));
}

function words(...names: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(names.map((subcommand) => [subcommand, subcommand]));
}

/** Adds `--yes` to the invocations with this option, because Kafka's tools never prompt. */
function withoutPrompt(action: string): (args: readonly string[]) => readonly string[] {
  return (args) => (args.includes(action) ? [...args, '--yes'] : args);
}

/** Deprecated option names that existing scripts still use. */
const olderNames: Readonly<Record<string, string>> = {
  '--broker-list': '--bootstrap-server',
  '--producer.config': '--command-config',
};

const groupActions = options('list', 'describe', 'delete', 'reset-offsets', 'delete-offsets');

const groupTypeOptions: Readonly<Record<string, readonly string[]>> = {
  '--consumer': ['--type', 'classic,consumer'],
  '--share': ['--type', 'share'],
  '--group-type': ['--type'],
};

/** Unlike `tidelog groups list`, kafka-groups lists the groups of all types by default. */
function groupTypeArguments(args: readonly string[]): string[] {
  const translated = args.flatMap((one) => groupTypeOptions[one] ?? one);
  return translated.includes('--type') ? translated : [...translated, '--type', 'classic,consumer,share'];
}

function consumerGroupArguments(args: readonly string[]): readonly string[] {
  const consumerTypes = 'classic,consumer';
  // Without --type, the command would also accept the name of a share group.
  if (!args.includes('--list')) return [...args, '--type', consumerTypes];
  // In Kafka's tool, --type without a value lists all consumer groups with their types.
  return args.flatMap((one, index) => {
    const hasValue = args[index + 1]?.startsWith('--') === false;
    return one === '--type' && !hasValue ? [one, consumerTypes] : one;
  });
}

const tools: Readonly<Record<string, Tool>> = {
  'kafka-acls': {
    command: 'security acls',
    subcommands: { '--list': 'list', '--add': 'create', '--remove': 'delete' },
  },
  'kafka-broker-api-versions': { command: 'debug api-versions' },
  'kafka-cluster': { command: 'cluster', subcommands: { 'cluster-id': 'id', unregister: 'unregister' } },
  'kafka-configs': {
    command: 'configs',
    subcommands: options('describe', 'alter'),
    redirect: clientConfigArguments,
    options: withoutPrompt('--alter'),
  },
  'kafka-consumer-groups': {
    command: 'groups',
    subcommands: groupActions,
    options: consumerGroupArguments,
  },
  'kafka-console-consumer': { command: 'consume', options: consumeArguments },
  'kafka-console-producer': { command: 'produce', options: (args) => args.map((one) => olderNames[one] ?? one) },
  'kafka-console-share-consumer': { command: 'consume', options: shareConsumeArguments },
  'kafka-consumer-perf-test': { command: 'debug perf consume', options: consumerPerfArguments },
  'kafka-delegation-tokens': {
    command: 'security tokens',
    subcommands: { '--create': 'create', '--describe': 'list', '--renew': 'renew', '--expire': 'expire' },
  },
  'kafka-delete-records': { command: 'topics delete-records', options: (args) => [...args, '--yes'] },
  'kafka-dump-log': { command: 'debug dump-log' },
  'kafka-e2e-latency': { command: 'debug perf latency', options: latencyArguments },
  'kafka-features': { command: 'cluster features', subcommands: words('describe', 'upgrade', 'downgrade', 'disable') },
  'kafka-get-offsets': { command: 'topics offsets', options: (args) => args.map((one) => olderNames[one] ?? one) },
  'kafka-groups': { command: 'groups', subcommands: options('list'), options: groupTypeArguments },
  'kafka-leader-election': { command: 'topics leader-election' },
  'kafka-log-dirs': {
    command: 'disks list',
    // Always print JSON, because scripts parse the JSON document that kafka-log-dirs prints.
    options: (args) => [...args.filter((one) => one !== '--describe'), '--json'],
  },
  'kafka-metadata-quorum': {
    command: 'cluster quorum',
    subcommands: words('describe', 'add-controller', 'remove-controller'),
    // Drop --status and --replication, because `tidelog cluster quorum describe` always prints both.
    options: (args) => args.filter((one) => one !== '--status' && one !== '--replication'),
  },
  'kafka-metadata-shell': { command: 'debug metadata-shell' },
  'kafka-producer-perf-test': { command: 'debug perf produce', options: producerPerfArguments },
  'kafka-reassign-partitions': {
    command: 'reassign',
    subcommands: options('generate', 'execute', 'verify', 'cancel', 'list'),
  },
  'kafka-server-start': {
    command: 'server',
    options: (args) => args.map((one) => (one === '-daemon' ? '--daemon' : one)),
  },
  'kafka-share-consumer-perf-test': { command: 'debug perf consume', options: shareConsumerPerfArguments },
  'kafka-share-groups': {
    command: 'groups',
    subcommands: groupActions,
    options: (args) => [...args, '--type', 'share'],
  },
  'kafka-storage': { command: 'storage', subcommands: words('format', 'info', 'random-uuid') },
  'kafka-transactions': {
    command: 'transactions',
    subcommands: {
      ...words('list', 'describe', 'describe-producers', 'find-hanging', 'abort'),
      forceTerminateTransaction: 'force-terminate',
    },
    options: (args) => args.map((one) => (one === '--transactionalId' ? '--transactional-id' : one)),
  },
  'kafka-topics': {
    command: 'topics',
    subcommands: options('create', 'list', 'describe', 'alter', 'delete'),
    options: withoutPrompt('--delete'),
  },
};

export const kafkaToolNames: readonly string[] = Object.keys(tools);

const nameListers = new Set(['kafka-topics', 'kafka-consumer-groups', 'kafka-share-groups']);

/** Translates an invocation of a Kafka tool to `tidelog` arguments. Other invocations are returned unchanged. */
export function translateKafkaTool(args: readonly string[]): readonly string[] {
  const [name = '', ...typed] = args;
  if (!name.startsWith('kafka-')) return args;
  const given = typed.map((argument, index) => withKafkaZone(argument, typed[index - 1]));
  const tool = tools[name];
  if (tool === undefined) throw new Error(`${name} is not supported. Supported tools: ${kafkaToolNames.join(', ')}`);
  const command = tool.command.split(' ');
  const { subcommands, options: translated, redirect } = tool;
  const whole = redirect?.(given);
  if (whole !== undefined) return whole;
  const rest = given.includes('--help') ? given : (translated?.(given) ?? given);
  if (subcommands === undefined) return [...command, ...rest];
  const at = rest.findIndex((argument) => Object.hasOwn(subcommands, argument));
  const subcommand = subcommands[rest[at] ?? ''];
  // Scripts parse the output of these tools, which print only names unless they are asked for the state or type.
  const isNameList =
    subcommand === 'list' && nameListers.has(name) && !given.some((one) => /^--(state|type)/.test(one));
  if (subcommand !== undefined)
    return [...command, subcommand, ...rest.toSpliced(at, 1), ...(isNameList ? ['--names'] : [])];
  if (rest.includes('--help')) return [...command, '--help'];
  throw new Error(`${name}: specify one of ${Object.keys(subcommands).join(', ')}`);
}

/** Kafka's tools read a time without a zone as UTC. */
function withKafkaZone(argument: string, previous: string | undefined): string {
  const time = previous === '--to-datetime' ? argument : /^--to-datetime=(.*)/.exec(argument)?.[1];
  return time !== undefined && lacksZone(time) ? `${argument}+00:00` : argument;
}
