/** Estimates the memory of group members, for `group_members` in `max.state.bytes`. */
import { sumOf, textBytes } from '@tidelog/base';
import type { ClassicProtocol } from './classic/classic-group.ts';
import type { MemberSubscription } from './consumer/consumer-member.ts';

const memberBaseBytes = 1024;
const protocolBaseBytes = 160;
export const assignedPartitionBytes = 128;
/**
 * The minimum size that is counted for a subscription or an assignment. A change that stays below this size is never
 * rejected.
 */
export const allowanceBytes = 512;

/** The fields of variable size in a member of any protocol. */
export interface SizedMember extends Partial<MemberSubscription> {
  readonly memberId: string;
  readonly clientId: string;
  readonly groupInstanceId?: string | null;
  readonly protocols?: readonly ClassicProtocol[];
}

export function memberBytes(member: SizedMember): number {
  const { memberId, clientId, rackId = null, subscribedTopicRegex = null, subscribedTopicNames = [] } = member;
  const instanceId = member.groupInstanceId ?? member.instanceId ?? null;
  let subscription = textBytes(subscribedTopicRegex) + textsBytes(subscribedTopicNames);
  for (const { name, metadata } of member.protocols ?? member.classic?.supportedProtocols ?? []) {
    subscription += protocolBaseBytes + textBytes(name) + metadata.length;
  }
  const identity = textsBytes([memberId, clientId, instanceId, rackId]);
  return Math.max(memberBaseBytes, allowanceBytes + identity) + Math.max(allowanceBytes, subscription);
}

export function assignmentBytes(assignment: Buffer): number {
  return Math.max(allowanceBytes, assignment.length);
}

export function textsBytes(texts: readonly (string | null)[]): number {
  return sumOf(texts, textBytes);
}
