/** Remembers which metadata offset a node had applied some time ago. */
import type { Millis } from '@tidelog/base';

/** Offsets that are applied within this time share a sample. */
const sampleMs: Millis = 500;
const maxSamples = 256;

export class SettledOffset {
  /** Each sample has the last offset that was applied before its `until`. */
  readonly #samples: { offset: number; readonly until: Millis }[] = [];

  onApplied(offset: number, now: Millis): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && now < last.until) last.offset = offset;
    else this.#samples.push({ offset, until: now + sampleMs });
    if (this.#samples.length > maxSamples) this.#samples.shift();
  }

  /** Returns an offset that was applied before `time`, or -1 if none is known. */
  before(time: Millis): number {
    return this.#samples.findLast(({ until }) => until <= time)?.offset ?? -1;
  }
}
