/** Tracks the transactions that cross the ends of a partition's tails, so that a download can pass a lost tail. */
import type { Chunks } from '@tidelog/core';
import { readMarker } from '@tidelog/log';
import type { BatchHeader } from '@tidelog/protocol';
import type { CrossingTransaction } from '../../format/tail.ts';

type OpenTransaction = Pick<CrossingTransaction, 'producerId' | 'firstOffset'>;

export class TailTransactions {
  readonly #baseOffset: number;
  /** The first offset of each producer's open transaction. */
  readonly #open: Map<number, number>;
  readonly #committed: CrossingTransaction[] = [];

  /** Each of the `open` transactions must have no marker below `baseOffset`. */
  constructor(baseOffset: number, open: readonly OpenTransaction[]) {
    const begun = open.filter(({ firstOffset }) => firstOffset < baseOffset);
    this.#baseOffset = baseOffset;
    this.#open = new Map(begun.map(({ producerId, firstOffset }) => [producerId, firstOffset]));
  }

  /** The transactions that are open after the batches so far, and those that began before them and have committed. */
  get crossing(): CrossingTransaction[] {
    const open = Array.from(this.#open, ([producerId, firstOffset]) => ({ producerId, firstOffset, commitOffset: -1 }));
    return [...this.#committed, ...open];
  }

  add(header: BatchHeader, batch: Chunks): void {
    if (!header.isTransactional) return;
    const { producerId, baseOffset } = header;
    const firstOffset = this.#open.get(producerId) ?? baseOffset;
    if (!header.isControl) return void this.#open.set(producerId, firstOffset);
    this.#open.delete(producerId);
    if (firstOffset < this.#baseOffset && readMarker(batch, 0, header)?.type === 'commit')
      this.#committed.push({ producerId, firstOffset, commitOffset: baseOffset });
  }
}
