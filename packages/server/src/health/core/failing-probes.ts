/** Measures for how long a broker may have been dead, from the probes of it that have failed in a row. */
import type { Millis } from '@tidelog/base';
import type { ProbeResult } from '@tidelog/operations';

export interface FailedProbe {
  readonly brokerId: number;
  readonly kind: ProbeResult['kind'] | undefined;
  /** The epoch of the active controller. A new controller restarts all sessions. */
  readonly leaderEpoch: number;
}

interface Series {
  readonly leaderEpoch: number;
  /** When each recent kind of failure was last seen. */
  readonly seenAt: ReadonlyMap<FailedProbe['kind'], Millis>;
  readonly since: Millis;
}

export class FailingProbes {
  #previous = new Map<number, Series>();
  #current = new Map<number, Series>();

  /** Starts a round. A broker without a failure in the last round is forgotten. */
  nextRound(): void {
    this.#previous = this.#current;
    this.#current = new Map();
  }

  /**
   * Records a failure and returns the time since the latest new kind of failure, which can mean that the broker has
   * just stopped: its port closes, its container loses its name, or a proxy resets the connection. A kind is remembered
   * for `sessionMs` and one more round, because a bad link can alternate between kinds while the broker runs.
   */
  observe({ brokerId, kind, leaderEpoch }: FailedProbe, now: Millis, sessionMs: Millis): Millis {
    const before = this.#previous.get(brokerId);
    const isUnchanged = before?.leaderEpoch === leaderEpoch && before.seenAt.has(kind);
    const since = isUnchanged ? before.since : now;
    const recent = [...(before?.seenAt ?? [])].filter(([, at]) => now - at < sessionMs);
    this.#current.set(brokerId, { leaderEpoch, seenAt: new Map(recent).set(kind, now), since });
    return now - since;
  }
}
