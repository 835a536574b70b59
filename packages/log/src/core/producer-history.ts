/**
 * What each producer was before every batch that may still be taken back: by a write that fails, or by the next leader,
 * who need not have what is above the high watermark. Whatever lies below the floor cannot be taken back any more.
 *
 *   ──────────┼──────────────────────┼───────────▶
 *           floor    one change for each batch    end
 */
import type { ProducerEntry } from './producer-entry.ts';

/** So many changes by batches that are written, in one log: a high watermark may stand still for days. */
const writtenMax = 10_000;

export interface ProducerChange {
  /** Of the batch. */
  readonly lastOffset: number;
  readonly producerId: number;
  /** Undefined when the producer was not known. */
  readonly before: ProducerEntry | undefined;
}

export class ProducerHistory {
  /** Oldest first. */
  #changes: ProducerChange[] = [];
  /** How many of them are forgotten; their places are cut off now and then. */
  #forgotten = 0;
  #floor: number;

  constructor(floor: number) {
    this.#floor = floor;
  }

  reaches(offset: number): boolean {
    return offset >= this.#floor;
  }

  add(change: ProducerChange): void {
    this.#changes.push(change);
  }

  /** The newest change by a batch that reaches to or beyond the offset, which is taken out. */
  popChange(offset: number): ProducerChange | undefined {
    const last = this.#changes.length > this.#forgotten ? this.#changes.at(-1) : undefined;
    return last !== undefined && last.lastOffset >= offset ? this.#changes.pop() : undefined;
  }

  /** What lies below the offset stays for good. */
  forgetBelow(offset: number): void {
    if (offset <= this.#floor) return;
    this.#floor = offset;
    let index = this.#forgotten;
    while ((this.#changes[index]?.lastOffset ?? Infinity) < offset) index++;
    this.#forget(index);
  }

  /** Everything below the offset is written: it is kept in memory up to a limit. */
  onWritten(offset: number): void {
    const surplus = this.#changes.length - this.#forgotten - writtenMax;
    if (surplus <= 0) return;
    const oldest = this.#changes[this.#forgotten + surplus];
    this.forgetBelow(Math.min(offset, oldest?.lastOffset ?? offset));
  }

  #forget(count: number): void {
    this.#forgotten = count;
    if (count === this.#changes.length) this.#changes.length = 0;
    else if (count < 64 || count * 2 < this.#changes.length) return;
    else this.#changes = this.#changes.slice(count);
    this.#forgotten = 0;
  }
}
