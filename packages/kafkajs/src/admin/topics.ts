/** kafkajs's methods for topics. */
import { isRetriableError, ItemsFailedError, type Kafka, type Topic } from '@tidelog/client';
import { requireList, requireName, requireThat, requireTopics } from '../check.ts';
import { KafkaJSAggregateError, KafkaJSCreateTopicError, KafkaJSTimeout } from '../errors.ts';
import { partitionMetadata, type ITopicMetadata } from '../metadata.ts';
import { withKafkaJSErrors, failureOf } from '../translate-error.ts';
import { withProtocolErrors, type OpenClient } from './open-client.ts';

/** The replicas of one partition. */
export interface ReplicaAssignment {
  /** The partition number. */
  partition: number;
  /** The node IDs of the replicas. The first is the preferred leader. */
  replicas: number[];
}

/** A configuration key and its value. */
export interface IResourceConfigEntry {
  /** The configuration key. */
  name: string;
  /** The value as a string. */
  value: string;
}

/** A topic to create. */
export interface ITopicConfig {
  /** The topic name. */
  topic: string;
  /**
   * The number of partitions.
   * @defaultValue The cluster's num.partitions.
   */
  numPartitions?: number;
  /**
   * The number of replicas per partition.
   * @defaultValue The cluster's default.replication.factor.
   */
  replicationFactor?: number;
  /** The replicas of each partition, as an alternative to `numPartitions` and `replicationFactor`. */
  replicaAssignment?: ReplicaAssignment[];
  /** The topic's configuration overrides. */
  configEntries?: IResourceConfigEntry[];
}

/** A topic to add partitions to. */
export interface ITopicPartitionConfig {
  /** The topic name. */
  topic: string;
  /** The new total number of partitions. */
  count: number;
  /** The replica node IDs of each new partition. By default the controller chooses them. */
  assignments?: number[][];
}

/** The argument of `admin.createTopics()`. */
export interface CreateTopicsRequest {
  /**
   * Validates the request without applying it.
   * @defaultValue false
   */
  validateOnly?: boolean;
  /**
   * Waits until every new partition has a leader.
   * @defaultValue true
   */
  waitForLeaders?: boolean;
  /** The time limit in milliseconds, including retries. */
  timeout?: number;
  /** The topics to create. */
  topics: ITopicConfig[];
}

/** The argument of `admin.createPartitions()`. */
export interface CreatePartitionsRequest {
  /**
   * Validates the request without applying it.
   * @defaultValue false
   */
  validateOnly?: boolean;
  /** The time limit in milliseconds, including retries. */
  timeout?: number;
  /** The topics and their new partition counts. */
  topicPartitions: ITopicPartitionConfig[];
}

export type TopicAdmin = {
  /** Returns the names of all topics, including internal ones. */
  listTopics(): Promise<string[]>;
  /** Creates topics. Returns `false` instead of throwing if the only error is that topics already exist. */
  createTopics(request: CreateTopicsRequest): Promise<boolean>;
  /** Deletes topics and all their records. */
  deleteTopics(request: { topics: string[]; timeout?: number }): Promise<void>;
  /** Increases the partition count of topics to the given totals and returns `true`. */
  createPartitions(request: CreatePartitionsRequest): Promise<boolean>;
  /** Returns the leaders, replicas and ISR of the given topics, or of all topics by default. */
  fetchTopicMetadata(request?: { topics: string[] }): Promise<{ topics: ITopicMetadata[] }>;
};

/** @internal */
export function topicAdmin(open: OpenClient): TopicAdmin {
  return {
    async listTopics() {
      return (await allTopics(await open())).map(({ name }) => name);
    },
    async createTopics(request) {
      checkNewTopics(request.topics);
      return await createTopics(await open(), request);
    },
    async deleteTopics({ topics, timeout }) {
      requireList('topics', topics);
      for (const topic of topics) requireName('topic', topic);
      const { admin } = await open();
      await withKafkaJSErrors(() => admin.deleteTopics(topics, { timeoutMs: timeout }));
    },
    async createPartitions(request) {
      requireTopics('topic partitions', request.topicPartitions);
      requireThat(request.topicPartitions.length > 0, 'Empty topic partitions array');
      return await createPartitions(await open(), request);
    },
    async fetchTopicMetadata({ topics: names = [] } = { topics: [] }) {
      for (const name of names) requireName('topic', name);
      const kafka = await open();
      const topics = names.length === 0 ? await allTopics(kafka) : await withProtocolErrors(describe(kafka, names));
      return { topics: topics.map((topic) => ({ name: topic.name, partitions: partitionMetadata(topic) })) };
    },
  };
}

async function allTopics({ cluster }: Kafka): Promise<Topic[]> {
  await withKafkaJSErrors(() => cluster.connect({ topics: 'all' }));
  return [...cluster.metadata.image.topics.values()];
}

async function describe({ admin }: Kafka, names: readonly string[]): Promise<Topic[]> {
  return Object.values(await admin.describeTopics(names));
}

async function createTopics({ admin, cluster }: Kafka, request: CreateTopicsRequest): Promise<boolean> {
  const { topics, validateOnly, timeout: timeoutMs, waitForLeaders = true } = request;
  const wanted = topics.map(({ topic, numPartitions, replicationFactor, replicaAssignment, configEntries = [] }) => {
    const assignment = replicaAssignment?.toSorted((a, b) => a.partition - b.partition).map(({ replicas }) => replicas);
    const config = Object.fromEntries(configEntries.map(({ name, value }) => [name, value]));
    return [topic, { partitions: numPartitions, replicationFactor, assignment, config }];
  });
  try {
    await admin.createTopics(Object.fromEntries(wanted), { validateOnly, timeoutMs });
  } catch (error) {
    if (!(error instanceof ItemsFailedError)) return await withKafkaJSErrors(() => Promise.reject(error));
    const errors = Object.entries(error.failures).map(([topic, failure]) => {
      return new KafkaJSCreateTopicError(failureOf(failure), topic);
    });
    if (errors.every(({ type }) => type === 'TOPIC_ALREADY_EXISTS')) return false;
    throw new KafkaJSAggregateError('Cannot create some topics', errors);
  }
  const names = topics.map(({ topic }) => topic);
  if (waitForLeaders && validateOnly !== true)
    await withKafkaJSErrors(() => waitUntilLeadersElected(cluster, names, timeoutMs));
  return true;
}

/**
 * Waits until all partitions of newly created topics have leaders. It retries if a broker does not know a topic yet.
 */
async function waitUntilLeadersElected(
  cluster: Kafka['cluster'],
  names: string[],
  timeoutMs: number | undefined,
): Promise<void> {
  const deadline = cluster.retryDeadline({ timeoutMs });
  const isLed = (name: string): boolean => {
    return cluster.metadata.topic(name)?.partitions.every(({ leaderId }) => leaderId >= 0) === true;
  };
  for (;;) {
    // The topics exist by now, so a failed Metadata request is retried like a missing leader.
    const failure = await cluster.metadata.refresh(names).catch((error: unknown) => error);
    if (failure !== undefined && !isRetriableError(failure)) throw failure;
    if (names.every(isLed)) return;
    deadline.recordFailure(failure);
    if (!(await deadline.backOff())) throw new KafkaJSTimeout('Timed out waiting for the new topics to get leaders');
  }
}

async function createPartitions({ admin }: Kafka, request: CreatePartitionsRequest): Promise<boolean> {
  const { topicPartitions, validateOnly, timeout: timeoutMs } = request;
  const counts = topicPartitions.map(({ topic, count, assignments }) => [
    topic,
    { count, assignment: assignments?.length ? assignments : undefined },
  ]);
  await withProtocolErrors(admin.createPartitions(Object.fromEntries(counts), { validateOnly, timeoutMs }));
  return true;
}

function checkNewTopics(topics: readonly ITopicConfig[]): void {
  requireTopics('topics', topics);
  for (const { topic, configEntries } of topics) {
    if (configEntries === undefined) continue;
    const what = `Invalid configEntries for topic "${topic}"`;
    requireThat(Array.isArray(configEntries), `${what}, must be an array`);
    for (const [index, entry] of configEntries.entries()) {
      requireThat(typeof entry === 'object' && entry !== null, `${what}. Entry ${index} must be an object`);
      for (const name of ['name', 'value'] as const) {
        const text = `${what}. Entry ${index} must have a valid "${name}" property`;
        requireThat(typeof entry[name] === 'string', text);
      }
    }
  }
}
