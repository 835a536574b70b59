/**
 * When the active controller acts of its own accord: fences silent brokers, moves leaderships back to the preferred
 * replicas, looks again at partitions without a leader, replaces replicas of brokers that are gone, and
 * forgets delegation tokens that have expired.
 *
 * A tick that comes late means that this process stood still (a pause, a long collection). The brokers' heartbeats of
 * that time wait unread in its sockets, so their sessions are not over yet.
 */
import type { Core, Millis } from '@tidelog/core';
import type { BrokerSessions } from './broker-sessions.ts';
import type { ControllerConfig } from './controller-config.ts';

export type PeriodicInput =
  | { readonly kind: 'activated' }
  | { readonly kind: 'deactivated' }
  /** A session may have begun with a decision, or may end earlier than it would have. */
  | { readonly kind: 'sessionsChanged' }
  /** The last round of balancing moved as much as it may at once: there is more to do. */
  | { readonly kind: 'balanceUnfinished' }
  | { readonly kind: 'ticked' };

export type PeriodicWork =
  | 'fenceStaleBrokers'
  | 'balancePreferredLeaders'
  | 'electMissingLeaders'
  | 'replaceLostReplicas'
  | 'removeExpiredTokens';

/** Between two parts of work that is too long for one turn. */
export const partPauseMs: Millis = 2;
const lateMs = 500;
/** How often it is looked who is away, and how far the replicas are that are made anew. */
const absenceCheckMs: Millis = 1000;

export class PeriodicCore implements Core<PeriodicInput, PeriodicWork> {
  readonly #config: ControllerConfig;
  readonly #sessions: BrokerSessions;
  #active = false;
  #balanceAt: Millis = Infinity;
  #missingLeadersAt: Millis = Infinity;
  #absencesAt: Millis = Infinity;
  #tokensAt: Millis = Infinity;

  constructor(config: ControllerConfig, sessions: BrokerSessions) {
    this.#config = config;
    this.#sessions = sessions;
  }

  step(input: PeriodicInput, now: Millis, out: PeriodicWork[]): void {
    switch (input.kind) {
      case 'activated':
        this.#active = true;
        this.#balanceAt = this.#nextBalance(now);
        // A former controller may have died half-way.
        this.#missingLeadersAt = now;
        this.#absencesAt = this.#nextAbsenceCheck(now);
        this.#tokensAt = now + this.#config.tokenExpiryCheckIntervalMs;
        return;
      case 'deactivated':
        this.#active = false;
        return;
      case 'balanceUnfinished':
        this.#balanceAt = now + partPauseMs;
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
      this.#sessions.nextExpiry(),
      this.#balanceAt,
      this.#missingLeadersAt,
      this.#absencesAt,
      this.#tokensAt,
    );
  }

  #tick(now: Millis, out: PeriodicWork[]): void {
    if (now - this.nextDeadline() > lateMs) this.#sessions.postpone(now);
    if (this.#sessions.nextExpiry() <= now) out.push('fenceStaleBrokers');
    if (this.#balanceAt <= now) {
      this.#balanceAt = this.#nextBalance(now);
      out.push('balancePreferredLeaders');
    }
    if (this.#missingLeadersAt <= now) {
      this.#missingLeadersAt = now + this.#config.uncleanLeaderElectionIntervalMs;
      out.push('electMissingLeaders');
    }
    if (this.#absencesAt <= now) {
      this.#absencesAt = this.#nextAbsenceCheck(now);
      out.push('replaceLostReplicas');
    }
    if (this.#tokensAt <= now) {
      this.#tokensAt = now + this.#config.tokenExpiryCheckIntervalMs;
      out.push('removeExpiredTokens');
    }
  }

  #nextBalance(now: Millis): Millis {
    const { autoLeaderRebalanceEnable, leaderImbalanceCheckIntervalMs } = this.#config;
    return autoLeaderRebalanceEnable ? now + leaderImbalanceCheckIntervalMs : Infinity;
  }

  #nextAbsenceCheck(now: Millis): Millis {
    return this.#config.replaceLostReplicasAfterMs < Infinity ? now + absenceCheckMs : Infinity;
  }
}
