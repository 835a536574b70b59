/** Builds ConsumerGroupHeartbeat and ShareGroupHeartbeat responses, which have the same fields. */
import { ErrorCode, type ConsumerGroupHeartbeat, type ResponseInputOf } from '@tidelog/protocol';
import { partitionsOf, type AssignedPartitions, type Assignment } from './assignment.ts';

export type ConsumerHeartbeatResponse = ResponseInputOf<typeof ConsumerGroupHeartbeat>;

export function heartbeatError(errorCode: ErrorCode, errorMessage: string | null): ConsumerHeartbeatResponse {
  return { errorCode, errorMessage, memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
}

export function leaveResponse(memberId: string, memberEpoch: number): ConsumerHeartbeatResponse {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    memberId,
    memberEpoch,
    heartbeatIntervalMs: 0,
    assignment: null,
  };
}

export function heartbeatResponse(
  member: {
    readonly memberId: string;
    readonly memberEpoch: number;
    readonly assigned: Assignment | AssignedPartitions;
  },
  { heartbeatIntervalMs, includeAssignment }: { heartbeatIntervalMs: number; includeAssignment: boolean },
): ConsumerHeartbeatResponse {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs,
    assignment: includeAssignment ? { topicPartitions: partitionsOf(member.assigned) } : null,
  };
}
