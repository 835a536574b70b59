/**
 * Tracks transactions during a cleaning, to identify aborted data and markers whose transaction has no data left. The
 * caller must pass batches in log order.
 *
 *   data seen before the marker ─▶ the marker is retained (for an abort, also its transaction index entry)
 *   no data before the marker ─▶ the marker is removed once its delete horizon has passed
 */
import type { BatchHeader } from '@tidelog/protocol';
import type { AbortedEntry } from '../producers/transaction-index.ts';

interface Aborted {
  readonly entry: AbortedEntry;
  seen: boolean;
}

export interface MarkerRetention {
  /** True if no data of the marker's transaction remains. */
  readonly isRemovable: boolean;
  /** The transaction index entry to retain, if consumers still need it. */
  readonly aborted: AbortedEntry | undefined;
}

export class CleanedTransactions {
  /** The aborted transactions, sorted by first offset. */
  readonly #aborted: readonly AbortedEntry[];
  #next = 0;
  #startOffset = 0;
  readonly #ongoingAborted = new Map<number, Aborted>();
  readonly #ongoingCommitted = new Set<number>();

  constructor(aborted: readonly AbortedEntry[]) {
    this.#aborted = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  }

  /**
   * Starts over at an offset. It skips the aborted transactions that end before it. Their markers are not processed, so
   * they would appear to include their producers' later records.
   */
  restartAt(offset: number): void {
    this.#startOffset = offset;
    this.#next = 0;
    this.#ongoingAborted.clear();
    this.#ongoingCommitted.clear();
  }

  /** Processes a data batch and returns true if it belongs to an aborted transaction. */
  onData(header: BatchHeader): boolean {
    this.#advance(header.lastOffset);
    if (!header.isTransactional) return false;
    const aborted = this.#ongoingAborted.get(header.producerId);
    if (aborted === undefined) this.#ongoingCommitted.add(header.producerId);
    else aborted.seen = true;
    return aborted !== undefined;
  }

  /** Processes a transaction marker. `type` is undefined if an earlier cleaning emptied the marker's batch. */
  onMarker(header: BatchHeader, type: 'commit' | 'abort' | undefined): MarkerRetention {
    this.#advance(header.lastOffset);
    const { producerId } = header;
    if (type === 'commit') return { isRemovable: !this.#ongoingCommitted.delete(producerId), aborted: undefined };
    if (type === undefined) return { isRemovable: true, aborted: undefined };
    const aborted = this.#ongoingAborted.get(producerId);
    this.#ongoingAborted.delete(producerId);
    return aborted?.seen === true
      ? { isRemovable: false, aborted: aborted.entry }
      : { isRemovable: true, aborted: undefined };
  }

  #advance(offset: number): void {
    for (let entry = this.#aborted[this.#next]; entry !== undefined; entry = this.#aborted[this.#next]) {
      if (entry.firstOffset > offset) return;
      this.#next++;
      if (entry.lastOffset >= this.#startOffset) this.#ongoingAborted.set(entry.producerId, { entry, seen: false });
    }
  }
}
