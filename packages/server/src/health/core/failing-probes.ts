/** Measures for how long a broker may have been dead, from the probes of it that have failed in a row. */
import type { Millis } from '@tidelog/base';
import type { ProbeResult } from '@tidelog/operations';

export interface FailedProbe {
  readonly brokerId: number;
  readonly kind: ProbeResult['kind'] | undefined;
  /** The epoch of the active controller. A new controller restarts all sessions. */
  readonly leaderEpoch: number;
  /** The epoch of the broker's registration, or undefined if the broker is fenced. */
  readonly brokerEpoch: number | undefined;
}

interface Series extends Pick<FailedProbe, 'leaderEpoch' | 'brokerEpoch'> {
  /** The kinds of failure that were seen with these epochs. */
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
   * just stopped: its port closes, its container loses its name, or a proxy resets the connection. Each kind counts
   * once per session of the broker, because a bad link can alternate between kinds while the broker runs.
   */
  observe({ brokerId, kind, leaderEpoch, brokerEpoch }: FailedProbe, now: Millis): Millis {
    const last = this.#previous.get(brokerId);
    const before = last?.leaderEpoch === leaderEpoch && last.brokerEpoch === brokerEpoch ? last : undefined;
    const since = before?.kinds.has(kind) === true ? before.since : now;
    this.#current.set(brokerId, { leaderEpoch, brokerEpoch, kinds: new Set(before?.kinds).add(kind), since });
    return now - since;
  }
}
