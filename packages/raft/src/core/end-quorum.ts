/**
 * Leader resignation (KIP-595). A leader that resigns or shuts down sends EndQuorumEpoch to the voters. The most
 * up-to-date voter starts an election immediately. The others start theirs after increasing delays, in case that
 * election fails. A graceful shutdown completes once every voter has acknowledged the request or is unreachable.
 */
import { ErrorCode } from '@tidelog/protocol';
import { learnLeader } from './election.ts';
import { canRunForElection } from './eligibility.ts';
import type { InFlightRequest } from './in-flight-requests.ts';
import type { Member } from './member.ts';
import type { EndQuorumEpochRequest, EndQuorumEpochResponse } from './messages.ts';
import { mayBeReplica } from './voters/replica-key.ts';
import type { Resigned } from './states.ts';
import { becomeProspective, becomeResigned, becomeUnattached } from './transitions.ts';

export function handleEndQuorumEpoch(member: Member, token: number, request: EndQuorumEpochRequest): void {
  const error = acceptEnd(member, request);
  member.respond(token, { ...member.leaderInfo(error), kind: 'endQuorumEpoch' });
}

function acceptEnd(member: Member, { leaderId, epoch, preferredCandidates }: EndQuorumEpochRequest): ErrorCode {
  if (epoch < member.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (leaderId < 0 || leaderId === member.local.id) return ErrorCode.INVALID_REQUEST;
  if (epoch === member.epoch && member.leaderId >= 0 && member.leaderId !== leaderId) return ErrorCode.INVALID_REQUEST;
  if (epoch > member.epoch) becomeUnattached(member, { epoch, leaderId });
  const rank = preferredCandidates.findIndex((candidate) => mayBeReplica(candidate, member.local));
  const at = successionTime(member, rank < 0 ? preferredCandidates.length : rank);
  const { role } = member;
  if (role.role === 'follower') {
    role.isLeaderLost = true;
    role.fetchDeadline = Math.min(role.fetchDeadline, at);
  } else if (role.role === 'unattached' && canRunForElection(member)) {
    role.electionDeadline = Math.min(role.electionDeadline, at);
  }
  return ErrorCode.NONE;
}

/**
 * Returns the time at which a successor starts its election: immediately for rank 0, and after an exponential backoff
 * for the other ranks.
 */
function successionTime({ now, config, random }: Member, rank: number): number {
  if (rank === 0) return now;
  const maxMs = config.electionBackoffMaxMs;
  return now + Math.min(maxMs, config.retryBackoffMs * 2 ** rank) + random.below(config.retryBackoffMs + 1);
}

export function requestShutdown(member: Member): void {
  if (member.shutdownDeadline !== undefined) return;
  member.shutdownDeadline = member.now + member.config.requestTimeoutMs;
  if (member.role.role === 'leader' && member.peers.length > 0)
    becomeResigned(member, 'the node is shutting down', 'info');
}

export function pollResigned(member: Member, role: Resigned): void {
  for (const peer of member.peers) {
    if (!role.unacknowledged.has(peer.nodeId)) continue;
    const { preferredCandidates, epoch } = role;
    const endpoints = member.options.endpoints;
    member.send(peer, { kind: 'endQuorumEpoch', leaderId: member.local.id, epoch, preferredCandidates, endpoints });
  }
  if (member.shutdownDeadline !== undefined) return;
  // A leader that was removed from the voter set receives no BeginQuorumEpoch from its successor. It must therefore
  // discover the new leader itself, which it starts doing once enough voters have acknowledged its resignation.
  const { size, majority } = member.log.voters;
  const isAcknowledged = !canRunForElection(member) && role.unacknowledged.size <= size - majority;
  if (member.now < role.electionDeadline && !isAcknowledged) return;
  if (canRunForElection(member)) becomeProspective(member);
  else becomeUnattached(member, { epoch: role.epoch });
}

/** Returns true once a requested shutdown has no more acknowledgments to wait for, or has timed out. */
export function isShutdownDone({ role, now, shutdownDeadline }: Member): boolean {
  if (shutdownDeadline === undefined) return false;
  return now >= shutdownDeadline || role.role !== 'resigned' || role.unacknowledged.size === 0;
}

export function onEndQuorumEpochResponse(
  member: Member,
  call: InFlightRequest,
  response: EndQuorumEpochResponse,
): void {
  if (learnLeader(member, response)) return;
  const { role } = member;
  // Treat any response as an acknowledgment. An error means that this node is fenced or the peer is not a voter, so a
  // retry would fail too.
  if (role.role === 'resigned') role.unacknowledged.delete(call.to.nodeId);
}

export function onEndQuorumEpochFailed({ role, shutdownDeadline }: Member, call: InFlightRequest): void {
  if (role.role === 'resigned' && shutdownDeadline !== undefined) role.unacknowledged.delete(call.to.nodeId);
}
