/** The immutable state of a consumer group member (KIP-848): its subscription and its current assignment. */
import { sameList } from '@tidelog/base';
import { nothingAssigned, type AssignedPartitions } from '../modern/assignment.ts';
import { joinEpoch, MemberState, type ModernMember } from '../modern/modern-member.ts';

/** The additional metadata of a consumer group member that uses the classic protocol. */
interface ClassicMemberMetadata {
  readonly sessionTimeoutMs: number;
  readonly supportedProtocols: readonly { readonly name: string; readonly metadata: Buffer }[];
}

/** The metadata and subscription that a member reports in its heartbeats. */
export interface MemberSubscription {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** The subscribed topic names, sorted and without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  readonly subscribedTopicRegex: string | null;
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  readonly classic: ClassicMemberMetadata | null;
}

export const staticLeaveEpoch = -2;

export interface ConsumerMember extends MemberSubscription, ModernMember {
  readonly state: number;
  readonly assigned: AssignedPartitions;
  /** The partitions that the member must revoke before it can advance to the assignment epoch. */
  readonly pendingRevocation: AssignedPartitions;
}

const noSubscription: MemberSubscription = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  subscribedTopicNames: [],
  subscribedTopicRegex: null,
  rebalanceTimeoutMs: -1,
  serverAssignor: null,
  classic: null,
};

export function newMember(memberId: string, subscription: MemberSubscription = noSubscription): ConsumerMember {
  return {
    ...subscription,
    memberId,
    memberEpoch: joinEpoch,
    previousMemberEpoch: joinEpoch,
    state: MemberState.STABLE,
    assigned: nothingAssigned,
    pendingRevocation: nothingAssigned,
  };
}

export function subscriptionOf(member: ConsumerMember): MemberSubscription {
  const { instanceId, rackId, clientId, clientHost, subscribedTopicNames, subscribedTopicRegex } = member;
  const { rebalanceTimeoutMs, serverAssignor, classic } = member;
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    subscribedTopicNames,
    subscribedTopicRegex,
    rebalanceTimeoutMs,
    serverAssignor,
    classic,
  };
}

export function sameSubscription(a: MemberSubscription, b: MemberSubscription): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    a.classic === b.classic &&
    sameList(a.subscribedTopicNames, b.subscribedTopicNames)
  );
}
