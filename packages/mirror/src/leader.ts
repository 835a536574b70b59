/** Requests to the leader of several partitions. None is retried, because a retry must locate the copy first. */
import { KafkaError, partitionName, routeTo, throwIfError, type Cluster } from '@tidelog/client';
import { Chunks, must, type Uuid } from '@tidelog/core';
import {
  DescribeProducers,
  Fetch,
  InitProducerId,
  ListOffsets,
  OffsetForLeaderEpoch,
  Produce,
} from '@tidelog/protocol';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';
import type { TopicIdPartition } from './core/mirrored-partition.ts';

export interface LedPartition extends TopicIdPartition {
  readonly nodeId: number;
  readonly currentLeaderEpoch: number;
}

/** Returns the result of one partition, or throws its error. */
type Results<Result> = (partition: TopicIdPartition) => Result;
type Items<Fields = unknown> = readonly (LedPartition & Fields)[];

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

/** Adds a partition's leader from the cached metadata. Throws a retriable error if it has none. */
export function withLeader({ metadata }: Cluster, one: TopicIdPartition, side: string): LedPartition {
  if (metadata.topic(one.topic)?.topicId !== one.topicId)
    throw new KafkaError('UNKNOWN_TOPIC_ID', `the ${side} is unreachable, or its topic was deleted`);
  const leader = metadata.image.leaderOf(one.topic, one.partition);
  if (leader === undefined) throw new KafkaError('LEADER_NOT_AVAILABLE', `the ${side} partition has no leader`);
  return { ...one, nodeId: leader.nodeId, currentLeaderEpoch: leader.leaderEpoch };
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

  fetch(items: Items<{ fetchOffset: number }>, limits: { maxBytes: number; maxWaitMs: number; isolationLevel: 0 | 1 }) {
    const topics = byTopic(items, (item) => ({ ...item, partitionMaxBytes: 1024 * 1024 }));
    const request = { ...limits, minBytes: 1, topics, forgottenTopicsData: [] };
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

  listOffsets(items: Items, spec: 'earliest' | 'latest', isolationLevel: 0 | 1 = 0) {
    const timestamp = spec === 'earliest' ? -2 : -1;
    const topics = byTopic(items, (item) => ({ ...item, partitionIndex: item.partition, timestamp }));
    const request = { replicaId: -1, isolationLevel, topics, timeoutMs: this.#cluster.requestTimeoutMs };
    return this.#send(ListOffsets, items, request, (response) => response.topics);
  }

  /** Returns where each leader epoch ends. The current one ends at the log end offset. */
  endsOfEpochs(items: Items<{ leaderEpoch: number }>) {
    const request = { replicaId: -1, topics: byTopic(items, (item) => item) };
    return this.#send(OffsetForLeaderEpoch, items, request, ({ topics }) => topics);
  }

  describeProducers(items: Items) {
    const topics = byTopic(items, ({ partition }) => partition);
    const request = { topics: topics.map(({ name, partitions }) => ({ name, partitionIndexes: partitions })) };
    return this.#send(DescribeProducers, items, request, (response) => response.topics);
  }

  async #send<A extends Api, Result extends PartitionResponse>(
    api: A,
    items: Items,
    request: RequestInputOf<A>,
    topicsOf: (response: ResponseOf<A>) => readonly TopicResponse<Result>[],
  ): Promise<Results<Result>> {
    const results = new Map<string, Result>();
    const what = `${api.name} failed on the ${this.#side}`;
    if (items[0] !== undefined) {
      const options = { purpose: this.#purpose, routedPartitions: () => items };
      const response = await this.#cluster.requestOnce(routeTo.broker(items[0].nodeId), api, request, options);
      for (const { name, topic = name, topicId, partitions } of topicsOf(response)) {
        for (const one of partitions)
          results.set(`${topic || topicId}-${one.partitionIndex ?? one.partition ?? one.index}`, one);
      }
    }
    return (one) => {
      const result = results.get(`${one.topicId}-${one.partition}`) ?? results.get(partitionName(one));
      // A throttled Fetch response omits its partitions.
      if (result === undefined) throw new KafkaError('THROTTLING_QUOTA_EXCEEDED', `${what}: it exceeds a quota`);
      throwIfError(what, result.errorCode, result.errorMessage);
      return result;
    };
  }
}

function byTopic<Item extends LedPartition, Entry>(items: readonly Item[], entryOf: (item: Item) => Entry) {
  return Array.from(
    Map.groupBy(items, ({ topic }) => topic),
    ([name, all]) => ({ name, topic: name, topicId: must(all[0]).topicId, partitions: all.map(entryOf) }),
  );
}
