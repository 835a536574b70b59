/** `tidelog topics`: creates, lists, describes, alters and deletes topics, like kafka-topics. */
import { KafkaError, settle, type Admin, type Kafka, type TopicDescription } from '@tidelog/client';
import { counted } from '@tidelog/base';
import { withoutUnit } from '@tidelog/base/units';
import { checkAllTopicsVisible, isOffline, isUnderReplicated, readQueueNames } from '@tidelog/operations';
import { Option, type Command } from 'commander';
import { minIsrWarnings } from '../../balancer/min-isr-warnings.ts';
import { printOutcome, runIntention, withIntentionOptions, type IntentionFlags } from '../../balancer/run-intention.ts';
import { noRetry } from '../../support/admin.ts';
import {
  collect,
  keyValues,
  oneName,
  wholeNumber,
  withClient,
  withCommonOptions,
  type CommonFlags,
} from '../../support/common-options.ts';
import { confirmTopicDeletion, type ConfirmationFlags } from '../../support/confirmation.ts';
import { printLines } from '../../support/escaped-console.ts';
import { warnAboutIneffective } from '../../support/ineffective-configs.ts';
import { printDone, printFailures, printJson, printNames, printNone, printTable } from '../../support/output.ts';
import { isTopicPattern, matchingTopics, topicMatcher } from '../../support/topic-patterns.ts';
import { addAcceptLoss } from './accept-loss.ts';
import { addDeleteRecords } from './delete-records.ts';
import { addLeaderElection } from './leader-election.ts';
import { addOffsets } from './offsets.ts';
import { addReplay } from './replay.ts';

interface TopicFlags extends CommonFlags {
  readonly topic?: string;
}

interface CreateFlags extends TopicFlags {
  readonly partitions: string;
  readonly replicationFactor: string;
  readonly replicaAssignment?: number[][];
  readonly config: string[];
  readonly ifNotExists?: boolean;
}

interface AlterFlags extends TopicFlags, IntentionFlags {
  readonly partitions?: string;
  readonly replicationFactor?: string;
  readonly all?: boolean;
}

interface ListFlags extends TopicFlags {
  readonly excludeInternal?: boolean;
  readonly names?: boolean;
}

interface DescribeFlags extends ListFlags {
  readonly topicId?: string;
  readonly underReplicatedPartitions?: boolean;
  readonly unavailablePartitions?: boolean;
}

type Partition = TopicDescription['partitions'][number];

export function addTopics(program: Command): void {
  const topics = program
    .command('topics')
    .description('manage topics and their leaders, show offsets, and delete or replay records');
  withTopic(topics.command('create').description('create a topic'))
    .addOption(countOption('-p, --partitions <n>', 'number of partitions', 'num.partitions'))
    .addOption(
      countOption('-r, --replication-factor <n>', 'number of replicas per partition', 'default.replication.factor'),
    )
    .addOption(
      new Option('--replica-assignment <id:id,...>', 'broker IDs of the replicas of each partition, such as 1:2,2:3')
        .argParser(replicaAssignment)
        .conflicts(['partitions', 'replicationFactor']),
    )
    .option(
      '-c, --config <key=value,...>',
      'topic configuration; accepts units such as 7d and 10GiB (repeatable)',
      collect,
      [],
    )
    .option('--if-not-exists', 'succeed if the topic already exists')
    .addHelpText(
      'after',
      '\nExample:\n  tidelog topics create orders -p 12 -r 3 -c retention.ms=7d,retention.bytes=10GiB',
    )
    .action((name: string | undefined, flags: CreateFlags) => {
      const topic = oneName('--topic', name, flags.topic);
      return withClient(flags, (kafka) => create(kafka, topic, flags));
    });
  withCommonOptions(topics.command('list').description('list all topics with their partitions and health'))
    .option('--names', 'print only the names, one per line')
    .option('--topic <pattern>', 'list only the topics that match a regular expression')
    .option('--exclude-internal', 'omit internal topics such as __consumer_offsets')
    .action((flags: ListFlags) => withClient(flags, (kafka) => list(kafka, flags)));
  withTopic(topics.command('describe').description('show the leaders, replicas and configuration of one or all topics'))
    .option('--topic-id <id>', 'describe the topic with this ID')
    .option('--exclude-internal', 'omit internal topics such as __consumer_offsets')
    .option('--under-replicated-partitions', 'show only under-replicated partitions')
    .option('--unavailable-partitions', 'show only partitions without a leader')
    .action((name: string | undefined, flags: DescribeFlags) => {
      const isOne = name !== undefined || flags.topic !== undefined;
      const topic = isOne ? oneName('--topic', name, flags.topic) : undefined;
      return withClient(flags, (kafka) => describe(kafka, topic, flags));
    });
  addAlter(topics);
  withTopic(topics.command('delete').description('delete a topic and all its data'))
    .option('-y, --yes', 'do not prompt on a terminal')
    .action((name: string | undefined, flags: TopicFlags) => {
      const topic = oneName('--topic', name, flags.topic);
      return withClient(flags, (kafka) => remove(kafka, topic, flags));
    });
  addOffsets(topics);
  addDeleteRecords(topics);
  addReplay(topics);
  addLeaderElection(topics);
  addAcceptLoss(topics);
}

const alterExamples = `
  tidelog topics alter orders --partitions 24
  tidelog topics alter orders --replication-factor 3 --dry-run
  tidelog topics alter --all --replication-factor 3`;

function addAlter(topics: Command): void {
  const alter = withTopic(topics.command('alter').description('add partitions or change the replication factor'))
    .addOption(
      new Option('-p, --partitions <n>', 'new total number of partitions')
        .argParser(wholeNumber)
        .conflicts(['replicationFactor', 'all', 'dryRun', 'stallTimeout', 'wait']),
    )
    .option('-r, --replication-factor <n>', 'new number of replicas per partition', wholeNumber)
    .option('--all', 'change the replication factor of all topics, including internal ones');
  withIntentionOptions(alter, alterExamples).action((name: string | undefined, flags: AlterFlags) => {
    if (flags.partitions === undefined && flags.replicationFactor === undefined) {
      throw new Error('specify --partitions or --replication-factor');
    }
    if (flags.all === true && (name ?? flags.topic) !== undefined) throw new Error('specify either a topic or --all');
    const topic = flags.all === true ? '.*' : oneName('--topic', name, flags.topic);
    const change = flags.partitions === undefined ? changeReplicationFactor : addPartitions;
    return withClient(flags, (kafka) => change(kafka, topic, flags));
  });
}

function withTopic(command: Command): Command {
  const description = command.name() === 'create' ? 'topic name' : 'topic name or regular expression';
  return withCommonOptions(command)
    .argument('[topic]', description)
    .option('--topic <name>', `${description} (alternative to the argument)`);
}

/** Creates a numeric option that defaults to -1, which makes the cluster use its setting `key`. */
function countOption(flags: string, description: string, key: string): Option {
  return new Option(flags, description).argParser(wholeNumber).default('-1', `the cluster's ${key}`);
}

function replicaAssignment(text: string): number[][] {
  return text.split(',').map((replicas) => replicas.split(':').map((id) => Number(wholeNumber(id.trim()))));
}

async function create({ admin }: Kafka, name: string, flags: CreateFlags): Promise<void> {
  const config = Object.fromEntries(
    keyValues(flags.config, '--config').map((pair) => [pair.name, withoutUnit(pair.name, pair.value)]),
  );
  const counts = { partitions: Number(flags.partitions), replicationFactor: Number(flags.replicationFactor) };
  const topic = { ...counts, assignment: flags.replicaAssignment, config };
  const { results, failures } = await settle(admin.createTopics({ [name]: topic }, noRetry));
  const [created] = Object.values(results);
  if (created === undefined) {
    const [error] = Object.values(failures);
    if (error?.code !== 'TOPIC_ALREADY_EXISTS' || flags.ifNotExists !== true) throw error;
    if (flags.json === true) printDone(`Topic ${name} already exists.`, flags);
    return;
  }
  await warnAboutIneffective({ topic: name }, config);
  const { topicId, partitions: numPartitions, replicationFactor } = created;
  if (flags.json === true) return printJson({ name, topicId, numPartitions, replicationFactor });
  const partitions = numPartitions === 1 ? '1 partition' : `${numPartitions} partitions`;
  console.log(`Created topic ${name}: ${partitions}, replication factor ${replicationFactor}.`);
}

async function list(kafka: Kafka, flags: ListFlags): Promise<void> {
  const { admin, cluster } = kafka;
  const all = await admin.listTopics({ internal: flags.excludeInternal !== true, ...noRetry });
  const names = flags.topic === undefined ? all : all.filter(topicMatcher(flags.topic));
  if (flags.names === true) return flags.json === true ? printJson(names) : printNames(names, 'There are no topics.');
  const [queues] = await Promise.all([readQueueNames(kafka), cluster.metadata.refreshAll()]);
  const rows = names.map((name) => {
    const partitions = cluster.metadata.image.topics.get(name)?.partitions ?? [];
    return {
      name,
      isQueue: queues.has(name),
      partitions: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 0,
      offline: partitions.filter(isOffline).length,
      underReplicated: partitions.filter(isUnderReplicated).length,
    };
  });
  if (flags.json === true) return printJson(rows);
  if (rows.length === 0) return printNone('There are no topics.');
  printTable(rows, [
    { title: 'TOPIC', value: ({ name, isQueue }) => (isQueue ? `${name} (queue)` : name) },
    { title: 'PARTITIONS', value: ({ partitions }) => partitions, right: true },
    { title: 'REPLICAS', value: ({ replicationFactor }) => replicationFactor, right: true },
    {
      title: 'STATE',
      value: ({ offline, underReplicated }) => {
        if (offline > 0) return `${offline} offline`;
        return underReplicated > 0 ? `${underReplicated} under-replicated` : 'ok';
      },
    },
  ]);
}

async function describe(kafka: Kafka, topicName: string | undefined, flags: DescribeFlags): Promise<void> {
  const topics = (await describeAll(kafka, topicName)).filter(({ topicId, isInternal }) => {
    return (flags.topicId ?? topicId) === topicId && !(isInternal && flags.excludeInternal === true);
  });
  if (flags.topicId !== undefined && topics.length === 0) throw new Error(`no topic has the ID ${flags.topicId}`);
  const wanted = (partition: Partition): boolean => {
    if (flags.underReplicatedPartitions === true) return partition.inSyncReplicas.length < partition.replicas.length;
    return flags.unavailablePartitions === true ? partition.leaderId < 0 : true;
  };
  const configs = await configsOf(kafka, topics);
  const shown = topics.map((topic) => ({
    name: topic.name,
    topicId: topic.topicId,
    configs: configs.get(topic.name) ?? {},
    partitions: topic.partitions.filter(wanted),
  }));
  if (flags.json === true) return printJson(shown);
  const found = shown.filter(({ partitions }) => partitions.length > 0);
  if (found.length === 0)
    return printNone(shown.length === 0 ? 'There are no topics.' : 'No partitions match the filter.');
  for (const { name, topicId, configs: set, partitions } of found) {
    const texts = Object.entries(set).map(([key, value]) => `${key}=${value}`);
    printLines(['', `${name}   id ${topicId}   ${texts.length > 0 ? texts.join(', ') : 'no config overrides'}`]);
    printPartitions(partitions);
  }
}

function printPartitions(partitions: readonly Partition[]): void {
  const list = (ids: readonly number[] | null): string => (ids ?? []).join(',');
  printTable(partitions, [
    { title: 'PARTITION', value: (p) => p.partition, right: true },
    { title: 'LEADER', value: (p) => (p.leaderId < 0 ? 'none' : p.leaderId), right: true },
    { title: 'EPOCH', value: (p) => p.leaderEpoch, right: true },
    { title: 'REPLICAS', value: (p) => list(p.replicas) },
    { title: 'ISR', value: (p) => list(p.inSyncReplicas) },
    { title: 'ELR', value: (p) => list(p.eligibleLeaderReplicas) },
    { title: 'OFFLINE', value: (p) => list(p.offlineReplicas) },
  ]);
}

/** Expands a regular expression to the matching topics, and returns a topic name unchanged. */
async function namesOf(admin: Admin, text: string, options: { readonly internal: boolean }): Promise<string[]> {
  return isTopicPattern(text) ? matchingTopics(text, await admin.listTopics(options)) : [text];
}

async function describeAll({ admin }: Kafka, name: string | undefined): Promise<TopicDescription[]> {
  const names = name === undefined ? [] : await namesOf(admin, name, { internal: true });
  try {
    return await describeTopics(admin, names);
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
    throw new Error(`topic ${name} does not exist; run "tidelog topics list" to see all topics`, { cause: error });
  }
}

/** Without names, describes all topics. Kafka before 3.8 lacks DescribeTopicPartitions, and has no eligible leaders. */
async function describeTopics(admin: Admin, names: readonly string[]): Promise<TopicDescription[]> {
  try {
    return Object.values(await admin.describeTopicPartitions(names, noRetry));
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== 'UNSUPPORTED_VERSION') throw error;
  }
  const topics = await admin.describeTopics(
    names.length > 0 ? names : await admin.listTopics({ internal: true }),
    noRetry,
  );
  return Object.values(topics).map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((one) => ({ ...one, eligibleLeaderReplicas: null, lastKnownElr: null })),
  }));
}

/** Returns the configuration overrides by topic name. Topics whose configuration cannot be read are omitted. */
async function configsOf(
  { admin }: Kafka,
  topics: readonly TopicDescription[],
): Promise<Map<string, Record<string, string>>> {
  const resources = topics.map(({ name: topic }) => ({ topic }));
  const { results } = await settle(admin.describeConfigs(resources, noRetry));
  return new Map(
    results.map(({ resource, entries }) => {
      const own = Object.entries(entries).filter(([, { source }]) => source === 'DYNAMIC_TOPIC_CONFIG');
      const overrides = Object.fromEntries(own.map(([key, { value }]) => [key, value ?? '']));
      return ['topic' in resource ? resource.topic : '', overrides];
    }),
  );
}

async function addPartitions({ admin }: Kafka, text: string, flags: AlterFlags): Promise<void> {
  const count = Number(flags.partitions);
  const names = await namesOf(admin, text, { internal: false });
  const changed = await changedTopics(
    names,
    admin.createPartitions(Object.fromEntries(names.map((name) => [name, count]))),
  );
  printDone(
    changed.map((name) => `Topic ${name} now has ${count} partitions.`),
    flags,
  );
}

async function changeReplicationFactor(kafka: Kafka, text: string, flags: AlterFlags): Promise<void> {
  const factor = Number(flags.replicationFactor);
  if (factor < 1) throw new Error(`invalid --replication-factor ${factor}: expected at least 1`);
  if (flags.all === true) await checkAllTopicsVisible(kafka);
  const names = await namesOf(kafka.admin, text, { internal: flags.all === true });
  const wanted = new Set(names);
  const outcome = await runIntention(kafka, flags, {
    request: { replicationFactors: names.map((topic) => ({ topic, replicationFactor: factor })) },
    causes: ['replication-factor'],
    isPending: ({ replicationFactors }) =>
      replicationFactors.some(({ topic, replicationFactor }) => wanted.has(topic) && replicationFactor === factor),
    // A later request for the same topic replaces this one.
    wasCanceled: ({ replicationFactors }) => replicationFactors.some(({ topic }) => wanted.has(topic)),
    warnings: () => minIsrWarnings(kafka.admin, names, factor),
  });
  if (outcome === undefined) return;
  const subject = names.length === 1 ? `Topic ${names[0]} now has` : `${counted(names.length, 'topic')} now have`;
  printOutcome(outcome, `${subject} replication factor ${factor}.`, flags);
}

async function remove({ admin, cluster }: Kafka, text: string, flags: TopicFlags & ConfirmationFlags): Promise<void> {
  const names = await namesOf(admin, text, { internal: false });
  const subject = `${counted(names.length, 'topic')} (${names.join(', ')}) with all records`;
  await confirmTopicDeletion(cluster, { names, subject }, flags);
  const deleted = await changedTopics(names, admin.deleteTopics(names));
  printDone(
    deleted.map((name) => `Deleted topic ${name}.`),
    flags,
  );
}

/** Returns the topics for which a change succeeded and reports the others. Throws if it failed for all of them. */
async function changedTopics(names: readonly string[], change: Promise<void>): Promise<string[]> {
  const { failures } = await settle(change);
  const changed = names.filter((name) => !Object.hasOwn(failures, name));
  if (changed.length === 0) await change;
  printFailures(Object.values(failures));
  return changed;
}
