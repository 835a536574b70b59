/** Requests to the leader of several partitions. None is retried, because a retry must locate the copy first. */
import { KafkaError, routeTo, throwIfError, type Cluster } from '@tidelog/client';
import { Chunks, must, type Uuid } from '@tidelog/base';
import {
  batchesOf,
  DescribeProducers,
  Fetch,
  InitProducerId,
  ListOffsets,
  OffsetForLeaderEpoch,
  Produce,
  type Api,
  type BatchHeader,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { TopicIdPartition } from './core/checkpoint.ts';

/** A partition with its current leader. */
export interface LedPartition extends TopicIdPartition {
  readonly nodeId: number;
  readonly currentLeaderEpoch: number;
}

/** Returns the result of one partition, or throws its error. */
type Results<Result> = (partition: TopicIdPartition) => Result;
/** The partitions of one request, which must all have the same leader. */
type Items<Fields = unknown> = readonly (LedPartition & Fields)[];

interface FetchLimits {
  readonly maxBytes: number;
  readonly maxWaitMs: number;
  readonly isolation: Isolation;
}

/** Each API has its own names for the fields that identify a topic and a partition. */
interface PartitionResponse {
  readonly partitionIndex?: number;
  readonly partition?: number;
  readonly index?: number;
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

interface TopicResponse<Result> {
  readonly name?: string;
  readonly topic?: string;
  readonly topicId?: Uuid;
  readonly partitions: readonly Result[];
}

const isolationLevels = { read_uncommitted: 0, read_committed: 1 };
type Isolation = keyof typeof isolationLevels;
const offsetTimestamps = { earliest: -2, latest: -1 };
const partitionMaxBytes = 1024 * 1024;
const headerLimits: FetchLimits = { maxBytes: 512 * 1024, maxWaitMs: 500, isolation: 'read_uncommitted' };
const consumerReplicaId = -1;

/** Adds a partition's leader from the cached metadata. Throws a retriable error if it has none. */
export function withLeader({ metadata }: Cluster, partition: TopicIdPartition, side: string): LedPartition {
  if (metadata.topic(partition.topic)?.topicId !== partition.topicId) {
    throw new KafkaError('UNKNOWN_TOPIC_ID', `the ${side} is unreachable, or its topic was deleted`);
  }
  const leader = metadata.image.leaderOf(partition.topic, partition.partition);
  if (leader === undefined) throw new KafkaError('LEADER_NOT_AVAILABLE', `the ${side} partition has no leader`);
  return { ...partition, nodeId: leader.nodeId, currentLeaderEpoch: leader.leaderEpoch };
}

/** Refreshes the cached leaders before a retry. */
export async function refreshLeaders(cluster: Cluster, topics: Iterable<string>): Promise<void> {
  try {
    await cluster.refreshLeaders(topics);
  } catch {
    // The retry then fails too, and reports the problem.
  }
}

export async function newProducerId(cluster: Cluster): Promise<number> {
  const request = { transactionalId: null, transactionTimeoutMs: 60_000 };
  const { errorCode, producerId } = await cluster.request(routeTo.anyBroker, InitProducerId, request);
  throwIfError('Cannot get a producer ID from the target', errorCode);
  return producerId;
}

export class Leader {
  readonly #cluster: Cluster;
  readonly #side: string;
  readonly #purpose: string;

  /** `side` names the cluster in errors, and `purpose` selects the connection. */
  constructor(cluster: Cluster, side: string, purpose = 'mirror') {
    this.#cluster = cluster;
    this.#side = side;
    this.#purpose = purpose;
  }

  fetch(items: Items<{ fetchOffset: number }>, { maxBytes, maxWaitMs, isolation }: FetchLimits) {
    const request = {
      minBytes: 1,
      maxBytes,
      maxWaitMs,
      isolationLevel: isolationLevels[isolation],
      topics: byTopic(items, (item) => ({ ...item, partitionMaxBytes })),
      forgottenTopicsData: [],
    };
    return this.#send(Fetch, items, request, ({ responses }) => responses);
  }

  produce(items: Items<{ batch: Buffer }>) {
    const topics = byTopic(items, ({ partition: index, batch }) => ({ index, records: Chunks.of(batch) }));
    const topicData = topics.map((topic) => ({ ...topic, partitionData: topic.partitions }));
    const request = { acks: -1, timeoutMs: this.#cluster.requestTimeoutMs, topicData };
    return this.#send(Produce, items, request, ({ responses }) =>
      responses.map((topic) => ({ ...topic, partitions: topic.partitionResponses })),
    );
  }

  listOffsets(items: Items, spec: 'earliest' | 'latest', isolation: Isolation = 'read_uncommitted') {
    const timestamp = offsetTimestamps[spec];
    const request = {
      replicaId: consumerReplicaId,
      isolationLevel: isolationLevels[isolation],
      topics: byTopic(items, (item) => ({ ...item, partitionIndex: item.partition, timestamp })),
      timeoutMs: this.#cluster.requestTimeoutMs,
    };
    return this.#send(ListOffsets, items, request, ({ topics }) => topics);
  }

  async offsetOf(partition: LedPartition, spec: 'earliest' | 'latest', isolation?: Isolation): Promise<number> {
    const resultOf = await this.listOffsets([partition], spec, isolation);
    return resultOf(partition).offset;
  }

  /** Returns the first batch headers between two offsets, or none if the leader has deleted those records. */
  async readHeaders(partition: LedPartition, from: number, end: number): Promise<BatchHeader[]> {
    const logStartOffset = await this.offsetOf(partition, 'earliest');
    const fetchOffset = Math.max(from, logStartOffset);
    if (fetchOffset >= end) return [];
    const resultOf = await this.fetch([{ ...partition, fetchOffset }], headerLimits);
    const { records } = resultOf(partition);
    const headers = records === null ? [] : Array.from(batchesOf(records), ({ header }) => header);
    if (headers.length === 0)
      throw new KafkaError('OFFSET_NOT_AVAILABLE', `the ${this.#side} has not returned its records`);
    return headers.filter(({ baseOffset }) => baseOffset < end);
  }

  /** Returns where each leader epoch ends. The current one ends at the log end offset. */
  endsOfEpochs(items: Items<{ leaderEpoch: number }>) {
    const request = { replicaId: consumerReplicaId, topics: byTopic(items, (item) => item) };
    return this.#send(OffsetForLeaderEpoch, items, request, ({ topics }) => topics);
  }

  describeProducers(items: Items) {
    const topics = byTopic(items, ({ partition }) => partition);
    const request = { topics: topics.map(({ name, partitions }) => ({ name, partitionIndexes: partitions })) };
    return this.#send(DescribeProducers, items, request, (response) => response.topics);
  }

  /** Sends no request if there are no items. */
  async #send<A extends Api, Result extends PartitionResponse>(
    api: A,
    items: Items,
    request: RequestInputOf<A>,
    topicsOf: (response: ResponseOf<A>) => readonly TopicResponse<Result>[],
  ): Promise<Results<Result>> {
    const what = `${api.name} failed on the ${this.#side}`;
    const [first] = items;
    if (first === undefined) return resultsOf<Result>([], what);
    const options = { purpose: this.#purpose, routedPartitions: () => items };
    const response = await this.#cluster.requestOnce(routeTo.broker(first.nodeId), api, request, options);
    return resultsOf(topicsOf(response), what);
  }
}

function resultsOf<Result extends PartitionResponse>(
  topics: readonly TopicResponse<Result>[],
  what: string,
): Results<Result> {
  const results = new Map<string, Result>();
  for (const { name, topic, topicId, partitions } of topics) {
    // The name is empty in the versions that have topic IDs.
    const nameOrId = topic || name || topicId;
    for (const result of partitions) {
      const index = result.partitionIndex ?? result.partition ?? result.index;
      results.set(`${nameOrId}-${index}`, result);
    }
  }
  return ({ topic, topicId, partition }) => {
    const result = results.get(`${topicId}-${partition}`) ?? results.get(`${topic}-${partition}`);
    // A throttled Fetch response omits its partitions.
    if (result === undefined) throw new KafkaError('THROTTLING_QUOTA_EXCEEDED', `${what}: it exceeds a quota`);
    throwIfError(what, result.errorCode, result.errorMessage);
    return result;
  };
}

/** Groups the items of a request by topic. The first item stays first. */
function byTopic<Item extends LedPartition, Entry>(items: readonly Item[], entryOf: (item: Item) => Entry) {
  const topics = [];
  for (const [name, partitions] of Map.groupBy(items, ({ topic }) => topic)) {
    const { topicId } = must(partitions[0]);
    topics.push({ name, topic: name, topicId, partitions: partitions.map(entryOf) });
  }
  return topics;
}
