/** Finds the node's limits that are nearly reached, and logs a warning when a limit enters that state. */
import {
  limitWarningRatio,
  registeredLimits,
  type Clock,
  type Logger,
  type Metrics,
  type Millis,
  type Steps,
} from '@tidelog/base';
import type { LimitReport } from '@tidelog/operations';

/** A measurement can visit every group or transactional ID, so frequent health requests share one. */
const reuseMs: Millis = 1000;

interface LimitMonitorDeps {
  readonly world: { readonly clock: Clock };
  readonly logger: Logger;
  readonly metrics: Metrics;
}

export class LimitMonitor {
  readonly #deps: LimitMonitorDeps;
  #nearlyReached: readonly LimitReport[] = [];
  #measuredAt: Millis = -Infinity;

  constructor(deps: LimitMonitorDeps) {
    this.#deps = deps;
  }

  /** Returns the limits whose usage has reached `limitWarningRatio`. */
  *observe(): Steps<readonly LimitReport[]> {
    const { world, logger, metrics } = this.#deps;
    if (world.clock.monotonic() - this.#measuredAt < reuseMs) return this.#nearlyReached;
    const nearlyReached: LimitReport[] = [];
    for (const limit of registeredLimits(metrics)) {
      yield;
      const { setting, unit } = limit;
      const used = limit.measure();
      const max = limit.max();
      // A limit of 0 disables a feature.
      if (max === 0 || used / max < limitWarningRatio) continue;
      nearlyReached.push({ setting, unit, used, max });
      if (this.#nearlyReached.some((known) => known.setting === setting)) continue;
      logger.warn(
        { kind: limit.kind, used, max },
        `a limit is nearly reached: ${used} of ${max} ${unit} are in use (${setting}). ` +
          'Raise the limit, or stop the client that uses it up',
      );
    }
    this.#nearlyReached = nearlyReached;
    this.#measuredAt = world.clock.monotonic();
    return nearlyReached;
  }
}
