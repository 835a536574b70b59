/** Creates, replays, describes and deletes the share groups of one `__consumer_offsets` partition. */
import { assert, getOrCreate, must } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { ErrorCode, type ResponseInputOf, type ShareGroupDescribe } from '@tidelog/protocol';
import type { GroupHost } from '../group-host.ts';
import type { GroupContext } from '../group-timers.ts';
import { undescribedGroup } from '../group-views.ts';
import { namedPartitionsOf, noAssignment, partitionsOf } from '../modern/assignment.ts';
import { ModernEpochs, type ModernProtocol } from '../modern/modern-epochs.ts';
import { ShareGroup } from './share-group.ts';
import type { ShareRecord } from './share-records.ts';
import { assignSimple, simpleAssignorName, type AssignableTopic } from './simple-assignor.ts';

export type DescribedShareGroup = ResponseInputOf<typeof ShareGroupDescribe>['groups'][number];

export class ShareGroups {
  readonly epochs: ModernEpochs<ShareGroup>;
  readonly #host: GroupHost;
  /**
   * The highest epoch of a deleted group. New groups start above it, so that a leader cannot mistake the state of a
   * recreated group for the state that it has cached.
   */
  #deletedEpoch = 0;

  constructor(host: GroupHost) {
    this.#host = host;
    this.epochs = new ModernEpochs(host, shareProtocol(host));
  }

  get(groupId: string): ShareGroup | undefined {
    const group = this.#host.groups.get(groupId);
    return group?.kind === 'share' ? group : undefined;
  }

  /** Returns undefined if a group of another type has this ID. Even an empty one is not replaced, as in Kafka. */
  getOrCreate(groupId: string, ctx: GroupContext): ShareGroup | undefined {
    if (!this.#isTaken(groupId))
      this.#host.write({ type: 'shareEpoch', groupId, value: { epoch: this.#deletedEpoch + 1, metadataHash: 0 } }, ctx);
    return this.get(groupId);
  }

  /** Returns the message for GROUP_ID_NOT_FOUND. */
  notFound(groupId: string): string {
    return `Group ${groupId} ${this.#isTaken(groupId) ? 'is not a share group' : 'not found'}.`;
  }

  replay(record: ShareRecord): void {
    const { groups, timeline } = this.#host;
    const { groupId } = record;
    if (this.get(groupId) === undefined) {
      // Ignore a leftover tombstone for a group that was already deleted.
      if (record.value === null) return;
      timeline.set(groups, groupId, new ShareGroup(groupId, timeline));
    }
    const group = must(this.get(groupId));
    if (record.type !== 'shareEpoch' || record.value !== null) return group.replay(record);
    this.#deletedEpoch = Math.max(this.#deletedEpoch, group.groupEpoch);
    timeline.delete(groups, groupId);
  }

  bumpEpoch(group: ShareGroup, ctx: GroupContext): void {
    this.epochs.advanceGroup(group, { force: true }, ctx);
    group.onChanged(ctx.now);
  }

  /** Deletes an empty group whose state has been deleted from the share coordinator. */
  delete({ groupId, isEmpty }: ShareGroup, ctx: GroupContext): void {
    assert(isEmpty, () => `cannot delete group ${groupId}, which has members`);
    for (const type of ['sharePartitions', 'shareTargetEpoch', 'shareEpoch'] as const) {
      this.#host.write({ type, groupId, value: null }, ctx);
    }
  }

  describe(groupId: string): DescribedShareGroup {
    const group = this.get(groupId);
    if (group === undefined)
      return { ...undescribedGroup(groupId, ErrorCode.GROUP_ID_NOT_FOUND), errorMessage: this.notFound(groupId) };
    const { groupEpoch, assignmentEpoch, state: groupState } = group;
    const members = Array.from(group.members.values(), ({ assigned, ...member }) => ({
      ...member,
      subscribedTopicNames: [...member.subscribedTopicNames],
      assignment: { topicPartitions: namedPartitionsOf(assigned, this.#host.image()) },
    }));
    return {
      errorCode: ErrorCode.NONE,
      groupId,
      groupState,
      groupEpoch,
      assignmentEpoch,
      assignorName: simpleAssignorName,
      members,
    };
  }

  #isTaken(groupId: string): boolean {
    const { groups, offsets } = this.#host;
    return groups.has(groupId) || offsets.hasAny(groupId) || offsets.hasPending(groupId);
  }
}

function shareProtocol(host: GroupHost): ModernProtocol<ShareGroup> {
  return {
    assign: (group) => {
      const targets = assignSimple(assignableTopics(group, host.image()), group.targets);
      return new Map(Array.from(group.members.keys(), (memberId) => [memberId, targets.get(memberId) ?? noAssignment]));
    },
    epochRecord: (groupId, value) => ({ type: 'shareEpoch', groupId, value }),
    targetEpochRecord: (groupId, { epoch, timestamp }) => {
      return { type: 'shareTargetEpoch', groupId, value: { assignmentEpoch: epoch, assignmentTimestamp: timestamp } };
    },
    targetRecord: (groupId, memberId, target) => {
      return { type: 'shareTarget', groupId, memberId, value: target && { topicPartitions: partitionsOf(target) } };
    },
    memberTombstones: (groupId, memberId) =>
      (['shareCurrent', 'shareTarget', 'shareMember'] as const).map((type) => ({
        type,
        groupId,
        memberId,
        value: null,
      })),
  };
}

function assignableTopics(group: ShareGroup, image: MetadataImage): AssignableTopic[] {
  const subscribers = new Map<string, string[]>();
  for (const { memberId, subscribedTopicNames } of group.members.values()) {
    for (const name of subscribedTopicNames) getOrCreate(subscribers, name, () => []).push(memberId);
  }
  return [...group.partitions.initialized].flatMap(([topicId, partitions]) => {
    const topic = image.topics.getById(topicId);
    const members = topic && subscribers.get(topic.name);
    return members === undefined ? [] : [{ topicId, partitions, subscribers: members }];
  });
}
