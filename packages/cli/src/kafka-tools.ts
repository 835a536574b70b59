/**
 * Accepts the names of Kafka's command-line tools: `tidelog kafka-topics --list` runs `tidelog topics list`. The
 * container image installs them where scripts and health checks expect them (/opt/kafka/bin/kafka-topics.sh,
 * /usr/bin/kafka-topics).
 *
 * Kafka's tools select the action with an option (`--list`) or with a word that may follow other options (`describe`).
 * The translation turns it into a leading subcommand. Most other options have the same names.
 */
import { clientConfigArguments } from './kafka-client-configs.ts';
import { consumeArguments } from './kafka-console-consumer.ts';
import { consumerPerfArguments, latencyArguments, producerPerfArguments } from './kafka-perf-tools.ts';

interface Tool {
  /** The `tidelog` command, including the subcommand if the tool has only one action. */
  readonly noun: string;
  /** Returns the complete arguments if a different `tidelog` command handles this invocation. */
  readonly elsewhere?: (args: readonly string[]) => readonly string[] | undefined;
  /** Translates the options, for tools where they differ. */
  readonly options?: (args: readonly string[]) => readonly string[];
  /** Maps each word or option that selects an action to its subcommand. */
  readonly verbs?: Readonly<Record<string, string>>;
}

/** Maps `--name` to the subcommand `name`. */
function options(...verbs: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(verbs.map((verb) => [`--${verb}`, verb]));
}

function words(...verbs: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(verbs.map((verb) => [verb, verb]));
}

/** Deprecated option names that existing scripts still use. */
const olderNames: Readonly<Record<string, string>> = {
  '--broker-list': '--bootstrap-server',
  '--producer.config': '--command-config',
};

const tools: Readonly<Record<string, Tool>> = {
  'kafka-acls': { noun: 'acls', verbs: { '--list': 'list', '--add': 'create', '--remove': 'delete' } },
  'kafka-broker-api-versions': { noun: 'api-versions' },
  'kafka-cluster': { noun: 'cluster', verbs: { 'cluster-id': 'id', unregister: 'unregister' } },
  'kafka-configs': { noun: 'configs', verbs: options('describe', 'alter'), elsewhere: clientConfigArguments },
  'kafka-consumer-groups': {
    noun: 'groups',
    verbs: options('list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'),
  },
  'kafka-console-consumer': { noun: 'consume', options: consumeArguments },
  'kafka-console-producer': { noun: 'produce', options: (args) => args.map((one) => olderNames[one] ?? one) },
  'kafka-consumer-perf-test': { noun: 'perf consume', options: consumerPerfArguments },
  'kafka-delegation-tokens': {
    noun: 'tokens',
    verbs: { '--create': 'create', '--describe': 'list', '--renew': 'renew', '--expire': 'expire' },
  },
  'kafka-delete-records': { noun: 'delete-records' },
  'kafka-dump-log': { noun: 'dump-log' },
  'kafka-e2e-latency': { noun: 'perf latency', options: latencyArguments },
  'kafka-features': { noun: 'features', verbs: words('describe', 'upgrade', 'downgrade', 'disable') },
  'kafka-get-offsets': { noun: 'offsets', options: (args) => args.map((one) => olderNames[one] ?? one) },
  'kafka-groups': { noun: 'groups', verbs: options('list') },
  'kafka-leader-election': { noun: 'leader-election' },
  'kafka-log-dirs': {
    noun: 'log-dirs',
    // Scripts parse the JSON document that kafka-log-dirs prints.
    options: (args) => [...args.filter((one) => one !== '--describe'), '--json'],
  },
  'kafka-metadata-quorum': {
    noun: 'quorum',
    verbs: words('describe', 'add-controller', 'remove-controller'),
    // Tidelog prints status and replication in one table.
    options: (args) => args.filter((one) => one !== '--status' && one !== '--replication'),
  },
  'kafka-metadata-shell': { noun: 'metadata-shell' },
  'kafka-producer-perf-test': { noun: 'perf produce', options: producerPerfArguments },
  'kafka-reassign-partitions': { noun: 'reassign', verbs: options('execute', 'verify', 'cancel', 'list') },
  'kafka-server-start': { noun: 'server' },
  'kafka-storage': { noun: 'storage', verbs: words('format', 'info', 'random-uuid') },
  'kafka-transactions': {
    noun: 'transactions',
    verbs: {
      ...words('list', 'describe', 'describe-producers', 'find-hanging', 'abort'),
      forceTerminateTransaction: 'force-terminate',
    },
    options: (args) => args.map((one) => (one === '--transactionalId' ? '--transactional-id' : one)),
  },
  'kafka-topics': { noun: 'topics', verbs: options('create', 'list', 'describe', 'alter', 'delete') },
};

/** Translates an invocation of a Kafka tool to `tidelog` arguments. Other invocations are returned unchanged. */
export function withoutKafkaNames(args: readonly string[]): readonly string[] {
  const [name = '', ...given] = args;
  if (!name.startsWith('kafka-')) return args;
  const tool = tools[name];
  if (tool === undefined)
    throw new Error(`${name} is not supported. Supported tools: ${Object.keys(tools).join(', ')}`);
  const { noun, verbs, options: translated, elsewhere } = tool;
  const whole = elsewhere?.(given);
  if (whole !== undefined) return whole;
  const rest = given.includes('--help') ? given : (translated?.(given) ?? given);
  if (verbs === undefined) return [...noun.split(' '), ...rest];
  const at = rest.findIndex((argument) => Object.hasOwn(verbs, argument));
  const verb = verbs[rest[at] ?? ''];
  if (verb !== undefined) return [noun, verb, ...rest.toSpliced(at, 1)];
  if (rest.includes('--help')) return [noun, '--help'];
  throw new Error(`${name}: specify one of ${Object.keys(verbs).join(', ')}`);
}
