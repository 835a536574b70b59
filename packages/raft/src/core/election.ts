/**
 * Leader election: pre-votes (KIP-996), votes (Raft 5.2 and 5.4.1), and discovery of a newer epoch or leader from
 * responses.
 *
 * A pre-vote does not bump the epoch, and a voter that is in contact with its leader rejects it. Requesting pre-votes
 * early therefore cannot disrupt a healthy quorum. Tidelog uses this to start an election within milliseconds of
 * startup or of losing the connection to the leader, whereas Kafka waits for a timeout.
 */
import { ErrorCode, errorName } from '@tidelog/protocol';
import { canRunForElection } from './eligibility.ts';
import { provisionalVoteError, votesNeeded } from './voters/fresh-voter.ts';
import type { InFlightRequest } from './in-flight-requests.ts';
import type { Member } from './member.ts';
import type { LeaderInfo, VoteRequest, VoteResponse } from './messages.ts';
import { isUnreachable } from './quorum-wait.ts';
import { mayBeReplica, sameReplica } from './voters/replica-key.ts';
import type { Candidate, Prospective } from './states.ts';
import {
  becomeCandidate,
  becomeFollower,
  becomeFollowerAgain,
  becomeLeader,
  becomeProspective,
  becomeUnattached,
} from './transitions.ts';

const freshVoterReason = 'the voter started with an empty disk and must first catch up with a leader';

export function handleVote(member: Member, token: number, request: VoteRequest): void {
  member.respond(token, decideVote(member, request));
}

function decideVote(member: Member, request: VoteRequest): VoteResponse {
  const rejection = (error?: ErrorCode): VoteResponse => ({
    ...member.leaderInfo(error),
    kind: 'vote',
    granted: false,
  });
  const rejected = (reason: string): void =>
    member.recordRejectedVote({ candidate: request.candidate.id, voter: member.local.id, reason });
  if (request.epoch < member.epoch) return rejection(ErrorCode.FENCED_LEADER_EPOCH);
  // A candidate has already bumped its epoch, so the requested epoch must exceed the last epoch in its log. A pre-vote
  // does not bump the epoch, so the two may be equal.
  const epochsFit = request.preVote ? request.lastEpoch <= request.epoch : request.lastEpoch < request.epoch;
  if (!epochsFit || request.candidate.id < 0 || request.lastOffset < 0) return rejection(ErrorCode.INVALID_REQUEST);
  if (request.epoch > member.epoch) becomeUnattached(member, { epoch: request.epoch });
  if (request.voter !== undefined && !mayBeReplica(request.voter, member.local)) {
    rejected("the vote request names a directory ID that differs from this voter's; update the voter set");
    return rejection(ErrorCode.INVALID_VOTER_KEY);
  }
  const reason = voteRejectionReason(member, request);
  if (reason !== undefined) {
    rejected(reason);
    return rejection();
  }
  if (!request.preVote) grantVote(member, request);
  if (member.isFreshVoter && request.lastOffset > 0) {
    rejected(freshVoterReason);
    return rejection(provisionalVoteError);
  }
  if (!request.preVote) member.hasParticipated = true;
  return { ...member.leaderInfo(), kind: 'vote', granted: true };
}

/** Returns the reason to reject this vote or pre-vote request, or undefined if it can be granted. */
function voteRejectionReason(
  member: Member,
  { candidate, preVote, lastEpoch, lastOffset }: VoteRequest,
): string | undefined {
  const { role, log } = member;
  if (candidate.id === member.local.id)
    return 'the candidate has the same node.id as the voter; node IDs must be unique';
  if (role.role === 'leader') return 'the voter is the current leader';
  const isBehind = !log.isUpToDate({ epoch: lastEpoch, offset: lastOffset });
  const behind =
    `the candidate's log (end offset ${lastOffset}, epoch ${lastEpoch}) is behind ` +
    `the voter's log (end offset ${log.endOffset}, epoch ${log.lastEpoch})`;
  if (role.role === 'follower') {
    // A pre-vote request from the leader shows that it has lost leadership, for example by restarting.
    if (preVote && candidate.id === role.leader.nodeId) role.isLeaderLost = true;
    if (!preVote || (role.hasFetched && !role.isLeaderLost))
      return `the voter is following leader ${role.leader.nodeId}`;
    return isBehind ? behind : undefined;
  }
  if (preVote) return isBehind ? behind : undefined;
  if (role.role === 'candidate') return 'the voter is itself a candidate';
  if (role.role === 'resigned') return 'the voter was the leader in this epoch';
  if (role.voted !== undefined) {
    return sameReplica(role.voted, candidate)
      ? undefined
      : `the voter already voted for ${role.voted.id} in this epoch`;
  }
  const knowsLeader = role.role === 'prospective' ? role.leader !== undefined : role.leaderId >= 0;
  if (knowsLeader) return 'the voter already knows the leader of this epoch';
  return isBehind ? behind : undefined;
}

function grantVote(member: Member, { candidate }: VoteRequest): void {
  const { role } = member;
  if (role.role !== 'unattached' && role.role !== 'prospective') return;
  role.voted = candidate;
  if (canRunForElection(member)) role.electionDeadline = member.randomDeadline(member.config.electionTimeoutMs);
}

/** Ends the election if its outcome is known. Otherwise sends Vote requests to the voters that have not responded. */
export function pollElection(member: Member, role: Prospective | Candidate): void {
  if (decide(member, role)) return;
  const preVote = role.role === 'prospective';
  for (const peer of member.peers) {
    if (role.votes.granted.has(peer.nodeId) || role.votes.rejected.has(peer.nodeId)) continue;
    const voter = member.log.voters.get(peer.nodeId);
    member.send(peer, {
      kind: 'vote',
      epoch: role.epoch,
      candidate: member.local,
      voter: voter && { id: voter.id, directoryId: voter.directoryId },
      lastEpoch: member.log.lastEpoch,
      lastOffset: member.log.endOffset,
      preVote,
    });
  }
}

/** Transitions to the next state if the election is won, lost or timed out. Returns whether the state changed. */
function decide(member: Member, role: Prospective | Candidate): boolean {
  if (!canRunForElection(member)) {
    becomeUnattached(member, { epoch: role.epoch });
    return true;
  }
  const { voters } = member.log;
  const count = (ids: Iterable<number>): number => [...ids].filter((id) => voters.get(id) !== undefined).length;
  const needed = votesNeeded(member);
  if (count(role.votes.granted.keys()) >= needed) {
    if (role.role === 'prospective') becomeCandidate(member);
    else becomeLeader(member);
    return true;
  }
  if (role.role === 'candidate' && !role.isBackingOff && isDefeated(member, role)) {
    // The vote is split or this candidate's log is behind. Retry after a random backoff instead of the full timeout.
    role.isBackingOff = true;
    role.electionDeadline = Math.min(role.electionDeadline, member.electionBackoff(member.lostElections + 1));
  }
  // End early only after a lost pre-vote. A candidate that has lost a real vote still waits for its deadline, because
  // immediate retries could split the vote indefinitely.
  const lost = role.role === 'prospective' && count(role.votes.rejected) > Math.max(0, voters.size - needed);
  if (!lost && member.now < role.electionDeadline) return false;
  member.lostElections++;
  if (role.role === 'candidate') becomeProspective(member);
  else if (role.leader !== undefined) becomeFollowerAgain(member, role.leader);
  else becomeUnattached(member, { epoch: role.epoch, deadline: member.electionBackoff(member.lostElections) });
  return true;
}

/**
 * Returns true if a voter has rejected the candidate and the other reachable voters are too few to elect it. One
 * rejection is not enough: it needs no disk write, so it can arrive long before a vote that must first be persisted.
 */
function isDefeated(member: Member, { votes, votesDueAt }: Candidate): boolean {
  if (votes.rejected.size === 0) return false;
  const pending = member.peers
    .filter(({ nodeId }) => !votes.granted.has(nodeId) && !votes.rejected.has(nodeId))
    .filter((peer) => member.now < (votesDueAt.get(peer.nodeId) ?? 0) || !isUnreachable(member, peer));
  return votes.granted.size + pending.length < votesNeeded(member);
}

export function onVoteResponse(member: Member, call: InFlightRequest, response: VoteResponse): void {
  const { role } = member;
  if (learnLeader(member, response)) return;
  // Every transition clears the requests in flight, so this response belongs to the current round.
  if (role.role !== 'prospective' && role.role !== 'candidate') return;
  const peer = call.to.nodeId;
  const isGranted = response.error === ErrorCode.NONE && response.granted;
  if (isGranted || (response.error === provisionalVoteError && member.isAuthoritative)) {
    const voter = member.log.voters.get(peer);
    role.votes.granted.set(peer, { id: peer, directoryId: voter?.directoryId ?? member.local.directoryId });
    return;
  }
  role.votes.rejected.add(peer);
  member.recordRejectedVote({ candidate: member.local.id, voter: peer, reason: inferRejectionReason(response) });
}

/** Infers the likely reason for a rejected vote from the response, which has no field for it. */
function inferRejectionReason({ error, leaderId }: VoteResponse): string {
  if (error === ErrorCode.INVALID_VOTER_KEY)
    return "the voter's directory ID differs from the one in the voter set; update the voter set";
  if (error === provisionalVoteError) return freshVoterReason;
  if (error !== ErrorCode.NONE) return errorName(error);
  return leaderId >= 0
    ? `the voter is following leader ${leaderId}`
    : 'the voter voted for another candidate or has a more up-to-date log';
}

/**
 * Applies the leader and epoch reported in a response. Returns true if this caused a state transition, in which case
 * the caller must ignore the rest of the response.
 */
export function learnLeader(member: Member, info: LeaderInfo): boolean {
  const { role, local } = member;
  if (info.leaderEpoch < role.epoch) return false;
  const known = info.leaderId >= 0 && info.leaderId !== local.id;
  const address = known ? (info.leader ?? member.addressOf(info.leaderId)) : undefined;
  if (info.leaderEpoch > role.epoch) {
    if (address === undefined) becomeUnattached(member, { epoch: info.leaderEpoch, leaderId: info.leaderId });
    else becomeFollower(member, { epoch: info.leaderEpoch, leader: address });
    return true;
  }
  if (!known || address === undefined) return false;
  // Ignore the reported leader if this node already knows the epoch's leader, since an epoch has at most one. In
  // particular, a stale response must not undo this node's resignation.
  if (role.role === 'leader' || role.role === 'resigned' || role.role === 'follower') return false;
  if (role.role === 'prospective' && role.leader !== undefined) return false;
  becomeFollower(member, { epoch: info.leaderEpoch, leader: address });
  return true;
}
