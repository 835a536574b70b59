/**
 * A limit on one kind of state that clients can create, such as committed offsets. It rejects only growth, so clients
 * keep using the state that they already have.
 *
 * Owners do not report removals. The limit adds each admitted amount to its last measurement, and measures again when
 * that sum reaches the limit or the measurement is old. Expiration, rollbacks and leader changes therefore need no
 * bookkeeping.
 */
import type { Logger } from './logger.ts';
import type { Metrics } from './metrics.ts';
import { RateLimitedLog } from './rate-limited-log.ts';
import type { Millis, World } from './world.ts';

/** The minimum time between measurements, so that rejected requests cannot keep the event loop busy. */
const minAgeMs: Millis = 1000;
/** The maximum age of a measurement. State also grows without admission, for example through replication. */
const maxAgeMs: Millis = 10_000;

export interface StateLimitOptions {
  readonly max: number;
  /** Returns the current usage, in the unit of `max`. */
  readonly measure: () => number;
  readonly onRejected?: () => void;
}

export class StateLimit {
  readonly #options: StateLimitOptions;
  #used = 0;
  #measuredAt: Millis = -Infinity;

  constructor(options: StateLimitOptions) {
    this.#options = options;
  }

  /** Returns true and reserves `growth` if it fits. `now` is a monotonic time. */
  admit(growth: number, now: Millis): boolean {
    if (growth <= 0) return true;
    const { max, measure, onRejected } = this.#options;
    if (now - this.#measuredAt >= (this.#used + growth > max ? minAgeMs : maxAgeMs)) {
      this.#used = measure();
      this.#measuredAt = now;
    }
    const fits = this.#used + growth <= max;
    if (fits) this.#used += growth;
    else onRejected?.();
    return fits;
  }

  /** Returns true if over 90% of the limit is in use, so that the caller can free state before any is rejected. */
  isNearlyFull(now: Millis): boolean {
    const { max, measure } = this.#options;
    if (max === Infinity) return false;
    if (now - this.#measuredAt >= minAgeMs) {
      this.#used = measure();
      this.#measuredAt = now;
    }
    return this.#used > 0.9 * max;
  }
}

export const noStateLimit = new StateLimit({ max: Infinity, measure: () => 0 });

export interface MonitoredLimitOptions extends Omit<StateLimitOptions, 'onRejected'> {
  /** The value of the `kind` log field, and the middle of the metric names, for example `offsets`. */
  readonly kind: string;
  readonly unit: 'bytes' | 'entries';
  /** The configuration key of `max`. */
  readonly setting: string;
  /** The action that the log line reports when the limit is reached. Defaults to `rejected a request`. */
  readonly action?: string;
}

/** Returns a limit that exports its usage, maximum and rejections as `tidelog_state_*` metrics and logs rejections. */
export function monitoredLimit(
  { world, logger, metrics }: { world: Pick<World, 'clock'>; logger: Logger; metrics: Metrics },
  { kind, unit, setting, max, measure, action = 'rejected a request' }: MonitoredLimitOptions,
): StateLimit {
  const prefix = `tidelog_state_${kind}`;
  const what = kind.replaceAll('_', ' ');
  metrics.gaugeOf({ name: `${prefix}_used_${unit}`, help: `Current usage by ${what}, in ${unit}.` }, measure);
  metrics.gaugeOf({ name: `${prefix}_max_${unit}`, help: `The value of ${setting}.` }, () => max);
  const rejected = metrics.counter({ name: `${prefix}_rejected_total`, help: `Rejections caused by ${setting}.` });
  const log = new RateLimitedLog(world, logger);
  const message =
    `${action} because ${what} would exceed ${max} ${unit} (${setting}). ` +
    'Stop the client that creates them, or raise the limit';
  const onRejected = (): void => {
    rejected.add();
    log.write('warn', kind, { kind }, message);
  };
  return new StateLimit({ max, measure, onRejected });
}

/** Estimates the heap size of a string. */
export function textBytes(text: string | null): number {
  return text === null ? 0 : 24 + 2 * text.length;
}
