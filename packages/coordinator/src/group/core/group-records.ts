/**
 * The records that the group coordinator writes; group-record-codec.ts encodes them in Kafka's format. A null value is
 * a tombstone. Replaying a partition's records in order rebuilds the state of its groups.
 */
import type { Uuid } from '@tidelog/base';
import type { EncodeOf, GroupMetadataValue } from '@tidelog/protocol';
import type { MemberSubscription } from './consumer/consumer-member.ts';
import type { AssignedPartitions, Assignment } from './modern/assignment.ts';
import type { ShareRecord } from './share/share-records.ts';

export type ClassicGroupValue = EncodeOf<typeof GroupMetadataValue>;

export interface CurrentAssignment {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: number;
  readonly assigned: AssignedPartitions;
  readonly pendingRevocation: AssignedPartitions;
}

export interface ResolvedRegex {
  readonly topics: readonly string[];
  /** The offset of the metadata image that the regex was resolved against. */
  readonly version: number;
  /** The time of the resolution, in milliseconds since the Unix epoch. */
  readonly timestamp: number;
}

export interface OffsetRecord {
  readonly type: 'offset';
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly value: CommittedOffset | null;
}

export type GroupRecord =
  | OffsetRecord
  | ShareRecord
  | { readonly type: 'classicGroup'; readonly groupId: string; readonly value: ClassicGroupValue | null }
  | {
      readonly type: 'groupEpoch';
      readonly groupId: string;
      readonly value: { readonly epoch: number; readonly metadataHash: number } | null;
    }
  | {
      readonly type: 'member';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: MemberSubscription | null;
    }
  | {
      readonly type: 'targetEpoch';
      readonly groupId: string;
      readonly value: { readonly epoch: number; readonly timestamp: number } | null;
    }
  | {
      readonly type: 'targetMember';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: Assignment | null;
    }
  | {
      readonly type: 'current';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: CurrentAssignment | null;
    }
  | {
      readonly type: 'regex';
      readonly groupId: string;
      readonly regex: string;
      readonly value: ResolvedRegex | null;
    };

export interface CommittedOffset {
  readonly offset: number;
  /** The leader epoch that the client committed with the offset, or -1 if it sent none. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  /** The time of the commit, in milliseconds since the Unix epoch. */
  readonly commitTimestamp: number;
  /** The expiration time in milliseconds since the Unix epoch, or -1 to use `offsets.retention.minutes`. */
  readonly expireTimestamp: number;
  /** The topic ID, or the zero UUID if the offset was committed without one. */
  readonly topicId: Uuid;
}
