/**
 * Creates a queue's topics and configures its share groups. Every step is idempotent, so any number of processes can
 * set up the same queue at once. Settings that an operator has made are kept.
 *
 * The groups are configured before the topics are created. Both changes pass through the metadata log, so a broker that
 * knows a topic also knows that its group starts at the earliest offset.
 */
import type { Admin } from '../admin/admin.ts';
import type { ConfigEntry, ConfigResource } from '../admin/configs.ts';
import { settle, type AdminOptions } from '../admin/items.ts';
import type { ConfigValue, NewTopic } from '../admin/topics.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sleep } from '../cluster/retry-deadline.ts';
import { hasCode, KafkaError } from '../kafka-error.ts';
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

type Config = Readonly<Record<string, ConfigValue>>;

interface TopicSpec {
  readonly name: string;
  readonly partitions: number;
  readonly config: Config;
  /** The keys that Apache Kafka, or an older version of it, rejects. */
  readonly optional: Config;
}

const deliverAtTimestamp = 'share.deliver.at.timestamp';
const propagationMs = 20;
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

/** Sets up the queue unless the topics that jobs are added to exist. In that case it needs no permission but Write. */
export async function setUpForAdding(spec: QueueSpec): Promise<void> {
  const { jobs, delayed } = queueTopics(spec.name);
  const { failures } = await settle(spec.admin.describeTopics([jobs, delayed]));
  if (Object.keys(failures).length > 0) await setUpQueue(spec, {});
}

/** Creates and configures whatever is missing. The result says whether the brokers hold back jobs that are not due. */
export async function setUpQueue(spec: QueueSpec, options: AdminOptions): Promise<{ readonly brokerDelays: boolean }> {
  const { jobs, delayed } = queueTopics(spec.name);
  const { admin } = spec;
  try {
    const { 'share.version': feature } = await admin.describeFeatures(options);
    if ((feature?.level ?? 0) < 1) throw noShareGroups();
    await Promise.all([jobs, delayed].map((group) => complete(admin, { group }, groupConfigOf(spec.name), options)));
    const configs = await Promise.all(topicsOf(spec).map((topic) => setUpTopic(spec, topic, options)));
    return { brokerDelays: configs.some((config) => String(config[deliverAtTimestamp]) === 'true') };
  } catch (error) {
    if (!(error instanceof KafkaError) || !error.code.endsWith('_AUTHORIZATION_FAILED')) throw error;
    throw new KafkaError(error.code, permissionHelp(spec.name, error), { cause: error });
  }
}

/** Creates a topic. Returns false if it exists already. */
export async function createIfMissing(
  admin: Admin,
  name: string,
  topic: NewTopic,
  options: AdminOptions,
): Promise<boolean> {
  try {
    await admin.createTopics({ [name]: topic }, options);
    return true;
  } catch (error) {
    if (hasCode(error, 'TOPIC_ALREADY_EXISTS')) return false;
    throw error;
  }
}

/** Returns the values that the topic has for the keys of its specification. */
async function setUpTopic(spec: QueueSpec, topic: TopicSpec, options: AdminOptions): Promise<Config> {
  const { admin, cluster, replicationFactor } = spec;
  const { name, partitions } = topic;
  const wanted = { ...topic.config, ...topic.optional };
  const create = async (config: Config): Promise<Config | undefined> => {
    return (await createIfMissing(admin, name, { partitions, replicationFactor, config }, options))
      ? config
      : undefined;
  };
  try {
    return await complete(admin, { topic: name }, wanted, options);
  } catch (error) {
    if (!hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    const created = await create(wanted).catch((failure: unknown) => {
      if (hasCode(failure, 'INVALID_CONFIG')) return create(topic.config);
      throw failure;
    });
    if (created !== undefined) return created;
    // Another process was faster. Describe its topic once the brokers know it.
    await sleep(cluster.world, propagationMs, options.signal);
    return await setUpTopic(spec, topic, options);
  }
}

/** Sets the wanted keys that the broker knows and that have no value of their own yet. Returns the resulting values. */
async function complete(
  admin: Admin,
  resource: ConfigResource,
  wanted: Config,
  options: AdminOptions,
): Promise<Config> {
  const entries = await admin.describeConfig(resource, options);
  const isSet = ({ source }: ConfigEntry): boolean =>
    source === 'DYNAMIC_TOPIC_CONFIG' || source === 'DYNAMIC_GROUP_CONFIG';
  const current: Record<string, ConfigValue> = {};
  const missing: Record<string, ConfigValue> = {};
  for (const [key, value] of Object.entries(wanted)) {
    const entry = entries[key];
    if (entry === undefined) continue;
    if (isSet(entry) || entry.value === String(value)) current[key] = entry.value ?? '';
    else missing[key] = value;
  }
  if (Object.keys(missing).length > 0) await admin.alterConfig(resource, missing, options);
  return { ...current, ...missing };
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
