/** The rules for the committed offsets of a classic group. */
import { ErrorCode } from '@tidelog/protocol';
import type { CommitInput } from '../group-inputs.ts';
import type { ExpiresFrom, OffsetRules } from '../group-type.ts';
import type { ClassicGroup } from './classic-group.ts';
import { memberError } from './classic-membership.ts';
import type { ClassicRebalance } from './classic-rebalance.ts';

export function classicOffsetRules(rebalance: ClassicRebalance): OffsetRules<ClassicGroup> {
  return {
    commitError,
    // A commit resets the member's session timeout like a heartbeat.
    committed: (group, memberId, ctx) => {
      const member = group.members.get(memberId);
      if (member !== undefined) rebalance.armSession(group, member, ctx);
    },
    fetchError: () => ErrorCode.NONE,
    protectedTopics,
    expiresFrom,
  };
}

function commitError(group: ClassicGroup, input: CommitInput): ErrorCode {
  const { memberId, groupInstanceId, generationIdOrMemberEpoch: generation, producer } = input;
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  if (generation < 0 && group.state === 'Empty') return ErrorCode.NONE;
  const namesMember = generation >= 0 || memberId !== '' || groupInstanceId !== null;
  if (namesMember) {
    const error = memberError(group, memberId, groupInstanceId);
    if (error !== ErrorCode.NONE) return error;
    if (generation !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  } else if (producer === undefined) {
    return ErrorCode.UNKNOWN_MEMBER_ID;
  }
  // A transactional producer may commit during a rebalance, because it consumed the records before the rebalance
  // started.
  const isRebalancing = group.state === 'CompletingRebalance' && producer === undefined;
  return isRebalancing ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

function protectedTopics(group: ClassicGroup): ReadonlySet<string> | ErrorCode {
  if (group.state === 'Empty' || group.state === 'Dead') return new Set();
  return (group.usesConsumerProtocol ? group.subscribedTopics : undefined) ?? ErrorCode.NON_EMPTY_GROUP;
}

function expiresFrom(group: ClassicGroup): ExpiresFrom {
  if (group.isSimple) return (_, offset) => offset.commitTimestamp;
  if (group.state === 'Empty') {
    const { stateTimestamp } = group;
    return (_, { commitTimestamp }) => (stateTimestamp < 0 ? commitTimestamp : stateTimestamp);
  }
  const subscribed = group.state === 'Stable' ? group.subscribedTopics : undefined;
  if (subscribed === undefined) return () => undefined;
  return (topic, { commitTimestamp }) => (subscribed.has(topic) ? undefined : commitTimestamp);
}
