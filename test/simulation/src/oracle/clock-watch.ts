/**
 * Tracks how far the nodes' wall clocks have been from the correct time. The invariant checks use this error as their
 * tolerance for expiry times.
 */
import { must, type Millis } from '@tidelog/base';
import type { ClusterState } from '../cluster/cluster-state.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { epochMs } from '../world/sim-timers.ts';

/**
 * If the clock error exceeds this value, a run is too short to check expiry times. Only injected clock faults cause
 * such a large error.
 */
const maxToleranceMs: Millis = 10_000;

export class ClockWatch {
  readonly #cluster: ClusterState;
  /** The highest wall clock offset that each node has had. */
  readonly #highestOffsets = new Map<number, Millis>();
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
    for (const { id, wall, owner } of nodes) {
      this.#highestOffsets.set(id, Math.max(this.#highestOffsets.get(id) ?? -Infinity, wall.offsetMs));
      const errorMs = Math.max(now, owner?.busyUntil ?? 0) * wall.drift + wall.offsetMs - now;
      this.#maxErrorMs = Math.max(this.#maxErrorMs, Math.abs(errorMs));
    }
  }

  /** Returns a time that the node's wall clock has not passed so far, even if it has jumped back since. */
  highestWallOf({ id, wall, owner }: SimNode): Millis {
    this.poll();
    const monotonic = Math.max(this.#cluster.scheduler.now, owner?.busyUntil ?? 0) * wall.drift;
    return Math.ceil(epochMs + monotonic + must(this.#highestOffsets.get(id)));
  }

  /** Returns true if the time between `since` and `until` is certainly less than `durationMs` on the nodes' clocks. */
  isTooEarly({ since, until }: { readonly since: Millis; readonly until: Millis }, durationMs: Millis): boolean {
    if (until - since + this.toleranceMs < durationMs) return true;
    if (until - since < durationMs) this.#cluster.exempt('expiry by a wrong clock');
    return false;
  }
}
