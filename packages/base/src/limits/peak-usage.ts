/** Reports a limit on single requests, such as their size, by the recent request that came closest to it. */
import { limitWarningRatio, registerLimit, type Limit } from './limit-registry.ts';
import type { Metrics } from '../world/metrics.ts';
import type { Clock, Millis } from '../world/world.ts';

/** Longer than the five minutes for which the alert waits, so that one request raises it. */
const windowMs: Millis = 600_000;

export class PeakUsage {
  #used = 0;
  #max: () => number;
  #expiresAt: Millis = -Infinity;

  /** Registers the limit. */
  constructor({ world, metrics }: { world: { clock: Clock }; metrics: Metrics }, limit: Omit<Limit, 'measure'>) {
    this.#max = limit.max;
    const measure = (): number => (world.clock.monotonic() < this.#expiresAt ? this.#used : 0);
    registerLimit(metrics, { ...limit, max: () => this.#max(), measure });
  }

  /** `now` is a monotonic time. Pass `max` with every call if the limit differs between requests. */
  record(used: number, now: Millis, max = this.#max): void {
    // Any request at the warning level replaces the peak, so that the warning lasts while such requests arrive.
    if (now < this.#expiresAt && used / max() < Math.min(limitWarningRatio, this.#used / this.#max())) return;
    this.#used = used;
    this.#max = max;
    this.#expiresAt = now + windowMs;
  }
}
