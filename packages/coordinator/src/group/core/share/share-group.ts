/**
 * The state of a share group (KIP-932), built from its log records. Its epochs advance as in a consumer group. However,
 * a partition can have several members, so a member receives its target assignment without revoking anything first.
 *
 * All persistent fields change only by replaying records through the timeline.
 */
import type { Millis, Uuid } from '@tidelog/core';
import type { SoftTimer } from '../../../runtime/core/soft-deadlines.ts';
import type { Timeline } from '../../../runtime/core/timeline.ts';
import { assignmentOf, noAssignment, type Assignment } from '../consumer/assignment.ts';
import type { OnDue } from '../group-timers.ts';
import type { ShareRecord } from './share-records.ts';

export interface ShareMember {
  readonly memberId: string;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted and without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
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

const noState: StatePartitions = { initializing: noAssignment, initialized: noAssignment, deleting: new Set() };
const unassigned = { memberEpoch: 0, previousMemberEpoch: 0, assigned: noAssignment };
const noStaticMembers: ReadonlyMap<string, string> = new Map();

export class ShareGroup {
  readonly kind = 'share';
  readonly groupId: string;
  groupEpoch = 0;
  /** A hash of the subscribed topics' metadata. */
  metadataHash = 0;
  assignmentEpoch = 0;
  /** The time at which the target assignment was computed, in milliseconds since the Unix epoch. */
  assignmentTimestamp = 0;
  partitions = noState;
  readonly members = new Map<string, ShareMember>();
  readonly staticMembers = noStaticMembers;
  readonly targets = new Map<string, Assignment>();

  // The remaining fields are not persisted.
  readonly sessions = new Map<string, SoftTimer<OnDue>>();
  /** True if `metadataHash` and `readiness` must be computed again. */
  metadataIsStale = true;
  /** Whether all subscribed topics exist and are initialized. */
  readiness: 'ready' | 'missingTopics' | 'uninitialized' = 'ready';
  /** The monotonic time at which this coordinator last bumped the group epoch. */
  changedAt: Millis = -Infinity;
  /** The monotonic time from which a heartbeat triggers the next check for lost state. */
  verifyAt: Millis = -Infinity;
  readonly #timeline: Timeline;

  constructor(groupId: string, timeline: Timeline) {
    this.groupId = groupId;
    this.#timeline = timeline;
  }

  get isEmpty(): boolean {
    return this.members.size === 0;
  }

  get state(): 'Empty' | 'Stable' {
    return this.isEmpty ? 'Empty' : 'Stable';
  }

  /** Returns the topics for which the share coordinator has state, or may have. */
  stateTopics(): ReadonlySet<Uuid> {
    const { initializing, initialized, deleting } = this.partitions;
    return new Set([...initializing.keys(), ...initialized.keys(), ...deleting]);
  }

  subscribedTopics(): ReadonlySet<string> {
    const topics = new Set<string>();
    for (const member of this.members.values()) for (const topic of member.subscribedTopicNames) topics.add(topic);
    return topics;
  }

  replay(record: ShareRecord): void {
    const timeline = this.#timeline;
    switch (record.type) {
      case 'shareEpoch':
        timeline.assign(this, 'groupEpoch', record.value?.epoch ?? 0);
        return timeline.assign(this, 'metadataHash', record.value?.metadataHash ?? 0);
      case 'shareTargetEpoch':
        timeline.assign(this, 'assignmentEpoch', record.value?.assignmentEpoch ?? 0);
        return timeline.assign(this, 'assignmentTimestamp', record.value?.assignmentTimestamp ?? 0);
      case 'shareMember':
        if (record.value === null) return timeline.delete(this.members, record.memberId);
        return this.#updateMember(record.memberId, record.value);
      case 'shareTarget':
        if (record.value === null) return timeline.delete(this.targets, record.memberId);
        return timeline.set(this.targets, record.memberId, assignmentOf(record.value.topicPartitions));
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
        this.metadataIsStale = true;
        return timeline.assign(this, 'partitions', statePartitionsOf(record.value));
    }
  }

  /** After compaction, a member's assignment can precede its metadata in the log. */
  #updateMember(memberId: string, fields: Partial<ShareMember>): void {
    const blank = { memberId, rackId: null, clientId: '', clientHost: '', subscribedTopicNames: [], ...unassigned };
    this.#timeline.set(this.members, memberId, { ...(this.members.get(memberId) ?? blank), ...fields });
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
