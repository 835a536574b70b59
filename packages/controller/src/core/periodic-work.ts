/**
 * Schedules the active controller's periodic tasks: fencing timed-out brokers, preferred leader balancing, elections
 * for offline partitions, self-healing, replacing lost replicas and removing expired delegation tokens.
 *
 * If the timer fires late, this process has stalled, for example in a long GC pause. Broker sessions are then extended,
 * because their heartbeats may still be waiting unread in the socket buffers.
 */
import type { Settings } from '@tidelog/config';
import type { Core, Millis } from '@tidelog/base';
import type { BrokerSessions } from './broker-sessions.ts';

export type PeriodicInput =
  | { readonly kind: 'activated' }
  | { readonly kind: 'deactivated' }
  /** A broker session was created or shortened, so the next deadline may have changed. */
  | { readonly kind: 'sessionsChanged' }
  /** A heartbeat delivered a broker's progress report. */
  | { readonly kind: 'progressReported' }
  /** The last round of `work` stopped at its limit and must be continued. */
  | { readonly kind: 'unfinished'; readonly work: PeriodicWork }
  | { readonly kind: 'ticked' };

export type PeriodicWork =
  | 'fenceStaleBrokers'
  | 'balancePreferredLeaders'
  | 'electMissingLeaders'
  | 'healBrokers'
  | 'replaceLostReplicas'
  | 'removeExpiredTokens';

/** The pause between two batches of a task that is too long for one event loop iteration. */
export const partPauseMs: Millis = 2;
const lateMs = 500;
/** How often to check for offline brokers and for the progress of replica replacements. */
const offlineCheckIntervalMs: Millis = 1000;

export class PeriodicCore implements Core<PeriodicInput, PeriodicWork> {
  readonly #settings: Settings;
  readonly #sessions: BrokerSessions;
  #active = false;
  /** A session stays expired while fencing waits for a stepped write. That must not look like a late timer. */
  #fenceNotBefore: Millis = -Infinity;
  #balanceAt: Millis = Infinity;
  #missingLeadersAt: Millis = Infinity;
  #healAt: Millis = Infinity;
  #offlineCheckAt: Millis = Infinity;
  #tokensAt: Millis = Infinity;

  constructor(settings: Settings, sessions: BrokerSessions) {
    this.#settings = settings;
    this.#sessions = sessions;
  }

  step(input: PeriodicInput, now: Millis, out: PeriodicWork[]): void {
    switch (input.kind) {
      case 'activated':
        this.#active = true;
        this.#balanceAt = this.#nextBalance(now);
        // Check immediately, because the previous controller may have failed in the middle of a series of elections.
        this.#missingLeadersAt = now;
        this.#offlineCheckAt = this.#nextOfflineCheck(now);
        this.#tokensAt = now + this.#settings.current['delegation.token.expiry.check.interval.ms'];
        return;
      case 'deactivated':
        this.#active = false;
        return;
      case 'progressReported':
        this.#healAt = now;
        return;
      case 'unfinished':
        if (input.work === 'healBrokers') this.#healAt = now + partPauseMs;
        else this.#balanceAt = now + partPauseMs;
        return;
      case 'sessionsChanged':
        return;
      case 'ticked':
        this.#tick(now, out);
    }
  }

  nextDeadline(): Millis {
    if (!this.#active) return Infinity;
    return Math.min(
      Math.max(this.#sessions.nextExpiry(), this.#fenceNotBefore),
      this.#balanceAt,
      this.#missingLeadersAt,
      this.#healAt,
      this.#offlineCheckAt,
      this.#tokensAt,
    );
  }

  #tick(now: Millis, out: PeriodicWork[]): void {
    if (now - this.nextDeadline() > lateMs) this.#sessions.postpone(now);
    if (this.#sessions.nextExpiry() <= now) {
      this.#fenceNotBefore = now + partPauseMs;
      out.push('fenceStaleBrokers');
    }
    if (this.#balanceAt <= now) {
      this.#balanceAt = this.#nextBalance(now);
      out.push('balancePreferredLeaders');
    }
    if (this.#missingLeadersAt <= now) {
      this.#missingLeadersAt = now + this.#settings.current['unclean.leader.election.interval.ms'];
      out.push('electMissingLeaders');
    }
    if (this.#healAt <= now) {
      this.#healAt = Infinity;
      out.push('healBrokers');
    }
    if (this.#offlineCheckAt <= now) {
      this.#offlineCheckAt = this.#nextOfflineCheck(now);
      out.push('replaceLostReplicas');
    }
    if (this.#tokensAt <= now) {
      this.#tokensAt = now + this.#settings.current['delegation.token.expiry.check.interval.ms'];
      out.push('removeExpiredTokens');
    }
  }

  #nextBalance(now: Millis): Millis {
    const { current } = this.#settings;
    if (!current['auto.leader.rebalance.enable']) return Infinity;
    return now + current['leader.imbalance.check.interval.seconds'] * 1000;
  }

  #nextOfflineCheck(now: Millis): Millis {
    return this.#settings.current['replace.lost.replicas.after.ms'] < 0 ? Infinity : now + offlineCheckIntervalMs;
  }
}
