/**
 * The leader epoch cache (KIP-101): the start offset of each epoch in the log.
 *
 *   base epoch 2 | 10: epoch 3 | 25: epoch 5 |          endOffsetFor(4) with log end 40 is (3, 25)
 *   ─────────────┴─────────────┴─────────────┴─▶        endOffsetFor(5) is (5, 40)
 *
 * `baseEpoch` is the epoch of the record before the log start offset: the snapshot's epoch if the log starts at a
 * snapshot, or 0 for an empty log. The cache has no information about earlier epochs.
 */
import { assert } from '@tidelog/base';

export interface EpochEntry {
  readonly epoch: number;
  readonly startOffset: number;
}

/** An exclusive end offset and the epoch of the record before it. Identifies the end of a log, or a snapshot. */
export interface OffsetAndEpoch {
  readonly offset: number;
  readonly epoch: number;
}

export class EpochCache {
  #baseEpoch: number;
  #entries: EpochEntry[];

  constructor(baseEpoch: number, entries: readonly EpochEntry[] = []) {
    this.#baseEpoch = baseEpoch;
    this.#entries = [...entries];
  }

  get baseEpoch(): number {
    return this.#baseEpoch;
  }

  /** The epoch of the last record, or the base epoch if the log is empty. */
  get latest(): number {
    return this.#entries.at(-1)?.epoch ?? this.#baseEpoch;
  }

  /** Records that `epoch` starts at `startOffset`. Does nothing if it is already the latest epoch. */
  append(epoch: number, startOffset: number): void {
    const last = this.#entries.at(-1);
    if (last?.epoch === epoch) return;
    assert(
      epoch > this.latest || last === undefined,
      () => `epoch ${epoch} at offset ${startOffset} must be greater than the latest epoch ${this.latest}`,
    );
    assert(epoch >= this.#baseEpoch, () => `epoch ${epoch} is less than the base epoch ${this.#baseEpoch}`);
    this.#entries.push({ epoch, startOffset });
  }

  /** Returns the epoch of the record at an offset. */
  epochAt(offset: number): number {
    let epoch = this.#baseEpoch;
    for (const entry of this.#entries) {
      if (entry.startOffset > offset) break;
      epoch = entry.epoch;
    }
    return epoch;
  }

  /** Returns the largest known epoch that is less than or equal to `epoch`, with its end offset. */
  endOffsetFor(epoch: number, logEndOffset: number): OffsetAndEpoch {
    let floor = this.#baseEpoch;
    for (const entry of this.#entries) {
      if (entry.epoch > epoch) return { epoch: floor, offset: entry.startOffset };
      floor = entry.epoch;
    }
    return { epoch: floor, offset: logEndOffset };
  }

  truncateFromEnd(endOffset: number): void {
    this.#entries = this.#entries.filter((entry) => entry.startOffset < endOffset);
  }

  /** Removes the entries before the new log start offset. */
  truncateFromStart(startOffset: number): void {
    this.#baseEpoch = this.epochAt(startOffset - 1);
    const rest = this.#entries.filter((entry) => entry.startOffset >= startOffset);
    const first = this.epochAt(startOffset);
    const covered = rest[0]?.startOffset === startOffset;
    this.#entries = covered || this.#entries.length === 0 ? rest : [{ epoch: first, startOffset }, ...rest];
  }
}
