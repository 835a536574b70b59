/** The rules for the committed offsets of a consumer group (KIP-848). */
import { ErrorCode } from '@tidelog/protocol';
import type { CommitInput, FetchInput } from '../group-inputs.ts';
import type { ExpiresFrom, OffsetRules } from '../group-type.ts';
import type { ConsumerGroup } from './consumer-group.ts';

/** The first OffsetCommit version that members of the consumer protocol may use. */
export const consumerProtocolSince = 9;

export const consumerOffsetRules: OffsetRules<ConsumerGroup> = {
  commitError,
  isStaleAt,
  fetchError,
  protectedTopics: (group) => group.subscribedTopics(),
  expiresFrom,
};

function commitError(group: ConsumerGroup, input: CommitInput): ErrorCode {
  const { memberId, groupInstanceId, generationIdOrMemberEpoch: epoch, apiVersion, producer } = input;
  if (epoch < 0 && group.isEmpty) return ErrorCode.NONE;
  if (producer !== undefined && epoch < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
  const member = group.members.get(memberId);
  if (member === undefined) {
    const current = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId);
    return current === undefined ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.FENCED_INSTANCE_ID;
  }
  if (member.classic !== null) return epoch === member.memberEpoch ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
  if (apiVersion < consumerProtocolSince && producer === undefined) return ErrorCode.UNSUPPORTED_VERSION;
  if (epoch > member.memberEpoch || epoch < 0) return ErrorCode.STALE_MEMBER_EPOCH;
  return ErrorCode.NONE;
}

/**
 * Returns true if a member that commits with an older member epoch must be rejected for this partition. The commit is
 * allowed only if the partition was already assigned to the member at that epoch.
 */
function isStaleAt(
  group: ConsumerGroup,
  input: CommitInput,
  { topicId, partition }: { readonly topicId: string; readonly partition: number },
): boolean {
  const member = group.members.get(input.memberId);
  const epoch = input.generationIdOrMemberEpoch;
  if (member === undefined || epoch === member.memberEpoch || epoch < 0) return false;
  const assignedAt =
    member.assigned.get(topicId)?.get(partition) ?? member.pendingRevocation.get(topicId)?.get(partition);
  return assignedAt === undefined || epoch < assignedAt;
}

/** Validates the member ID and epoch of an OffsetFetch request (v9 and later). Returns NONE or the error. */
function fetchError(group: ConsumerGroup, { memberId, memberEpoch }: FetchInput): ErrorCode {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
  const member = group.members.get(memberId ?? '');
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (member.memberEpoch === memberEpoch) return ErrorCode.NONE;
  return member.classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
}

function expiresFrom(group: ConsumerGroup): ExpiresFrom {
  const subscribed = group.subscribedTopics();
  const emptySince = group.isEmpty ? group.assignmentTimestamp : 0;
  return (topic, { commitTimestamp }) => (subscribed.has(topic) ? undefined : Math.max(commitTimestamp, emptySince));
}
