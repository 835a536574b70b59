/** Delays downloads to keep them within remote.log.manager.fetch.max.bytes.per.second. */
import { TokenBucket, type Clock, type Deadlines, type Millis } from '@tidelog/core';
import { Semaphore } from '@tidelog/log';

/** A waiting download checks this often whether the quota has been changed. */
const recheckMs: Millis = 1000;

export class FetchQuota {
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #bytesPerSecond: () => number;
  readonly #order = new Semaphore(1);
  readonly #tokens: TokenBucket;
  /** The quota at which `#tokens` was charged. */
  #rate = Infinity;

  constructor(clock: Clock, deadlines: Deadlines, bytesPerSecond: () => number) {
    this.#clock = clock;
    this.#tokens = new TokenBucket({ burstMs: 0, initialCreditMs: 0 }, clock.monotonic());
    this.#deadlines = deadlines;
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Resolves when the earlier downloads are within the quota, and charges this one. */
  take(bytes: number): Promise<void> {
    return this.#order.run(async () => {
      for (let delayMs = this.#delayMs(); delayMs >= 1; delayMs = this.#delayMs()) {
        await this.#deadlines.wait(Math.min(delayMs, recheckMs));
      }
      this.#tokens.take(bytes, this.#rate, this.#clock.monotonic());
    });
  }

  #delayMs(): Millis {
    const now = this.#clock.monotonic();
    const rate = this.#bytesPerSecond();
    if (rate > this.#rate) this.#tokens.reset(now);
    this.#rate = rate;
    return this.#tokens.throttleMs(now);
  }
}
