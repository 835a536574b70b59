/**
 * Creates a queue's topics and configures its share groups. Every step is idempotent, so any number of processes can
 * set up the same queue at once. Settings that an operator has made are kept.
 *
 * The groups are configured before the topics are created. Both changes pass through the metadata log, so a broker that
 * knows a topic also knows that its group starts at the earliest offset.
 */
import { DescribeConfigs } from '@tidelog/protocol';
import type { Admin } from '../admin/admin.ts';
import type { ConfigSource, ConfigUpdate } from '../admin/configs.ts';
import { settle, type AdminOptions } from '../admin/items.ts';
import type { ConfigValue, NewTopic } from '../admin/topics.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { hasCode, KafkaError, type KafkaErrorCode } from '../kafka-error.ts';
import { noShareGroups } from '../share/share-member.ts';
import { queueTopics } from './core/names.ts';
import { maxJobBytes } from './job-forwarder.ts';

/** A queue, and the client through which it is accessed. */
export interface QueueSpec {
  readonly cluster: Cluster;
  readonly admin: Admin;
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number | undefined;
}

export interface QueueFeatures {
  /**
   * True if the brokers hold back delayed jobs until they are due. It is false if this set-up has only just enabled
   * that on an existing topic, because the partition leaders may not have applied the change yet.
   */
  readonly brokerDelays: boolean;
}

type Config = Readonly<Record<string, ConfigValue>>;

interface TopicSpec {
  readonly name: string;
  readonly partitions: number;
  readonly config: Config;
  /** The configs that some or all versions of Apache Kafka reject. */
  readonly optional: Config;
}

const deliverAtTimestamp = 'share.deliver.at.timestamp';
const topicResourceType = 2;
const ownSources: ReadonlySet<ConfigSource> = new Set(['DYNAMIC_TOPIC_CONFIG', 'DYNAMIC_GROUP_CONFIG']);
const maxLong = '9223372036854775807';

function topicsOf({ name, partitions }: QueueSpec): TopicSpec[] {
  const { jobs, delayed, dead } = queueTopics(name);
  return [
    { name: jobs, partitions, config: {}, optional: { 'retention.waits.for.groups': jobs } },
    {
      name: delayed,
      partitions,
      config: { 'message.timestamp.type': 'CreateTime', 'message.timestamp.after.max.ms': maxLong },
      optional: { 'retention.waits.for.groups': delayed, [deliverAtTimestamp]: true },
    },
    {
      name: dead,
      partitions: 1,
      // A dead letter is larger than its job, and must be accepted whatever the job topic's limit is.
      config: { 'retention.ms': -1, 'max.message.bytes': maxJobBytes },
      optional: { 'errors.deadletterqueue.group.enable': true },
    },
  ];
}

function groupConfigOf(name: string): Config {
  return {
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
    'share.delivery.count.limit': 10,
    'errors.deadletterqueue.topic.name': queueTopics(name).dead,
    'errors.deadletterqueue.copy.record.enable': true,
  };
}

/** Returns true if the topics that jobs are added to exist. The check needs no permission but Write. */
export async function canAddJobs({ admin, name }: QueueSpec): Promise<boolean> {
  const { jobs, delayed } = queueTopics(name);
  const { failures } = await settle(admin.describeTopics([jobs, delayed]));
  return Object.keys(failures).length === 0;
}

/** Creates and configures whatever is missing. */
export async function setUpQueue(spec: QueueSpec, options: AdminOptions): Promise<QueueFeatures> {
  const { admin, name } = spec;
  const { jobs, delayed } = queueTopics(name);
  try {
    const { 'share.version': feature } = await admin.describeFeatures(options);
    if ((feature?.level ?? 0) < 1) throw noShareGroups();
    const groups = [jobs, delayed].map((group) => ({ resource: { group }, configs: groupConfigOf(name) }));
    await completeConfigs(admin, groups, options);
    const configs = await setUpTopics(spec, options);
    return { brokerDelays: configs.some((config) => String(config[deliverAtTimestamp]) === 'true') };
  } catch (error) {
    if (!(error instanceof KafkaError) || !error.code.endsWith('_AUTHORIZATION_FAILED')) throw error;
    throw new KafkaError(error.code, permissionHelp(name, error), { cause: error });
  }
}

/** Returns true if the partition's leader confirms that it holds back delayed jobs. Never rejects. */
export async function leaderDelays(
  cluster: Cluster,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  signal: AbortSignal,
): Promise<boolean> {
  const resources = [{ resourceType: topicResourceType, resourceName: topic, configurationKeys: [deliverAtTimestamp] }];
  const request = { resources, includeSynonyms: false, includeDocumentation: false };
  const response = await cluster
    .request(routeTo.leader(topic, partition), DescribeConfigs, request, { signal })
    .catch(() => undefined);
  return response?.results[0]?.configs[0]?.value === 'true';
}

/** Awaits an operation on topics, and returns those that failed with one of the codes. Throws any other failure. */
export async function toleratingErrors(
  codes: readonly KafkaErrorCode[],
  operation: Promise<unknown>,
): Promise<ReadonlyMap<string, KafkaErrorCode>> {
  const failures = Object.entries((await settle(operation)).failures);
  for (const [, error] of failures) if (!codes.includes(error.code)) throw error;
  return new Map(failures.map(([name, { code }]) => [name, code]));
}

/** Returns the values that each topic already had for the keys of its specification. */
async function setUpTopics(spec: QueueSpec, options: AdminOptions): Promise<Config[]> {
  const { admin, cluster } = spec;
  const topics = topicsOf(spec);
  const names = topics.map(({ name }) => name);
  const missing = await toleratingErrors(['UNKNOWN_TOPIC_OR_PARTITION'], admin.describeTopics(names, options));
  await createTopics(
    spec,
    topics.filter(({ name }) => missing.has(name)),
    options,
  );
  const wanted = topics.map(({ name, config, optional }) => ({
    resource: { topic: name },
    configs: { ...config, ...optional },
  }));
  const deadline = cluster.retryDeadline(options);
  for (;;) {
    try {
      return await completeConfigs(admin, wanted, options);
    } catch (error) {
      // The broker may not know a new topic yet.
      if (!hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION') || !(await deadline.backOff())) throw error;
    }
  }
}

async function createTopics(
  { admin, replicationFactor }: QueueSpec,
  topics: readonly TopicSpec[],
  options: AdminOptions,
): Promise<void> {
  const create = async (some: readonly TopicSpec[], tolerated: readonly KafkaErrorCode[]) => {
    const entries = some.map(({ name, partitions, config, optional }): [string, NewTopic] => {
      return [name, { partitions, replicationFactor, config: { ...config, ...optional } }];
    });
    return await toleratingErrors(tolerated, admin.createTopics(Object.fromEntries(entries), options));
  };
  if (topics.length === 0) return;
  const failed = await create(topics, ['TOPIC_ALREADY_EXISTS', 'INVALID_CONFIG']);
  const rejected = topics.filter(({ name }) => failed.get(name) === 'INVALID_CONFIG');
  if (rejected.length === 0) return;
  await create(
    rejected.map((topic) => ({ ...topic, optional: {} })),
    ['TOPIC_ALREADY_EXISTS'],
  );
}

/**
 * Sets each config in `wanted` that the broker supports, unless the topic or group already overrides it. Returns the
 * values of the configs that it did not have to set.
 */
async function completeConfigs(
  admin: Admin,
  wanted: readonly ConfigUpdate<ConfigValue>[],
  options: AdminOptions,
): Promise<Config[]> {
  const described = await admin.describeConfigs(
    wanted.map(({ resource }) => resource),
    options,
  );
  const updates: ConfigUpdate[] = [];
  const results = wanted.map(({ resource, configs }, index) => {
    const current: Record<string, ConfigValue> = {};
    const missing: Record<string, ConfigValue> = {};
    for (const [key, value] of Object.entries(configs)) {
      const entry = described[index]?.entries[key];
      if (entry === undefined) continue;
      if (ownSources.has(entry.source) || entry.value === String(value)) current[key] = entry.value ?? '';
      else missing[key] = value;
    }
    if (Object.keys(missing).length > 0) updates.push({ resource, configs: missing });
    return current;
  });
  if (updates.length > 0) await admin.incrementalAlterConfigs(updates, options);
  return results;
}

function permissionHelp(name: string, { code }: KafkaError): string {
  const { jobs, delayed, dead } = queueTopics(name);
  const grant = (operations: readonly string[], resources: string): string => {
    const flags = operations.map((operation) => `--operation ${operation}`).join(' ');
    return `  tidelog acls create --allow-principal User:NAME ${flags} ${resources}`;
  };
  const common = ['Read', 'DescribeConfigs', 'AlterConfigs'];
  return [
    `Cannot set up queue ${name}: ${code}. Grant the permissions with these commands, or with kafka-acls:`,
    grant([...common, 'Write', 'Create'], `--topic ${jobs} --topic ${delayed} --topic ${dead}`),
    grant(common, `--group ${jobs} --group ${delayed}`),
    'Create and AlterConfigs are not needed after an administrator has called queue.setUp().',
  ].join('\n');
}
