/**
 * The leader role. The leader appends proposed records, sends BeginQuorumEpoch until every voter has acknowledged it,
 * and completes delayed fetches when new data arrives.
 *
 * It resigns if a majority of the voters has not fetched within 1.5 times the fetch timeout, so that a partitioned
 * leader does not stay leader indefinitely (check-quorum, Raft dissertation 6.2).
 */
import { ErrorCode } from '@tidelog/protocol';
import { learnLeader } from './election.ts';
import { completeDelayedFetches } from './fetch.ts';
import type { InFlightRequest } from './in-flight-requests.ts';
import { appendBatch } from './leader-append.ts';
import { advanceHighWatermark, expireObservers } from './leader-progress.ts';
import type { LogBatch } from './log-batch.ts';
import type { Member } from './member.ts';
import type { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from './messages.ts';
import { addressOn, mayBeReplica } from './voters/replica-key.ts';
import type { Leader } from './states.ts';
import { becomeFollower, becomeResigned, becomeUnattached } from './transitions.ts';
import { pollVoterChange } from './voters/voter-change.ts';

export function pollLeader(member: Member, role: Leader): void {
  advanceHighWatermark(member, role);
  pollVoterChange(member, role);
  if (!member.isVoter && member.log.highWatermark > member.log.voterSets.latest.offset) {
    becomeResigned(member, 'the node was removed from the voter set', 'info');
    return;
  }
  if (member.now >= role.checkQuorumDeadline && !member.log.voters.isOnly(member.local)) {
    becomeResigned(
      member,
      'a majority of the voters did not fetch within 1.5 times controller.quorum.fetch.timeout.ms',
    );
    return;
  }
  completeDelayedFetches(member, role);
  if (member.now >= role.beginQuorumDeadline) beginQuorum(member, role);
}

function beginQuorum(member: Member, role: Leader): void {
  const { log, config, local, now, options } = member;
  expireObservers(member, role);
  const waiting = member.peers.filter((peer) => !role.acknowledged.has(peer.nodeId));
  role.beginQuorumDeadline = waiting.length === 0 ? now + config.fetchTimeoutMs : now + config.fetchTimeoutMs / 2;
  for (const peer of waiting) {
    const voter = log.voters.get(peer.nodeId);
    member.send(peer, {
      kind: 'beginQuorumEpoch',
      voter: voter && { id: voter.id, directoryId: voter.directoryId },
      leaderId: local.id,
      epoch: role.epoch,
      endpoints: options.endpoints,
    });
  }
}

/** Handles BeginQuorumEpoch, with which the leader of the current or a later epoch announces its election. */
export function handleBeginQuorumEpoch(member: Member, token: number, request: BeginQuorumEpochRequest): void {
  const error = acceptLeader(member, request);
  member.respond(token, { ...member.leaderInfo(error), kind: 'beginQuorumEpoch' });
}

function acceptLeader(member: Member, { voter, leaderId, epoch, endpoints }: BeginQuorumEpochRequest): ErrorCode {
  if (epoch < member.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (leaderId < 0 || leaderId === member.local.id) return ErrorCode.INVALID_REQUEST;
  if (epoch === member.epoch && member.leaderId >= 0 && member.leaderId !== leaderId) return ErrorCode.INVALID_REQUEST;
  const advertised = addressOn(member.options.listenerName, { id: leaderId, endpoints });
  const leader = advertised ?? member.addressOf(leaderId);
  const { role } = member;
  const knows =
    epoch === member.epoch && (role.role === 'follower' || role.role === 'leader' || role.role === 'resigned');
  if (leader === undefined && !knows) becomeUnattached(member, { epoch, leaderId });
  else if (leader !== undefined && !knows) becomeFollower(member, { epoch, leader, endpoints });
  if (voter !== undefined && !mayBeReplica(voter, member.local)) return ErrorCode.INVALID_VOTER_KEY;
  return ErrorCode.NONE;
}

export function onBeginQuorumEpochResponse(
  member: Member,
  call: InFlightRequest,
  response: BeginQuorumEpochResponse,
): void {
  if (learnLeader(member, response)) return;
  const { role, now, config } = member;
  if (role.role !== 'leader') return;
  const voter = member.log.voters.get(call.to.nodeId);
  if (response.error === ErrorCode.NONE && voter !== undefined) {
    // Record the acknowledgment, but do not count it for the check-quorum timer, which requires the voter to fetch.
    role.acknowledged.add(voter.id);
    return;
  }
  member.inFlight.pause(call, now + config.retryBackoffMs);
  role.beginQuorumDeadline = Math.min(role.beginQuorumDeadline, now + config.retryBackoffMs);
}

/** Appends the values as one atomic batch. The caller must have checked that this member is the leader. */
export function append(member: Member, role: Leader, values: readonly Buffer[]): LogBatch {
  return appendBatch(member, role, { kind: 'values', values }, values.length);
}
