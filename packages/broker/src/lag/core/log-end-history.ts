/**
 * Estimates when each offset was written, so that consumer lag can be reported as a duration. The estimate is based on
 * periodic samples of the log's end offset, and assumes that the log grew linearly between two samples. Older samples
 * are thinned out, so a few dozen samples cover weeks.
 *
 *    end ▲                 ┌───── the newest plateau: samples with the same end offset
 *        │           . · ´
 *        │    ┌─────´
 *        │ · ´
 *        └──────────────────────▶ time
 *
 * A record written before the first sample gets the time of that sample, so its estimated age is a lower bound.
 */
import type { Millis } from '@tidelog/core';

interface Plateau {
  readonly end: number;
  readonly since: Millis;
  until: Millis;
}

const maxPlateaus = 64;

export class LogEndHistory {
  /** Sorted in ascending order of both end offset and time. */
  #plateaus: Plateau[] = [];

  get end(): number {
    return this.#plateaus.at(-1)?.end ?? -1;
  }

  observe(end: number, now: Millis): void {
    // The end offset can decrease after a truncation, or if this sample comes from a replica that lags.
    while (this.end > end) this.#plateaus.pop();
    const last = this.#plateaus.at(-1);
    if (last?.end === end) {
      last.until = now;
      return;
    }
    this.#plateaus.push({ end, since: now, until: now });
    if (this.#plateaus.length <= maxPlateaus) return;
    this.#plateaus = this.#plateaus.filter((_, i) => i % 2 === 0 || i > maxPlateaus / 2);
  }

  /** Returns the estimated age of the record at `offset`, or 0 if the log has not reached that offset. */
  ageOf(offset: number, now: Millis): Millis {
    if (offset >= this.end) return 0;
    const next = this.#plateaus.findIndex(({ end }) => end > offset);
    const after = this.#plateaus[next];
    const before = this.#plateaus[next - 1];
    if (after === undefined) return 0;
    if (before === undefined) return now - after.since;
    const part = (offset + 1 - before.end) / (after.end - before.end);
    return now - (before.until + part * (after.since - before.until));
  }
}
