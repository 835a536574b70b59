/** Reads the committed records of one partition on demand, so that two partitions can be read in step. */
import { hasCode, isRetriableError, type Cluster } from '@tidelog/client';
import { recordsOf, type Record } from '@tidelog/protocol';
import { checkedBatches, type Fetched } from './core/batch-encoder.ts';
import type { TopicIdPartition } from './core/mirrored-partition.ts';
import { Leader, withLeader } from './leader.ts';

const limits = { maxBytes: 1024 * 1024, maxWaitMs: 100, isolationLevel: 1 } as const;

export class PartitionReader {
  readonly #cluster: Cluster;
  readonly #partition: TopicIdPartition;
  readonly #side: string;
  #position = 0;
  #logStartOffset = 0;
  #lastStableOffset: number | undefined;
  #records: Iterator<Record, undefined> | undefined;

  constructor(cluster: Cluster, partition: TopicIdPartition, side: string) {
    this.#cluster = cluster;
    this.#partition = partition;
    this.#side = side;
  }

  /** The reader has skipped any lower offsets that retention deleted before it reached them. */
  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  /** Returns the next record if it has been fetched. This saves a promise per record. */
  poll(): Record | undefined {
    return this.#records?.next().value;
  }

  /** Returns the next record, or undefined once the reader has caught up with the last stable offset. */
  async next(): Promise<Record | undefined> {
    for (let deadline; ;) {
      const record = this.poll();
      if (record !== undefined || this.#position >= (this.#lastStableOffset ?? Infinity)) return record;
      try {
        await this.#fetch();
        deadline = undefined;
      } catch (error) {
        deadline ??= this.#cluster.retryDeadline();
        deadline.recordFailure(error);
        const canRetry = isRetriableError(error) || hasCode(error, 'OFFSET_OUT_OF_RANGE');
        if (!canRetry || !(await deadline.backOff())) throw error;
        this.#lastStableOffset = undefined;
        await this.#cluster.refreshLeaders([this.#partition.topic]).catch(() => undefined);
      }
    }
  }

  async #fetch(): Promise<void> {
    const leader = new Leader(this.#cluster, this.#side);
    const one = withLeader(this.#cluster, this.#partition, this.#side);
    if (this.#lastStableOffset === undefined) {
      // A new leader can report an outdated end in a Fetch response, but not in a ListOffsets response (KIP-207).
      const [start, end] = await Promise.all([
        leader.listOffsets([one], 'earliest'),
        leader.listOffsets([one], 'latest', 1),
      ]);
      [this.#logStartOffset, this.#lastStableOffset] = [start(one).offset, end(one).offset];
      this.#position = Math.max(this.#position, this.#logStartOffset);
      if (this.#position >= this.#lastStableOffset) return;
    }
    const fetched = (await leader.fetch([{ ...one, fetchOffset: this.#position }], limits))(one);
    this.#lastStableOffset = Math.max(this.#lastStableOffset, fetched.lastStableOffset);
    this.#records = this.#recordsOf(fetched);
  }

  *#recordsOf(fetched: Fetched): Generator<Record, undefined> {
    for (const [{ header, bytes }, isVisible] of checkedBatches(fetched)) {
      if (isVisible) for (const record of recordsOf(bytes, header)) if (record.offset >= this.#position) yield record;
      this.#position = Math.max(this.#position, header.nextOffset);
    }
  }
}
