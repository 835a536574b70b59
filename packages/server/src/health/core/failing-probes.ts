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

interface Series extends FailedProbe {
  /** The kinds of failure since the broker's current process was unfenced. */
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
   * just stopped: its port closes, its container loses its name, or a proxy resets the connection. A kind is not new if
   * the same unfenced process has shown it before, because a bad link can alternate between kinds while the broker runs.
   */
  observe(probe: FailedProbe, now: Millis): Millis {
    const { brokerId, kind, leaderEpoch, brokerEpoch } = probe;
    const before = this.#previous.get(brokerId);
    const kinds = new Set(before?.brokerEpoch === brokerEpoch ? before?.kinds : []);
    const isUnchanged = before?.leaderEpoch === leaderEpoch && (before.kind === kind || kinds.has(kind));
    const since = isUnchanged ? before.since : now;
    if (brokerEpoch !== undefined) kinds.add(kind);
    this.#current.set(brokerId, { ...probe, kinds, since });
    return now - since;
  }
}
