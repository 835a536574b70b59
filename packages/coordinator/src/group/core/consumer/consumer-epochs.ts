/**
 * Advances the epochs of a consumer group (KIP-848). It bumps the group epoch when subscriptions or topic metadata
 * change, computes the target assignment for that epoch, and reconciles members toward it. Every change is written as a
 * record.
 */
import type { GroupHost } from '../group-host.ts';
import type { TopicFilter } from '../group-inputs.ts';
import { enabledAssignors } from '../group-settings.ts';
import type { GroupContext } from '../group-timers.ts';
import { sameAssignment } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { sameSubscription, subscriptionOf, type ConsumerMember } from './consumer-member.ts';
import { reconcile, type ReconcileInput } from './reconciliation.ts';
import { assignorInput, hashOfTopics } from './subscribed-topics.ts';
import { assign } from './target-assignor.ts';

export class ConsumerEpochs {
  readonly #host: GroupHost;

  constructor(host: GroupHost) {
    this.#host = host;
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
    return (
      before === undefined ||
      (changesVote && assignor !== this.assignorOf(group)) ||
      wasSubscribed.subscribedTopicRegex !== member.subscribedTopicRegex ||
      !sameSubscription(before, { ...before, subscribedTopicNames: member.subscribedTopicNames })
    );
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
    const hash = hashOfTopics(this.#host.image(), group.subscribedTopics());
    group.metadataIsStale &&= !isResolved;
    if (!forceBump && !topicsChanged && hash === group.metadataHash) return;
    const value = { epoch: group.groupEpoch + 1, metadataHash: hash };
    this.#host.write({ type: 'groupEpoch', groupId: group.groupId, value }, ctx);
  }

  /** Computes the target assignment for the group epoch, at most once per `group.consumer.assignment.interval.ms`. */
  advanceTarget(group: ConsumerGroup, ctx: GroupContext): void {
    if (group.groupEpoch <= group.assignmentEpoch) return;
    const { assignmentIntervalMs } = this.#host.timingsOf(group);
    const age = ctx.wall - group.assignmentTimestamp;
    if (group.targets.size > 0 && age >= 0 && age < assignmentIntervalMs) return;
    const { groupId } = group;
    const target = assign(this.assignorOf(group), assignorInput(group, this.#host.image()));
    for (const [memberId, assignment] of target) {
      const before = group.targets.get(memberId);
      if (before !== undefined && sameAssignment(before, assignment)) continue;
      this.#host.write({ type: 'targetMember', groupId, memberId, value: assignment }, ctx);
    }
    for (const memberId of Array.from(group.targets.keys())) {
      if (!target.has(memberId)) this.#host.write({ type: 'targetMember', groupId, memberId, value: null }, ctx);
    }
    this.#host.write({ type: 'targetEpoch', groupId, value: { epoch: group.groupEpoch, timestamp: ctx.wall } }, ctx);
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
    this.#host.write({ type: 'current', groupId: group.groupId, memberId, value }, ctx);
    return group.members.get(memberId);
  }
}
