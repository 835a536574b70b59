/**
 * Advances the epochs of a consumer group (KIP-848). It bumps the group epoch when subscriptions or topic metadata
 * change, computes the target assignment for that epoch, and reconciles members toward it. Every change is written as a
 * record.
 */
import { assert } from '@tidelog/base';
import { memberEvent, rebalanceEvent } from '../group-events.ts';
import type { GroupHost } from '../group-host.ts';
import type { TopicFilter } from '../group-inputs.ts';
import { enabledAssignors } from '../group-settings.ts';
import type { GroupContext } from '../group-timers.ts';
import { ModernEpochs } from '../modern/modern-epochs.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { sameSubscription, subscriptionOf, type ConsumerMember } from './consumer-member.ts';
import { reconcile, type ReconcileInput } from './reconciliation.ts';
import { assignorInput } from './subscribed-topics.ts';
import { assign } from './target-assignor.ts';

export class ConsumerEpochs {
  readonly #host: GroupHost;
  readonly #modern: ModernEpochs<ConsumerGroup>;

  constructor(host: GroupHost) {
    this.#host = host;
    this.#modern = new ModernEpochs(host, {
      assign: (group) => assign(this.assignorOf(group), assignorInput(group, host.image())),
      epochRecord: (groupId, value) => ({ type: 'groupEpoch', groupId, value }),
      targetEpochRecord: (groupId, value) => ({ type: 'targetEpoch', groupId, value }),
      targetRecord: (groupId, memberId, value) => ({ type: 'targetMember', groupId, memberId, value }),
      memberTombstones: (groupId, memberId) =>
        (['current', 'targetMember', 'member'] as const).map((type) => ({ type, groupId, memberId, value: null })),
    });
  }

  /**
   * Writes the member's metadata if it changed. Returns true if the group needs a new assignment: the member is new,
   * its subscription changed, or its choice of assignor changed the group's assignor.
   */
  updateMember(group: ConsumerGroup, member: ConsumerMember, ctx: GroupContext): boolean {
    const { groupId } = group;
    const before = group.members.get(member.memberId);
    if (before !== undefined && sameSubscription(before, member)) return false;
    const value = subscriptionOf(member);
    const changesVote = before !== undefined && before.serverAssignor !== member.serverAssignor;
    const assignor = changesVote ? this.assignorOf(group) : undefined;
    this.#host.write({ type: 'member', groupId, memberId: member.memberId, value }, ctx);
    const wasSubscribed = before ?? { subscribedTopicNames: [], subscribedTopicRegex: null };
    const needsAssignment =
      before === undefined ||
      (changesVote && assignor !== this.assignorOf(group)) ||
      wasSubscribed.subscribedTopicRegex !== member.subscribedTopicRegex ||
      !sameSubscription(before, { ...before, subscribedTopicNames: member.subscribedTopicNames });
    if (needsAssignment) ctx.report(memberEvent(group, member, before === undefined ? 'joined' : 'resubscribed'));
    return needsAssignment;
  }

  /**
   * Resolves a subscription regex if it is unresolved or its resolution is stale. Returns true if the matching topics
   * changed. As in Kafka, the result includes only topics that the heartbeating member is authorized to describe.
   * Returns undefined if matching is incomplete. The previous result then stays in effect until a later heartbeat.
   */
  resolveRegex(
    group: ConsumerGroup,
    { regex, canDescribe }: { regex: string; canDescribe: TopicFilter },
    ctx: GroupContext,
  ): boolean | undefined {
    const { patterns, settings } = this.#host;
    const image = this.#host.image();
    const before = group.regexes.get(regex);
    const isFresh =
      before !== undefined &&
      ctx.wall - before.timestamp < settings.current['group.consumer.regex.refresh.interval.ms'];
    if (isFresh && (!group.metadataIsStale || before.version >= image.offset)) return false;
    const topics = patterns.match(regex, image.topics.byName, ctx)?.filter(canDescribe);
    if (topics === undefined) return undefined;
    const same = before?.topics.length === topics.length && topics.every((topic, i) => topic === before.topics[i]);
    if (same && isFresh) return false;
    const value = { topics, version: image.offset, timestamp: ctx.wall };
    this.#host.write({ type: 'regex', groupId: group.groupId, regex, value }, ctx);
    if (!same && before !== undefined) ctx.report(rebalanceEvent(group, 'other topics match its pattern'));
    return !same;
  }

  /** Deletes the resolved regexes that no member subscribes to. */
  dropRegexes(group: ConsumerGroup, ctx: GroupContext): void {
    if (group.regexes.size === 0) return;
    const used = new Set(Array.from(group.members.values(), (member) => member.subscribedTopicRegex));
    for (const regex of Array.from(group.regexes.keys())) {
      if (!used.has(regex)) this.#host.write({ type: 'regex', groupId: group.groupId, regex, value: null }, ctx);
    }
  }

  /**
   * Bumps the group epoch if `forceBump` is set or the subscribed topics' metadata changed. Regex subscriptions are
   * refreshed only if `canDescribe` is given. That filter checks one member's permissions, so it is available only
   * while handling that member's heartbeat.
   */
  advanceGroup(group: ConsumerGroup, forceBump: boolean, ctx: GroupContext, canDescribe?: TopicFilter): void {
    if (!forceBump && !group.metadataIsStale) return;
    let topicsChanged = false;
    let isResolved = canDescribe !== undefined || group.regexes.size === 0;
    if (group.metadataIsStale && canDescribe !== undefined) {
      for (const regex of Array.from(group.regexes.keys())) {
        const changed = this.resolveRegex(group, { regex, canDescribe }, ctx);
        if (changed === undefined) isResolved = false;
        else topicsChanged ||= changed;
      }
    }
    if (isResolved) group.markMetadataChecked();
    this.#modern.advanceGroup(group, { force: forceBump || topicsChanged }, ctx);
  }

  /** Computes the target assignment for the group epoch, at most once per `group.consumer.assignment.interval.ms`. */
  advanceTarget(group: ConsumerGroup, ctx: GroupContext): void {
    this.#modern.advanceTarget(group, { isUrgent: group.targets.size === 0 }, ctx);
  }

  /** Returns the assignor that most members request, or the first one in `group.consumer.assignors` if none does. */
  assignorOf(group: ConsumerGroup): string {
    const votes = new Map<string, number>();
    for (const { serverAssignor } of group.members.values()) {
      if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
    }
    const [mostRequested] = Array.from(votes).sort(([, a], [, b]) => b - a);
    return mostRequested?.[0] ?? enabledAssignors(this.#host.settings)[0] ?? 'uniform';
  }

  /** Performs one reconciliation step toward the member's target assignment and returns the updated member. */
  advanceMember(
    group: ConsumerGroup,
    memberId: string,
    reported: Pick<ReconcileInput, 'owned' | 'subscriptionChanged'>,
    ctx: GroupContext,
  ): ConsumerMember | undefined {
    const member = group.members.get(memberId);
    if (member === undefined) return undefined;
    const after = reconcile({
      ...reported,
      member,
      targetEpoch: group.assignmentEpoch,
      target: group.targetOf(memberId),
      isOwnedByOther: (topicId, partition) => {
        const owner = group.ownerOf(topicId, partition);
        return owner !== undefined && owner !== memberId;
      },
    });
    if (after === member) return member;
    const { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = after;
    const value = { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation };
    assertSoleOwner(group, after);
    this.#modern.advanceMember(group, { type: 'current', groupId: group.groupId, memberId, value }, ctx);
    return group.members.get(memberId);
  }

  /** Restores the order of the epochs if the loaded log had a gap. Returns true if it wrote records. */
  repairEpochs(group: ConsumerGroup, ctx: GroupContext): boolean {
    return this.#modern.repairEpochs(group, ctx);
  }

  /** Deletes a member's records and releases its partitions, without bumping the group epoch. */
  eraseMember(group: ConsumerGroup, memberId: string, ctx: GroupContext): void {
    this.#modern.eraseMember(group, memberId, ctx);
  }
}

/** Asserts that a member is not given a partition that another member has yet to release. */
function assertSoleOwner(group: ConsumerGroup, { memberId, assigned }: ConsumerMember): void {
  for (const [topicId, partitions] of assigned) {
    for (const partition of partitions.keys()) {
      const owner = group.ownerOf(topicId, partition) ?? memberId;
      assert(owner === memberId, () => `members ${owner} and ${memberId} both own partition ${topicId}-${partition}`);
    }
  }
}
