/**
 * Keeps voters that may have lost their disks from electing a leader that lacks committed records. A *fresh* voter is
 * one that started without a `quorum-state` file. It cannot tell whether it is new or its disk was replaced, so three
 * rules apply:
 *
 * 1. A candidate with an empty log needs the votes of all voters. A voter that has records rejects such a candidate, so
 *    a new cluster forms only if all logs are empty. `controller.quorum.majority.bootstrap.enable` lowers the
 *    requirement to a majority.
 * 2. If the candidate has records, a fresh voter gives it only a *provisional* vote, which the candidate must not
 *    count. The reason is that the voter may have acknowledged records that the candidate lacks. The voter stops being
 *    fresh once its log has reached a high watermark that a leader established in its own epoch.
 * 3. An *authoritative* candidate does count provisional votes, because no other voter can have a committed record that
 *    it lacks. A voter is authoritative if it was the only voter before the static quorum grew, or if an operator chose
 *    it with `tidelog cluster quorum recover`. It remains authoritative until a majority has caught up.
 *
 * A fresh voter persists its epoch and vote like any other voter, because a provisional vote can elect a leader. If it
 * forgot the epoch in a restart, it could help the previous leader to commit records.
 *
 * On the wire, a provisional vote is a rejection with the error REPLICA_NOT_AVAILABLE.
 *
 * These rules are safe only if replacing a disk takes longer than both the check-quorum timeout and the delivery of the
 * node's in-flight messages.
 */
import { ErrorCode } from '@tidelog/protocol';
import type { Member } from '../member.ts';
import type { FetchRequest } from '../messages.ts';
import type { Follower, Leader } from '../states.ts';

export const provisionalVoteError: ErrorCode = ErrorCode.REPLICA_NOT_AVAILABLE;

/** Returns the number of votes or pre-votes, including its own, that this member needs to win an election. */
export function votesNeeded({ isFreshVoter, log, config }: Member): number {
  if (log.endOffset === 0) return config.majorityBootstrap ? log.voters.majority : log.voters.size;
  return isFreshVoter ? Infinity : log.voters.majority;
}

/**
 * Stops treating a follower as fresh or authoritative once it has caught up. The caller must ensure that the whole log
 * is synced.
 */
export function participateOnceCaughtUp(member: Member, role: Follower): void {
  const { log } = member;
  const { epoch, leaderHighWatermark, hasUpdatedVoter } = role;
  // An observer has never voted. The leader adds it to the voter set only after it has caught up.
  if (!member.isVoter && log.endOffset > 0) member.hasParticipated = true;
  if (leaderHighWatermark <= 0 || leaderHighWatermark > log.endOffset) return;
  if (log.epochs.epochAt(leaderHighWatermark - 1) !== epoch) return;
  // While a static quorum grows, a leader with the old voter set commits records without this voter. So wait until the
  // leader has accepted this node's UpdateRaftVoter request, which proves that the node is in the leader's voter set.
  if (log.kraftVersion === 0 && !hasUpdatedVoter) return;
  member.hasParticipated = true;
  member.isAuthoritative = false;
}

/**
 * Stops treating the leader as authoritative once a majority has caught up, because an ordinary election can then
 * succeed.
 */
export function onVoterFetch(member: Member, leader: Leader, { replica, highWatermark }: FetchRequest): void {
  const { log } = member;
  if (!member.isAuthoritative || !log.voters.has(replica)) return;
  if (log.kraftVersion === 0 && !leader.voterUpdates.has(replica.id)) return;
  if (highWatermark <= leader.epochStartOffset || highWatermark < log.highWatermark) return;
  leader.caughtUpVoters.add(replica.id);
  if (leader.caughtUpVoters.size + 1 >= log.voters.majority) member.isAuthoritative = false;
}
