/**
 * Caches the timestamp of the first record that a group has not consumed. The age of that record is the group's time
 * lag. The record at an offset never changes, so each timestamp is fetched only once.
 */
import { partitionName, routeTo, type Cluster } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/core';
import { ErrorCode, Fetch, readBatchHeader } from '@tidelog/protocol';

export interface RecordPosition extends TopicPartition {
  /** The offset of the next record that the group will consume. */
  readonly offset: number;
}

const maxCached = 10_000;
/** The maximum number of fetches per call. The next call fetches the remaining timestamps. */
const maxFetchesPerCall = 300;
const concurrency = 16;

export class RecordTimestampCache {
  readonly #cluster: Cluster;
  /** Timestamps by partition and offset, in insertion order. */
  readonly #times = new Map<string, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Returns the cached timestamp, or undefined if it has not been fetched successfully. */
  get(position: RecordPosition): number | undefined {
    return this.#times.get(keyOf(position));
  }

  async load(positions: readonly RecordPosition[]): Promise<void> {
    const missing = positions.filter((position) => !this.#times.has(keyOf(position))).slice(0, maxFetchesPerCall);
    const next = missing.values();
    const workers = Array.from({ length: concurrency }, async () => {
      for (const position of next) await this.#read(position).catch(() => undefined);
    });
    await Promise.all(workers);
    for (const key of this.#times.keys()) {
      if (this.#times.size <= maxCached) break;
      this.#times.delete(key);
    }
  }

  async #read(position: RecordPosition): Promise<void> {
    const { topic, partition, offset: fetchOffset } = position;
    const { image } = this.#cluster.metadata;
    const leader = image.leaderOf(topic, partition);
    const topicId = image.topics.get(topic)?.topicId;
    if (leader === undefined || topicId === undefined) return;
    // The broker always returns the first batch even if it exceeds the limit, so a limit of 1 byte fetches exactly one
    // batch.
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: 1 }];
    const request = { maxWaitMs: 0, minBytes: 0, maxBytes: 1, topics: [{ topic, topicId, partitions }] };
    const response = await this.#cluster.requestOnce(routeTo.broker(leader.nodeId), Fetch, request, {
      requestTimeoutMs: 2000,
    });
    const { errorCode, records } = response.responses[0]?.partitions[0] ?? {};
    const header = errorCode === ErrorCode.NONE && records ? readBatchHeader(records) : undefined;
    if (header === undefined) return;
    const isAppendTime = header.timestampType === 'LogAppendTime' || header.hasDeleteHorizon;
    this.#times.set(keyOf(position), isAppendTime ? header.maxTimestamp : header.baseTimestamp);
  }
}

function keyOf(position: RecordPosition): string {
  return `${partitionName(position)}@${position.offset}`;
}
