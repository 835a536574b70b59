/** Combines the offset lookups that partitions start together into one request per leader. */
import { getOrCreate, must, partitionName, type TopicPartition } from '@tidelog/base';
import { ErrorCode, IsolationLevel, ListOffsets, OffsetForLeaderEpoch } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { brokerError } from '../kafka-error.ts';

export { earliest, latest } from '@tidelog/base';

interface Result extends TopicPartition {
  readonly errorCode: number;
  /** -1 if the leader found none. */
  readonly offset: number;
  readonly leaderEpoch: number;
}

type Send<Query> = (leader: RequestTarget, queries: readonly Query[]) => Promise<Result[]>;

interface Request<Query> {
  readonly queries: Map<string, Query>;
  readonly results: Promise<Map<string, Result>>;
}

class LeaderLookups<Query extends TopicPartition> {
  readonly #cluster: Cluster;
  readonly #action: string;
  readonly #send: Send<Query>;
  /** The requests that still accept queries, by node ID. A partition without a known leader has its own, by name. */
  readonly #unsent = new Map<number | string, Request<Query>>();

  /** `action` precedes the partition's name in errors. */
  constructor(cluster: Cluster, action: string, send: Send<Query>) {
    this.#cluster = cluster;
    this.#action = action;
    this.#send = send;
  }

  /** Makes one attempt, so that no partition blocks the others. A failure marks the topic's metadata as stale. */
  async find(query: Query): Promise<Result> {
    const { topic, partition } = query;
    const name = partitionName(query);
    const key = this.#cluster.metadata.image.leaderOf(topic, partition)?.nodeId ?? name;
    const leader = routeTo.leader(topic, partition);
    // A request can name a partition only once.
    if (this.#unsent.get(key)?.queries.has(name) === true) this.#unsent.delete(key);
    const request = getOrCreate(this.#unsent, key, () => this.#open(key, leader));
    request.queries.set(name, query);
    try {
      const result = (await request.results).get(name);
      const errorCode = result?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      if (errorCode !== ErrorCode.NONE) throw brokerError(`${this.#action} ${name}`, errorCode);
      return must(result);
    } catch (error) {
      this.#cluster.invalidate(leader);
      throw error;
    }
  }

  /** Creates a request that is sent in the next microtask. */
  #open(key: number | string, leader: RequestTarget): Request<Query> {
    const queries = new Map<string, Query>();
    const results = Promise.resolve().then(async () => {
      this.#unsent.delete(key);
      const all = await this.#send(leader, [...queries.values()]);
      return new Map(all.map((result) => [partitionName(result), result]));
    });
    return { queries, results };
  }
}

export type OffsetLookups = LeaderLookups<TopicPartition & { timestamp: number }>;
export type EpochLookups = LeaderLookups<TopicPartition & { currentLeaderEpoch: number; leaderEpoch: number }>;

/** Finds the first offset at or after a ListOffsets timestamp. */
export function offsetLookups(cluster: Cluster, { isReadCommitted }: { isReadCommitted: boolean }): OffsetLookups {
  return new LeaderLookups(cluster, 'Cannot list offsets for', async (leader, queries) => {
    const topics = byTopic(queries).map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition, timestamp }) => ({ partitionIndex: partition, timestamp })),
    }));
    const isolationLevel = isReadCommitted ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    const request = { replicaId: -1, isolationLevel, topics };
    const response = await cluster.requestOnce(leader, ListOffsets, request, { routedPartitions: () => queries });
    return response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((found) => ({ topic, partition: found.partitionIndex, ...found })),
    );
  });
}

/** Finds the end offset of a leader epoch (KIP-320). */
export function epochLookups(cluster: Cluster): EpochLookups {
  return new LeaderLookups(cluster, 'Cannot validate the fetch position of', async (leader, queries) => {
    const topics = byTopic(queries).map(([topic, partitions]) => ({ topic, partitions }));
    const options = { routedPartitions: () => queries };
    const response = await cluster.requestOnce(leader, OffsetForLeaderEpoch, { topics }, options);
    return response.topics.flatMap(({ topic, partitions }) =>
      partitions.map((found) => ({ topic, offset: found.endOffset, ...found })),
    );
  });
}

function byTopic<Query extends TopicPartition>(queries: readonly Query[]): [string, Query[]][] {
  return [...Map.groupBy(queries, ({ topic }) => topic)];
}
