/**
 * Chooses the initial state after startup from the `quorum-state` file and the log.
 *
 * A former leader must not resume its epoch, because it may have lost unsynced records that its followers have. The
 * only voter of a quorum becomes the leader of a new epoch immediately.
 */
import { zeroUuid } from '@tidelog/core';
import { noQuorumState, type Member } from './member.ts';
import { becomeFollower, becomeProspective, becomeResignedAfterRestart, becomeUnattached } from './transitions.ts';

export function restore(member: Member): void {
  const { options, log, local } = member;
  const quorumState = options.quorumState ?? noQuorumState;
  if (log.lastEpoch > quorumState.leaderEpoch) {
    // The quorum-state file is missing or older than the log. This node's vote in the log's last epoch is unknown, so
    // it records a vote for itself to avoid voting twice.
    member.logMessage('warn', 'quorum-state has an older epoch than the metadata log; using the epoch of the log', {
      logEpoch: log.lastEpoch,
    });
    member.role = {
      role: 'unattached',
      epoch: log.lastEpoch,
      leaderId: -1,
      voted: local.id >= 0 ? { id: local.id, directoryId: local.directoryId || zeroUuid } : undefined,
      electionDeadline: Infinity,
    };
  }
  const { epoch } = member;
  if (log.voters.isOnly(local) && options.canBeVoter) {
    becomeProspective(member);
    return;
  }
  const leaderId = epoch === quorumState.leaderEpoch ? quorumState.leaderId : -1;
  if (leaderId === local.id) {
    becomeResignedAfterRestart(member, epoch);
    return;
  }
  const leader = leaderId >= 0 ? member.addressOf(leaderId) : undefined;
  if (leader !== undefined) becomeFollower(member, { epoch, leader });
  else becomeUnattached(member, { epoch, leaderId, deadline: firstElection(member) });
}

/** Staggers the first election by voter rank, so that voters that start together do not split the vote. */
function firstElection({ log, local, now, config }: Member): number {
  const rank = log.voters.voters.findIndex(({ id }) => id === local.id);
  return now + 1 + Math.max(0, rank) * 2 * config.retryBackoffMs;
}
