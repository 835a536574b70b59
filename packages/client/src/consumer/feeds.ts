/** The partitions that a consumer has now, and the next record of whichever of them has one. */
import { KafkaError } from '../kafka-error.ts';
import type { OffsetToCommit } from '../producer/transactional-id.ts';
import { assignmentOf, pairsOf, type Assignment } from './core/assignment.ts';
import type { HandedOut, PartitionBuffer } from './partition-buffer.ts';
import { Wakeup } from './wakeup.ts';

/** So many records of one partition come in a row before another one has its turn. */
const recordsInARow = 500;

export class Feeds {
  /** Something can be handed out that could not before, or the consumer has ended. */
  readonly filled = new Wakeup();
  /** Something can be fetched that could not before. */
  onHungry: () => void = () => undefined;
  readonly #feeds = new Map<string, PartitionBuffer>();
  /** By topic, whoever has its partitions now: whether it is paused, and the partitions that differ from that. */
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

  /** Throws INVALID_ARGUMENT for a partition that this consumer does not have, and for what is no offset. */
  mine({ topic, partition, offset }: Pick<OffsetToCommit, 'topic' | 'partition' | 'offset'>): PartitionBuffer {
    if (!Number.isSafeInteger(offset) || offset < 0) {
      throw new KafkaError('INVALID_ARGUMENT', `An offset is a whole number from 0 on, not ${offset}`);
    }
    const feed = this.get(topic, partition);
    if (feed !== undefined) return feed;
    const text = `This consumer does not have partition ${partition} of ${topic} now`;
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

  /** Whether a partition is read by this feed, and not given up, or lost and given anew. */
  has(feed: PartitionBuffer): boolean {
    return this.get(feed.topic.name, feed.partition) === feed;
  }

  remove(feeds: readonly PartitionBuffer[]): void {
    for (const feed of feeds) if (this.has(feed)) this.#feeds.delete(keyOf(feed.topic.name, feed.partition));
    this.#order = [...this.#feeds.values()];
  }

  /** What was abandoned is fetched again: no fetch may be under way for a feed that was full. */
  rewind(feed: PartitionBuffer): void {
    if (feed.rewind()) this.onHungry();
  }

  /** Of a whole topic unless a partition is named. It holds for partitions that come later, too. */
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
   * The next records of one partition that `isFree`, so many at the most; undefined when there are none just now. It
   * does not wait for more.
   */
  take(maxRecords: number, isFree: (feed: PartitionBuffer) => boolean = () => true): HandedOut | undefined {
    const feeds = this.#order;
    // One try more than there are feeds: who has just had its turn may have it again when no other has anything.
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
