/**
 * Tracks how far the nodes' wall clocks have been from the correct time. The invariant checks use this error as their
 * tolerance for expiry times.
 */
import type { Millis } from '@tidelog/core';
import type { ClusterState } from '../cluster/cluster-state.ts';

/**
 * If the clock error exceeds this value, a run is too short to check expiry times. Only injected clock faults cause
 * such a large error.
 */
const maxToleranceMs: Millis = 10_000;

export class ClockWatch {
  readonly #cluster: ClusterState;
  #maxErrorMs: Millis = 0;

  constructor(cluster: ClusterState) {
    this.#cluster = cluster;
  }

  /** The largest possible error of an interval that starts on one node's clock and ends on another's. */
  get toleranceMs(): Millis {
    this.poll();
    return 2 * this.#maxErrorMs;
  }

  get hasJumped(): boolean {
    return this.toleranceMs > maxToleranceMs;
  }

  poll(): void {
    const { nodes, scheduler } = this.#cluster;
    const { now } = scheduler;
    for (const { wall, owner } of nodes) {
      const errorMs = Math.max(now, owner?.busyUntil ?? 0) * wall.drift + wall.offsetMs - now;
      this.#maxErrorMs = Math.max(this.#maxErrorMs, Math.abs(errorMs));
    }
  }

  /** Returns true if the time between `since` and `until` is certainly less than `durationMs` on the nodes' clocks. */
  isTooEarly({ since, until }: { readonly since: Millis; readonly until: Millis }, durationMs: Millis): boolean {
    if (until - since + this.toleranceMs < durationMs) return true;
    if (until - since < durationMs) this.#cluster.exempt('expiry by a wrong clock');
    return false;
  }
}
