/** Delays downloads to keep them within remote.log.manager.fetch.max.bytes.per.second. */
import type { Clock, Deadlines, Millis } from '@tidelog/core';
import { Semaphore } from '@tidelog/log';

/** A waiting download checks this often whether the quota has been changed. */
const recheckMs: Millis = 1000;

export class FetchQuota {
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #bytesPerSecond: () => number;
  readonly #order = new Semaphore(1);
  /**
   * The size and start time of the previous download. The next download starts when enough time has passed for that
   * size at the configured rate.
   */
  #previous = { bytes: 0, at: 0 };

  constructor(clock: Clock, deadlines: Deadlines, bytesPerSecond: () => number) {
    this.#clock = clock;
    this.#deadlines = deadlines;
    this.#bytesPerSecond = bytesPerSecond;
  }

  take(bytes: number): Promise<void> {
    return this.#order.run(async () => {
      for (let delayMs = this.#delayMs(); delayMs >= 1; delayMs = this.#delayMs()) {
        await new Promise<void>((resolve) => this.#deadlines.after(Math.min(delayMs, recheckMs), resolve));
      }
      this.#previous = { bytes, at: this.#clock.monotonic() };
    });
  }

  #delayMs(): Millis {
    const { bytes, at } = this.#previous;
    return at + (bytes * 1000) / this.#bytesPerSecond() - this.#clock.monotonic();
  }
}
