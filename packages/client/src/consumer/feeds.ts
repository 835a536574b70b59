/** The consumer's assigned partitions. Holds their buffers and pause state, and delivers from them round-robin. */
import { KafkaError } from '../kafka-error.ts';
import type { OffsetToCommit } from '../producer/transactional-id.ts';
import { assignmentOf, pairsOf, type Assignment } from './core/assignment.ts';
import type { HandedOut, PartitionBuffer } from './partition-buffer.ts';
import { Wakeup } from './wakeup.ts';

/** How many consecutive records one partition may deliver before the next partition is served. */
const recordsInARow = 500;

export class Feeds {
  /** Signaled when new records may be deliverable or the consumer has stopped. */
  readonly filled = new Wakeup();
  /** Called when a partition may have become fetchable. */
  onHungry: () => void = () => undefined;
  readonly #feeds = new Map<string, PartitionBuffer>();
  /** The pause state of each topic and the partitions that are exceptions to it. It survives rebalances. */
  readonly #pauses = new Map<string, { readonly isPaused: boolean; readonly others: Set<number> }>();
  #order: PartitionBuffer[] = [];
  #turn = 0;
  #inARow = 0;

  get all(): readonly PartitionBuffer[] {
    return this.#order;
  }

  get assignment(): Assignment {
    return assignmentOf(this.#order.map(({ topic, partition }) => [topic.name, partition] as const));
  }

  get bufferedBytes(): number {
    let bytes = 0;
    for (const feed of this.#order) bytes += feed.bufferedBytes;
    return bytes;
  }

  get(topic: string, partition: number): PartitionBuffer | undefined {
    return this.#feeds.get(keyOf(topic, partition));
  }

  /** Returns the buffer for a seek or commit. Throws INVALID_ARGUMENT for an unassigned partition or invalid offset. */
  mine({ topic, partition, offset }: Pick<OffsetToCommit, 'topic' | 'partition' | 'offset'>): PartitionBuffer {
    if (!Number.isSafeInteger(offset) || offset < 0) {
      throw new KafkaError('INVALID_ARGUMENT', `Invalid offset ${offset}: expected a non-negative integer`);
    }
    const feed = this.get(topic, partition);
    if (feed !== undefined) return feed;
    const text = `Partition ${topic}-${partition} is not assigned to this consumer`;
    throw new KafkaError('INVALID_ARGUMENT', text);
  }

  of(partitions: Assignment): PartitionBuffer[] {
    return [...pairsOf(partitions)].flatMap(([topic, partition]) => this.get(topic, partition) ?? []);
  }

  add(feeds: readonly PartitionBuffer[]): void {
    for (const feed of feeds) {
      feed.isPaused = this.#isPaused(feed);
      this.#feeds.set(keyOf(feed.topic.name, feed.partition), feed);
    }
    this.#order = [...this.#feeds.values()];
  }

  /** Returns true if this buffer is still current: its partition was not revoked, or lost and reassigned. */
  has(feed: PartitionBuffer): boolean {
    return this.get(feed.topic.name, feed.partition) === feed;
  }

  remove(feeds: readonly PartitionBuffer[]): void {
    for (const feed of feeds) if (this.has(feed)) this.#feeds.delete(keyOf(feed.topic.name, feed.partition));
    this.#order = [...this.#feeds.values()];
  }

  /** Rewinds a partition to its abandoned records and wakes the fetcher, which is idle if the buffer was full. */
  rewind(feed: PartitionBuffer): void {
    if (feed.rewind()) this.onHungry();
  }

  /** Pauses or resumes one partition, or a whole topic including partitions that are assigned later. */
  setPaused(isPaused: boolean, topic: string, partition?: number): void {
    const before = this.#pauses.get(topic) ?? { isPaused: false, others: new Set() };
    if (partition === undefined) this.#pauses.set(topic, { isPaused, others: new Set() });
    else {
      if (before.isPaused === isPaused) before.others.delete(partition);
      else before.others.add(partition);
      this.#pauses.set(topic, before);
    }
    for (const feed of this.#order) feed.isPaused = this.#isPaused(feed);
    this.onHungry();
    this.filled.wake();
  }

  #isPaused({ topic, partition }: PartitionBuffer): boolean {
    const pause = this.#pauses.get(topic.name);
    return pause !== undefined && pause.isPaused !== pause.others.has(partition);
  }

  /**
   * Takes up to `maxRecords` buffered records from one partition for which `isFree` is true. Returns undefined if none
   * are buffered.
   */
  take(maxRecords: number, isFree: (feed: PartitionBuffer) => boolean = () => true): HandedOut | undefined {
    const feeds = this.#order;
    // One extra iteration lets the current partition continue if no other partition has records.
    for (let tried = 0; tried <= feeds.length; tried++) {
      const feed = feeds[this.#turn % feeds.length];
      if (feed !== undefined && this.#inARow < recordsInARow && feed.isReadable && isFree(feed)) {
        const before = feed.bufferedBytes;
        const handedOut = feed.take(maxRecords);
        if (feed.bufferedBytes < before) this.onHungry();
        if (handedOut !== undefined) {
          this.#inARow += handedOut.records.length;
          return handedOut;
        }
      }
      this.#turn++;
      this.#inARow = 0;
    }
    return undefined;
  }
}

function keyOf(topic: string, partition: number): string {
  return `${partition} ${topic}`;
}
