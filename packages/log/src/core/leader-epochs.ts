/**
 * The leader epoch cache, which maps each epoch to its start offset (KIP-101). Epochs and offsets both increase, and a
 * new entry removes any that conflict with it. EpochFile persists it in `leader-epoch-checkpoint`.
 */
import { countWhile } from './index-entries.ts';
import type { EpochEndOffset } from './outcomes.ts';
import type { EpochRange } from './segment-summary.ts';

export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

/** Returns the leader epoch of an offset, or -1 if it is unknown. */
export function epochAt(epochs: readonly EpochStart[], offset: number): number {
  const started = countWhile(epochs.length, (index) => (epochs[index] as EpochStart).startOffset <= offset);
  return epochs[started - 1]?.epoch ?? -1;
}

/** Returns the epochs of the offsets [from, to). The first one starts at `from`, with epoch -1 if that is unknown. */
export function epochsBetween(epochs: readonly EpochStart[], from: number, to: number): EpochStart[] {
  if (from >= to) return [];
  const first = { epoch: epochAt(epochs, from), startOffset: from };
  return [first, ...epochs.filter(({ startOffset }) => from < startOffset && startOffset < to)];
}

export class LeaderEpochs {
  #entries: readonly EpochStart[] = [];
  /** Every append and fetch needs it. */
  #latest = -1;

  constructor(entries: Iterable<EpochStart> = []) {
    this.#set([...entries]);
  }

  get entries(): readonly EpochStart[] {
    return this.#entries;
  }

  get latest(): number {
    return this.#latest;
  }

  get earliest(): number {
    return this.#entries[0]?.epoch ?? -1;
  }

  /** Records the start offset of an epoch. Returns true if the entries changed. */
  assign(epoch: number, startOffset: number): boolean {
    const last = this.#entries.at(-1);
    this.assignAll([{ epoch, startOffset }]);
    return this.#entries.at(-1) !== last;
  }

  /** Like `assign` for each entry, but copies the entries only once. */
  assignAll(added: readonly EpochStart[]): void {
    const entries = [...this.#entries];
    for (const { epoch, startOffset } of added) {
      const last = entries.at(-1);
      if (last?.epoch === epoch && startOffset >= last.startOffset) continue;
      entries.length = entries.findLastIndex((entry) => entry.epoch < epoch && entry.startOffset < startOffset) + 1;
      entries.push({ epoch, startOffset });
    }
    if (entries.at(-1) !== this.#entries.at(-1)) this.#set(entries);
  }

  /** Removes the epochs that start at or after the offset. Returns true if the entries changed. */
  truncateFromEnd(endOffset: number): boolean {
    const kept = this.#entries.filter((entry) => entry.startOffset < endOffset);
    const changed = kept.length !== this.#entries.length;
    if (changed) this.#set(kept);
    return changed;
  }

  /** Removes the epochs that end before the offset, and moves the start of the epoch that contains it to the offset. */
  truncateFromStart(startOffset: number): boolean {
    const removed = this.#entries.filter((entry) => entry.startOffset <= startOffset);
    const holder = removed.at(-1);
    if (holder === undefined || (removed.length === 1 && holder.startOffset === startOffset)) return false;
    const kept = this.#entries.slice(removed.length);
    this.#set([{ epoch: holder.epoch, startOffset }, ...kept]);
    return true;
  }

  clear(): void {
    this.#set([]);
  }

  #set(entries: readonly EpochStart[]): void {
    this.#entries = entries;
    this.#latest = entries.at(-1)?.epoch ?? -1;
  }

  /** Returns the end offset of an epoch: the start of the next epoch, or the log end offset for the latest epoch. */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    if (epoch < 0) return unknownEnd;
    if (epoch === this.latest) return { epoch, endOffset: logEndOffset };
    const higher = this.#entries.find((entry) => entry.epoch > epoch);
    if (higher === undefined) return unknownEnd;
    const floor = this.#entries.findLast((entry) => entry.epoch <= epoch);
    return { epoch: floor?.epoch ?? epoch, endOffset: higher.startOffset };
  }

  epochAt(offset: number): number {
    return epochAt(this.#entries, offset);
  }

  /** Returns true if every batch at or above the log start offset is assigned to its own epoch. */
  agreesWith(batches: readonly EpochRange[], logStartOffset: number): boolean {
    let epoch = -1;
    return batches.every(({ firstOffset, lastOffset, ...range }) => {
      // An append ignores an epoch that is lower than an earlier one, and so does this check.
      epoch = Math.max(epoch, range.epoch);
      if (epoch < 0 || lastOffset < logStartOffset) return true;
      return this.epochAt(Math.max(firstOffset, logStartOffset)) === epoch && this.epochAt(lastOffset) === epoch;
    });
  }
}

const unknownEnd: EpochEndOffset = { epoch: -1, endOffset: -1 };
