/**
 * Returns true if the member may run for election. It may if it is a voter, or if its removal from the voter set may
 * not be committed yet.
 *
 * The second case is needed for progress. Voters that have not replicated the removal may need this member's vote, and
 * this member may be the only one whose log is recent enough to win. If elected, it leads until the removal is
 * committed, without counting itself in majorities (Raft dissertation 4.2.2).
 */
import type { Member } from './member.ts';

export function canRunForElection({ isVoter, options, log, local }: Member): boolean {
  if (isVoter || !options.canBeVoter) return isVoter;
  const { offset } = log.voterSets.latest;
  return log.highWatermark <= offset && log.voterSets.before(offset).value.has(local);
}
