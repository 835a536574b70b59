/** Reads the committed records of one partition on demand, so that two partitions can be read in step. */
import { hasCode, isRetriableError, type Cluster } from '@tidelog/client';
import { recordsOf, type Record } from '@tidelog/protocol';
import type { TopicIdPartition } from './core/checkpoint.ts';
import { fetchedBatches, type Fetched } from './core/fetched-batches.ts';
import { Leader, refreshLeaders, withLeader } from './leader.ts';

const limits = { maxBytes: 1024 * 1024, maxWaitMs: 100, isolation: 'read_committed' } as const;

export class PartitionReader {
  readonly #cluster: Cluster;
  readonly #partition: TopicIdPartition;
  readonly #side: string;
  #position = 0;
  #logStartOffset = 0;
  #bytesRead = 0;
  /** Undefined until the offsets are listed, which the reader repeats after a failure. */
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

  /** The size of the batches that the reader has passed. */
  get bytesRead(): number {
    return this.#bytesRead;
  }

  /** Lets a reader that has caught up continue with the records that were written since. */
  resume(): void {
    this.#lastStableOffset = undefined;
  }

  /** Returns the next record if it has been fetched. This saves a promise per record. */
  poll(): Record | undefined {
    return this.#records?.next().value;
  }

  /** Returns the next record, or undefined once the reader has caught up with the last stable offset. */
  async next(): Promise<Record | undefined> {
    let record = this.poll();
    while (record === undefined && !this.#isAtEnd) {
      await this.#fetchWithRetries();
      record = this.poll();
    }
    return record;
  }

  get #isAtEnd(): boolean {
    return this.#lastStableOffset !== undefined && this.#position >= this.#lastStableOffset;
  }

  async #fetchWithRetries(): Promise<void> {
    let deadline;
    for (;;) {
      try {
        return await this.#fetch();
      } catch (error) {
        if (!isRetriableError(error) && !hasCode(error, 'OFFSET_OUT_OF_RANGE')) throw error;
        deadline ??= this.#cluster.retryDeadline();
        deadline.recordFailure(error);
        const hasTimeLeft = await deadline.backOff();
        if (!hasTimeLeft) throw error;
      }
      this.#lastStableOffset = undefined;
      await refreshLeaders(this.#cluster, [this.#partition.topic]);
    }
  }

  async #fetch(): Promise<void> {
    const leader = new Leader(this.#cluster, this.#side);
    const partition = withLeader(this.#cluster, this.#partition, this.#side);
    if (this.#lastStableOffset === undefined) {
      // A new leader can report an outdated end in a Fetch response, but not in a ListOffsets response (KIP-207).
      const [start, end] = await Promise.all([
        leader.offsetOf(partition, 'earliest'),
        leader.offsetOf(partition, 'latest', 'read_committed'),
      ]);
      this.#logStartOffset = start;
      this.#lastStableOffset = end;
      this.#position = Math.max(this.#position, start);
      if (this.#isAtEnd) return;
    }
    const resultOf = await leader.fetch([{ ...partition, fetchOffset: this.#position }], limits);
    const fetched = resultOf(partition);
    this.#lastStableOffset = Math.max(this.#lastStableOffset, fetched.lastStableOffset);
    this.#records = this.#recordsOf(fetched);
  }

  *#recordsOf(fetched: Fetched): Generator<Record, undefined> {
    for (const { header, bytes, isVisible } of fetchedBatches(fetched)) {
      this.#bytesRead += header.sizeInBytes;
      const records = isVisible ? recordsOf(bytes, header) : [];
      for (const record of records) {
        if (record.offset >= this.#position) yield record;
      }
      this.#position = Math.max(this.#position, header.nextOffset);
    }
  }
}
