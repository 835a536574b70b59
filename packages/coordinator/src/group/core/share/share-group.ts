/**
 * The state of a share group (KIP-932), built from its log records. Its epochs advance as in a consumer group. However,
 * a partition can have several members, so a member receives its target assignment without revoking anything first.
 *
 * All persistent fields change only by replaying records through the timeline.
 */
import type { Millis, Uuid } from '@tidelog/base';
import type { Timeline } from '../../../runtime/core/timeline.ts';
import { assignmentOf, noAssignment, type Assignment } from '../modern/assignment.ts';
import { ModernGroup } from '../modern/modern-group.ts';
import type { ModernMember } from '../modern/modern-member.ts';
import type { ShareRecord } from './share-records.ts';

export interface ShareMember extends ModernMember {
  readonly assigned: Assignment;
}

/** The partitions for which the share coordinator has state, or may have. */
export interface StatePartitions {
  readonly initializing: Assignment;
  /** Only these partitions are assigned to members. */
  readonly initialized: Assignment;
  /** The topics whose state must be deleted, before any of their partitions is initialized again. */
  readonly deleting: ReadonlySet<Uuid>;
}

/** Whether all subscribed topics exist and are initialized. */
type Readiness = 'ready' | 'missingTopics' | 'uninitialized';

const verifyIntervalMs: Millis = 30_000;
const noState: StatePartitions = { initializing: noAssignment, initialized: noAssignment, deleting: new Set() };
const unassigned = { memberEpoch: 0, previousMemberEpoch: 0, assigned: noAssignment };
const noStaticMembers: ReadonlyMap<string, string> = new Map();

export class ShareGroup extends ModernGroup<ShareMember> {
  readonly kind = 'share';
  readonly staticMembers = noStaticMembers;
  readonly #persisted = { partitions: noState };
  #readiness: Readiness = 'ready';
  #changedAt: Millis = -Infinity;
  /** The monotonic time from which a heartbeat triggers the next check for lost state. */
  #verifyAt: Millis = -Infinity;

  constructor(groupId: string, timeline: Timeline) {
    super(groupId, timeline, 0);
  }

  get partitions(): StatePartitions {
    return this.#persisted.partitions;
  }

  /** The result of the last check of the subscribed topics. */
  get readiness(): Readiness {
    return this.#readiness;
  }

  /** The monotonic time at which this coordinator loaded the group or last bumped its epoch. */
  get changedAt(): Millis {
    return this.#changedAt;
  }

  onChanged(now: Millis): void {
    this.#changedAt = now;
    this.markMetadataStale();
  }

  onTopicsChecked(readiness: Readiness): void {
    this.#readiness = readiness;
    this.markMetadataChecked();
  }

  /** Returns true, at most once per interval, if the caller must check that the share coordinators have the state. */
  claimVerification(now: Millis): boolean {
    if (now < this.#verifyAt) return false;
    this.#verifyAt = now + verifyIntervalMs;
    return true;
  }

  get state(): 'Empty' | 'Stable' {
    return this.isEmpty ? 'Empty' : 'Stable';
  }

  /** Returns the topics for which the share coordinator has state, or may have. */
  stateTopics(): ReadonlySet<Uuid> {
    const { initializing, initialized, deleting } = this.partitions;
    return new Set([...initializing.keys(), ...initialized.keys(), ...deleting]);
  }

  topicsOf(member: ShareMember): readonly string[] {
    return member.subscribedTopicNames;
  }

  replay(record: ShareRecord): void {
    const { timeline } = this;
    switch (record.type) {
      case 'shareEpoch':
        return this.replayEpoch(record.value?.epoch ?? 0, record.value?.metadataHash ?? 0);
      case 'shareTargetEpoch':
        return this.replayTargetEpoch(record.value?.assignmentEpoch ?? 0, record.value?.assignmentTimestamp ?? 0);
      case 'shareMember':
        if (record.value === null) return timeline.delete(this.members, record.memberId);
        return this.#updateMember(record.memberId, record.value);
      case 'shareTarget':
        return this.replayTarget(record.memberId, record.value && assignmentOf(record.value.topicPartitions));
      case 'shareCurrent': {
        const { memberId, value } = record;
        if (value === null) return this.members.has(memberId) ? this.#updateMember(memberId, unassigned) : undefined;
        const { memberEpoch, previousMemberEpoch, assignedPartitions } = value;
        return this.#updateMember(memberId, {
          memberEpoch,
          previousMemberEpoch,
          assigned: assignmentOf(assignedPartitions),
        });
      }
      case 'sharePartitions':
        this.markMetadataStale();
        return timeline.assign(this.#persisted, 'partitions', statePartitionsOf(record.value));
    }
  }

  /** After compaction, a member's assignment can precede its metadata in the log. */
  #updateMember(memberId: string, fields: Partial<ShareMember>): void {
    const blank = { memberId, rackId: null, clientId: '', clientHost: '', subscribedTopicNames: [], ...unassigned };
    this.timeline.set(this.members, memberId, { ...(this.members.get(memberId) ?? blank), ...fields });
  }
}

function statePartitionsOf(value: Extract<ShareRecord, { type: 'sharePartitions' }>['value']): StatePartitions {
  if (value === null) return noState;
  return {
    initializing: assignmentOf(value.initializingTopics),
    initialized: assignmentOf(value.initializedTopics),
    deleting: new Set(value.deletingTopics.map(({ topicId }) => topicId)),
  };
}
