/**
 * A limit on one kind of state that clients can create, such as committed offsets. It rejects only growth, so clients
 * keep using the state that they already have.
 *
 * Owners do not report removals. The limit adds each admitted amount to its last measurement, and measures again when
 * that sum reaches the limit or the measurement is old. Expiration, rollbacks and leader changes therefore need no
 * bookkeeping.
 */
import { registerLimit, type Limit } from './limit-registry.ts';
import type { Logger } from '../world/logger.ts';
import type { Metrics } from '../world/metrics.ts';
import { RateLimitedLog } from '../logging/rate-limited-log.ts';
import type { Millis, World } from '../world/world.ts';

/** The minimum time between measurements, so that rejected requests cannot keep the event loop busy. */
const minAgeMs: Millis = 1000;
/** The maximum age of a measurement. State also grows without admission, for example through replication. */
const maxAgeMs: Millis = 10_000;

export interface StateLimitOptions extends Pick<Limit, 'max' | 'measure'> {
  readonly onRejected?: () => void;
  /** Called when `admit` has reserved some growth. */
  readonly onGrowth?: (() => void) | undefined;
}

export class StateLimit {
  readonly #options: StateLimitOptions;
  #used = 0;
  #measuredAt: Millis = -Infinity;

  constructor(options: StateLimitOptions) {
    this.#options = options;
  }

  get max(): number {
    return this.#options.max();
  }

  /** Returns true and reserves `growth` if it fits into `share` of the limit. `now` is a monotonic time. */
  admit(growth: number, now: Millis, share = 1): boolean {
    if (growth <= 0) return true;
    const { measure, onRejected, onGrowth } = this.#options;
    const max = share * this.#options.max();
    if (now - this.#measuredAt >= (this.#used + growth > max ? minAgeMs : maxAgeMs)) {
      this.#used = measure();
      this.#measuredAt = now;
    }
    const fits = this.#used + growth <= max;
    if (!fits) {
      onRejected?.();
      return false;
    }
    this.#used += growth;
    onGrowth?.();
    return true;
  }

  /** Returns true if over 90% of the limit is in use, so that the caller can free state before any is rejected. */
  isNearlyFull(now: Millis): boolean {
    const max = this.#options.max();
    if (max === Infinity) return false;
    if (now - this.#measuredAt >= minAgeMs) {
      this.#used = this.#options.measure();
      this.#measuredAt = now;
    }
    return this.#used > 0.9 * max;
  }
}

export const noStateLimit = new StateLimit({ max: () => Infinity, measure: () => 0 });

export interface MonitoredLimitOptions extends Limit, Pick<StateLimitOptions, 'onGrowth'> {
  /** The action that the log line reports when the limit is reached. Defaults to `rejected a request`. */
  readonly action?: string;
}

/** Registers a limit, and returns a `StateLimit` for it that counts and logs its rejections. */
export function monitoredLimit(
  { world, logger, metrics }: { world: Pick<World, 'clock'>; logger: Logger; metrics: Metrics },
  { action = 'rejected a request', onGrowth, ...limit }: MonitoredLimitOptions,
): StateLimit {
  const { kind, unit, setting, max, measure } = limit;
  registerLimit(metrics, limit);
  const help = `Rejections caused by ${setting}.`;
  const rejected = metrics.counter({ name: `tidelog_state_${kind}_rejected_total`, help });
  const log = new RateLimitedLog(world, logger);
  const onRejected = (): void => {
    rejected.add();
    const message =
      `${action} because ${kind.replaceAll('_', ' ')} would exceed ${max()} ${unit} (${setting}). ` +
      'Stop the client that creates them, or raise the limit';
    log.write('warn', kind, { kind }, message);
  };
  return new StateLimit({ max, measure, onRejected, onGrowth });
}

/** Estimates the heap size of a string. */
export function textBytes(text: string | null): number {
  return text === null ? 0 : 24 + 2 * text.length;
}
