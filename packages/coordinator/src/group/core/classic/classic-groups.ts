/** Creates, replays and deletes the classic groups of one `__consumer_offsets` partition. */
import { unpooledCopy } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { Requester } from '../../../runtime/core/step-context.ts';
import type { GroupHost } from '../group-host.ts';
import type { ClassicGroupValue } from '../group-records.ts';
import type { GroupContext } from '../group-timers.ts';
import { ClassicGroup, type ClassicMember } from './classic-group.ts';
import type { ClassicRebalance } from './classic-rebalance.ts';
import { subscribedTopicsOf } from './classic-records.ts';
import { joinError, syncError } from './classic-responses.ts';

const notAvailable = ErrorCode.COORDINATOR_NOT_AVAILABLE;

export class ClassicGroups {
  readonly #host: GroupHost;
  readonly #rebalance: ClassicRebalance;
  /** Groups whose creation was rolled back and whose pending requests still need a response. */
  #undone: ClassicGroup[] = [];

  constructor(host: GroupHost, rebalance: ClassicRebalance) {
    this.#host = host;
    this.#rebalance = rebalance;
  }

  create(groupId: string): ClassicGroup {
    const { timers, groups, timeline } = this.#host;
    const group: ClassicGroup = new ClassicGroup(groupId, {
      join: timers.timer((ctx: GroupContext) => this.#rebalance.onJoinTimeout(group, ctx)),
      sync: timers.timer((ctx: GroupContext) => this.#rebalance.onSyncTimeout(group, ctx)),
    });
    timeline.onRevert(() => void this.#undone.push(group));
    timeline.set(groups, groupId, group);
    return group;
  }

  /** Restores a group from its log record. Session timers start later, in `loaded()`. */
  replay(groupId: string, value: ClassicGroupValue | null): void {
    const { groups } = this.#host;
    const before = groups.get(groupId);
    if (before?.kind === 'classic') this.markDead(before);
    if (value === null) return;
    const group = this.create(groupId);
    group.protocolType = value.protocolType === '' ? null : value.protocolType;
    group.protocolName = value.protocol;
    group.generationId = value.generation;
    for (const member of value.members) group.add(this.#memberOf(group, value, member));
    group.leaderId = value.leader;
    group.state = value.members.length === 0 ? 'Empty' : 'Stable';
    group.previousState = 'Empty';
    group.stateTimestamp = value.currentStateTimestamp ?? -1;
    group.isPersisted = true;
    group.subscribedTopics = subscribedTopicsOf(group);
  }

  #memberOf(
    group: ClassicGroup,
    persisted: ClassicGroupValue,
    value: ClassicGroupValue['members'][number],
  ): ClassicMember {
    const { memberId, groupInstanceId = null, clientId, clientHost, sessionTimeout, subscription, assignment } = value;
    const rebalanceTimeout = value.rebalanceTimeout ?? -1;
    return {
      memberId,
      groupInstanceId,
      clientId,
      clientHost,
      rebalanceTimeoutMs: rebalanceTimeout < 0 ? sessionTimeout : rebalanceTimeout,
      sessionTimeoutMs: sessionTimeout,
      // Copy the bytes so that the member does not keep the whole record batch in memory.
      protocols: [{ name: persisted.protocol ?? '', metadata: unpooledCopy(subscription) }],
      assignment: unpooledCopy(assignment),
      awaitingJoin: undefined,
      awaitingSync: undefined,
      isNew: false,
      session: this.#host.timers.timer((ctx) => this.#rebalance.expire(group, memberId, ctx)),
    };
  }

  /** Starts the members' session timers once the coordinator has finished loading the group's partition. */
  loaded(group: ClassicGroup, ctx: GroupContext): void {
    for (const member of group.members.values()) this.#rebalance.armSession(group, member, ctx);
  }

  /**
   * Marks a group as Dead and removes it from the coordinator's state. The caller writes the tombstone, if one is
   * needed. The group's timers are not canceled, so that a rollback can restore the group unchanged. They have no
   * effect while the group is Dead.
   */
  markDead(group: ClassicGroup): void {
    const { groups, timeline } = this.#host;
    timeline.assign(group, 'state', 'Dead');
    timeline.delete(groups, group.groupId);
  }

  /** After a rollback, fails the pending requests of groups whose creation was undone, so that the clients retry. */
  reverted(ctx: GroupContext): void {
    const undone = this.#undone;
    this.#undone = [];
    for (const group of undone) {
      for (const { memberId, awaitingJoin, awaitingSync } of group.members.values()) {
        if (awaitingJoin !== undefined) ctx.replyNow(awaitingJoin, joinError(notAvailable, memberId));
        if (awaitingSync !== undefined) ctx.replyNow(awaitingSync, syncError(notAvailable));
      }
      group.state = 'Dead';
    }
  }

  /** Yields the group's pending JoinGroup and SyncGroup requests. */
  *waiting(group: ClassicGroup): Generator<Requester> {
    for (const { awaitingJoin, awaitingSync } of group.members.values()) {
      if (awaitingJoin !== undefined) yield awaitingJoin;
      if (awaitingSync !== undefined) yield awaitingSync;
    }
  }
}
