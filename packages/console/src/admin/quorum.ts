/** The metadata quorum: who leads it, and how far each member is. */
import { throwIfError, routeTo, type Cluster } from '@tidelog/client';
import type { QuorumMember, QuorumView } from '@tidelog/operations/views';
import { DescribeQuorum, ErrorCode, type ResponseOf } from '@tidelog/protocol';
import { parseRejectedVotes } from '@tidelog/raft';

type State = ResponseOf<typeof DescribeQuorum>['topics'][number]['partitions'][number];

export async function readQuorum(cluster: Cluster): Promise<QuorumView> {
  const described = await describeQuorum(cluster);
  const { leaderId, leaderEpoch: epoch, highWatermark, currentVoters, observers, errorMessage } = described;
  const end = currentVoters.find(({ replicaId }) => replicaId === leaderId)?.logEndOffset ?? highWatermark;
  const memberOf =
    (role: QuorumMember['role']) =>
    ({ replicaId, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp }: State['currentVoters'][number]) => ({
      nodeId: replicaId,
      role: replicaId === leaderId ? 'leader' : role,
      endOffset: logEndOffset,
      behind: logEndOffset < 0 ? undefined : Math.max(0, end - logEndOffset),
      lastFetch: lastFetchTimestamp < 0 ? undefined : lastFetchTimestamp,
      lastCaughtUp: lastCaughtUpTimestamp < 0 ? undefined : lastCaughtUpTimestamp,
    });
  const members = [...currentVoters.map(memberOf('voter')), ...observers.map(memberOf('observer'))];
  return {
    leaderId,
    epoch,
    highWatermark,
    members: members.toSorted((a, b) => a.nodeId - b.nodeId),
    rejectedVotes: parseRejectedVotes(errorMessage).toSorted((a, b) => b.time - a.time),
  };
}

/** DescribeCluster names any broker that forwards to the controller; the quorum knows the real one. */
export async function activeController(cluster: Cluster): Promise<number> {
  return (await describeQuorum(cluster)).leaderId;
}

async function describeQuorum(cluster: Cluster): Promise<State> {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const {
    errorCode,
    errorMessage,
    topics: answered,
  } = await cluster.request(routeTo.anyBroker, DescribeQuorum, { topics });
  const state = answered[0]?.partitions[0];
  const code = errorCode || (state?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  throwIfError('Cannot ask the quorum', code, errorMessage ?? state?.errorMessage);
  return state as State;
}
