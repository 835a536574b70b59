/** Builds the view of the metadata quorum: its leader and the replication lag of each member. */
import type { Admin, QuorumMember as Member } from '@tidelog/client';
import type { QuorumMember, QuorumView } from '@tidelog/operations/views';
import { parseRejectedVotes } from '@tidelog/raft';

export async function readQuorum(admin: Admin): Promise<QuorumView> {
  const { leaderId, leaderEpoch, highWatermark, voters, observers, diagnostics } = await admin.describeMetadataQuorum();
  const end = voters.find(({ nodeId }) => nodeId === leaderId)?.logEndOffset ?? highWatermark;
  const viewOf = (member: Member, role: QuorumMember['role']): QuorumMember => ({
    nodeId: member.nodeId,
    role: member.nodeId === leaderId ? 'leader' : role,
    endOffset: member.logEndOffset,
    lag: member.logEndOffset < 0 ? undefined : Math.max(0, end - member.logEndOffset),
    lastFetch: member.lastFetchAt?.getTime(),
    lastCaughtUp: member.lastCaughtUpAt?.getTime(),
  });
  const members = [...voters.map((one) => viewOf(one, 'voter')), ...observers.map((one) => viewOf(one, 'observer'))];
  return {
    leaderId,
    epoch: leaderEpoch,
    highWatermark,
    members: members.toSorted((a, b) => a.nodeId - b.nodeId),
    rejectedVotes: parseRejectedVotes(diagnostics ?? null).toSorted((a, b) => b.time - a.time),
  };
}
