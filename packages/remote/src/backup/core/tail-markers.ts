/** Summarizes the transaction markers of one partition in a tail, so that a download can pass a lost tail. */
import type { Chunks } from '@tidelog/core';
import { readMarker } from '@tidelog/log';
import type { BatchHeader } from '@tidelog/protocol';
import type { MarkerSummary, TailMarker } from '../../format/tail.ts';

/** Checkpoints have the summary of each last tail, so a range ends after the read that passes this limit. */
const maxMarkers = 4096;

export class TailMarkers {
  readonly #baseOffset: number;
  readonly #markers: TailMarker[] = [];
  /** The index of each producer's last marker. */
  readonly #last = new Map<number, number>();
  #nextOffset: number;

  constructor(baseOffset: number) {
    this.#baseOffset = baseOffset;
    this.#nextOffset = baseOffset;
  }

  get summary(): MarkerSummary {
    return { baseOffset: this.#baseOffset, markers: this.#markers };
  }

  get isFull(): boolean {
    return this.#markers.length >= maxMarkers;
  }

  add(header: BatchHeader, batch: Chunks): void {
    const { producerId, baseOffset: offset } = header;
    // A lost segment between two markers may have had one of the other type.
    if (offset > this.#nextOffset) this.#last.clear();
    this.#nextOffset = header.nextOffset;
    const type = readMarker(batch, 0, header)?.type;
    if (type === undefined) return;
    const isCommit = type === 'commit';
    const last = this.#last.get(producerId);
    const index = last !== undefined && this.#markers[last]?.isCommit === isCommit ? last : this.#markers.length;
    this.#markers[index] = { producerId, offset, isCommit };
    this.#last.set(producerId, index);
  }
}
