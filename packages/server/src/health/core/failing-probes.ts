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
  readonly kinds: ReadonlySet<FailedProbe['kind']>;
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
   * just stopped: its port closes, its container loses its name, or a proxy resets the connection. A kind that returns
   * does not count, because a bad link can alternate between kinds while the broker runs.
   */
  observe({ brokerId, kind, leaderEpoch }: FailedProbe, now: Millis): Millis {
    const before = this.#previous.get(brokerId);
    const isUnchanged = before?.leaderEpoch === leaderEpoch && before.kinds.has(kind);
    const series = isUnchanged ? before : { leaderEpoch, kinds: new Set(before?.kinds).add(kind), since: now };
    this.#current.set(brokerId, series);
    return now - series.since;
  }
}
