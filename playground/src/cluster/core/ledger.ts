/**
 * Counts lost and duplicated records, by comparing what the producer sent with what is read back from the leaders'
 * logs. A consumer could not do this: it never notices the loss of a record that it has already read.
 */
import { sumOf } from '@tidelog/base';
import type { Counters, LogView } from './view.ts';

interface Entry {
  readonly key: string | undefined;
  partition: number | undefined;
  /** True once the record should be in the leader's log. */
  isExpected: boolean;
  isLost: boolean;
  /** The offsets of the record's copies, including those that retention or compaction has deleted. */
  readonly offsets: Set<number>;
}

/** The ledger checks this many of the newest records. It keeps only totals for the older ones. */
export const maxEntries = 1000;

export class Ledger {
  /** The entries by record value, oldest first. */
  readonly #entries = new Map<string, Entry>();
  readonly #retired = { lost: 0, duplicated: 0 };
  #sent = 0;
  #acknowledged = 0;
  #failed = 0;

  get counters(): Counters {
    const entries = [...this.#entries.values()];
    return {
      sent: this.#sent,
      acknowledged: this.#acknowledged,
      failed: this.#failed,
      lost: this.#retired.lost + entries.filter(({ isLost }) => isLost).length,
      duplicated: this.#retired.duplicated + sumOf(entries, duplicatesOf),
    };
  }

  onSent(key: string | undefined, value: string): void {
    this.#sent++;
    this.#entries.set(value, { key, partition: undefined, isExpected: false, isLost: false, offsets: new Set() });
    for (const [oldest, entry] of this.#entries) {
      if (this.#entries.size <= maxEntries) break;
      if (entry.isLost) this.#retired.lost++;
      this.#retired.duplicated += duplicatesOf(entry);
      this.#entries.delete(oldest);
    }
  }

  onAcknowledged(value: string, partition: number): void {
    this.#acknowledged++;
    this.expectInLog(value, partition);
  }

  onFailed(): void {
    this.#failed++;
  }

  /** From now on, the record counts as lost while it is missing from the leader's log. */
  expectInLog(value: string, partition: number): void {
    const entry = this.#entries.get(value);
    if (entry === undefined) return;
    entry.isExpected = true;
    entry.partition = partition;
  }

  /** Compares the records of a partition with the log of its current leader. */
  onRead(partition: number, { startOffset, records }: LogView): void {
    for (const { value, offset } of records) {
      const entry = this.#entries.get(value);
      if (entry === undefined) continue;
      entry.partition = partition;
      entry.offsets.add(offset);
    }
    const valueAt = new Map(records.map(({ offset, value }) => [offset, value]));
    const newestOffsetOf = new Map(records.map(({ key, offset }) => [key, offset]));
    for (const [value, entry] of this.#entries) {
      if (entry.partition !== partition) continue;
      for (const offset of entry.offsets) {
        if (offset < startOffset || valueAt.get(offset) === value) continue;
        // Compaction deletes the records without a key, and those with a successor.
        const successor = entry.key === undefined ? records.at(-1)?.offset : newestOffsetOf.get(entry.key);
        const isCompacted = !valueAt.has(offset) && offset < (successor ?? 0);
        if (!isCompacted) entry.offsets.delete(offset);
      }
      entry.isLost = entry.isExpected && entry.offsets.size === 0;
    }
  }
}

function duplicatesOf({ offsets }: Entry): number {
  return Math.max(0, offsets.size - 1);
}
