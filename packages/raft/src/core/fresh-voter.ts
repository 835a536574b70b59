/**
 * Restricts voting by a fresh voter: one that has no `quorum-state` file because it is new or its disk was replaced.
 *
 * At kraft.version 1 a replaced disk has a new directory ID, so the node is a different replica and not a voter. At
 * kraft.version 0 it is still a voter, but it has lost its votes and the records that it acknowledged. If it voted, the
 * new majority might not overlap the one that committed a record, and an epoch could have two leaders. A fresh voter
 * therefore votes, and writes its first `quorum-state`, only in these cases:
 *
 * - Its log has reached a high watermark that a leader committed in that leader's own epoch. It then has every record
 *   that it could have acknowledged before, and its epoch is at least as new.
 * - This is the quorum's first election: epoch 1, with empty logs on both the voter and the candidate.
 * - All other voters have shown that their logs are empty too. If any record were committed, one of them would have it.
 *
 * Safety still assumes that only one disk is lost at a time, and only after every voter has participated. Replacing a
 * disk must also take longer than the node's in-flight messages and the check-quorum timeout.
 */
import type { Member } from './member.ts';
import type { VoteRequest } from './messages.ts';
import type { Follower } from './states.ts';

/** Returns the reason why a fresh voter must reject this request, or undefined if the normal voting rules apply. */
export function freshVoterRejectionReason(
  member: Member,
  { epoch, preVote, lastOffset }: VoteRequest,
): string | undefined {
  if (!member.isFreshVoter) return undefined;
  const isFirst = epoch === (preVote ? 0 : 1);
  if (isFirst && member.log.endOffset === 0 && lastOffset === 0) return undefined;
  return 'the voter has no quorum-state file and must first catch up with a leader';
}

/**
 * Returns the number of pre-votes, including its own, that this member needs to become a candidate. For a fresh voter
 * past epoch 0 this is Infinity, so it never becomes one. It still sends pre-vote requests, because they show the other
 * voters that its log is empty.
 */
export function preVotesNeeded({ isFreshVoter, log, epoch }: Member): number {
  return isFreshVoter && epoch > 0 ? Infinity : log.voters.majority;
}

/** Records whether another voter's log is empty, as revealed by its Vote request or by its vote for an empty log. */
export function onLogSeen(member: Member, id: number, isEmpty: boolean): void {
  if (!member.isFreshVoter) return;
  const { log, local, emptyLogs } = member;
  if (isEmpty) emptyLogs.add(id);
  else emptyLogs.delete(id);
  const others = log.voters.voters.filter((voter) => voter.id !== local.id);
  if (log.endOffset === 0 && others.every((voter) => emptyLogs.has(voter.id))) member.hasParticipated = true;
}

/** Allows a fresh voter to vote once it has caught up. The caller must ensure that the whole log is synced. */
export function participateOnceCaughtUp(member: Member, { epoch, leaderHighWatermark }: Follower): void {
  const { log } = member;
  if (!member.isFreshVoter || leaderHighWatermark <= 0 || leaderHighWatermark > log.endOffset) return;
  if (log.epochs.epochAt(leaderHighWatermark - 1) === epoch) member.hasParticipated = true;
}
