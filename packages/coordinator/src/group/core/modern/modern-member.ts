/** What the members of consumer groups and share groups have in common, like Kafka's `ModernGroupMember`. */

export const joinEpoch = 0;
export const leaveEpoch = -1;

/** A member's reconciliation state. The values match those in Kafka's log records. */
export const MemberState = { STABLE: 0, UNREVOKED_PARTITIONS: 1, UNRELEASED_PARTITIONS: 2 } as const;

export interface ModernMember {
  readonly memberId: string;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted and without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
}
