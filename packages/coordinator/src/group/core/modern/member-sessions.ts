/**
 * The session timers of the members of consumer groups and share groups. Invariant: outside a step, every member has a
 * running timer, so a member that stops sending heartbeats is always removed.
 */
import type { Millis } from '@tidelog/base';
import { memberEvent } from '../group-events.ts';
import type { GroupHost, ModernGroups } from '../group-host.ts';
import type { GroupContext } from '../group-timers.ts';

export interface SessionRules<G> {
  /** Returns a session timeout that the member chose itself. Defaults to the group's setting. */
  ownTimeoutOf?(group: G, memberId: string): Millis | undefined;
  /** Removes a member whose session has expired. */
  onExpired(group: G, memberId: string, ctx: GroupContext): void;
}

export class MemberSessions<G extends ModernGroups> {
  readonly #host: GroupHost;
  readonly #rules: SessionRules<G>;

  constructor(host: GroupHost, rules: SessionRules<G>) {
    this.#host = host;
    this.#rules = rules;
  }

  /** Starts or extends a member's session. */
  renew(group: G, memberId: string, ctx: GroupContext): void {
    const { timers } = this.#host;
    const session = group.sessions.get(memberId) ?? timers.timer((late) => this.#expire(group, memberId, late));
    group.sessions.set(memberId, session);
    const timeoutMs = this.#rules.ownTimeoutOf?.(group, memberId) ?? this.#host.timingsOf(group).sessionTimeoutMs;
    timers.arm(session, ctx.now + timeoutMs);
  }

  end(group: G, memberId: string): void {
    const session = group.sessions.get(memberId);
    if (session !== undefined) this.#host.timers.cancel(session);
    group.sessions.delete(memberId);
  }

  /** Matches the sessions to the members after a load, a rollback or an upgrade. Running sessions are not extended. */
  restore(group: G, ctx: GroupContext): void {
    for (const memberId of group.sessions.keys()) if (!group.members.has(memberId)) this.end(group, memberId);
    for (const memberId of group.members.keys()) if (!group.sessions.has(memberId)) this.renew(group, memberId, ctx);
  }

  #expire(group: G, memberId: string, ctx: GroupContext): void {
    group.sessions.delete(memberId);
    // A session can outlive its member if the whole group was rolled back or downgraded.
    const member = group.members.get(memberId);
    if (member === undefined) return;
    ctx.report(memberEvent(group, member, 'sessionExpired'));
    this.#rules.onExpired(group, memberId, ctx);
  }
}
