/** Handles DescribeQuorum, which reports the leader's view of the replication progress of voters and observers. */
import { zeroUuid, type Uuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { isCaughtUp } from './leader-progress.ts';
import type { Member } from './member.ts';
import type { DescribedReplica, DescribeQuorumResponse } from './messages.ts';
import { replicaName, type ReplicaKey } from './voters/replica-key.ts';
import type { Leader } from './states.ts';

export function handleDescribeQuorum(member: Member, token: number): void {
  const { role, log } = member;
  const rejectedVotes = member.rejectedVotes.asOf(member.now);
  const nodes = log.voters.voters.map(({ id, endpoints }) => ({ id, endpoints }));
  if (role.role !== 'leader') {
    const info = member.leaderInfo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const empty = { highWatermark: -1, voters: [], observers: [], nodes, rejectedVotes };
    member.respond(token, { ...info, ...empty, kind: 'describeQuorum' });
    return;
  }
  const voters = log.voters.voters.map((voter) => describeReplica(member, role, voter));
  const observers = [...role.replicas.values()]
    .filter(({ key }) => !log.voters.has(key))
    .map(({ key }) => describeReplica(member, role, key));
  const response: DescribeQuorumResponse = {
    ...member.leaderInfo(),
    kind: 'describeQuorum',
    highWatermark: log.highWatermark,
    voters,
    observers,
    nodes,
    rejectedVotes,
  };
  member.respond(token, response);
}

function describeReplica(member: Member, role: Leader, { id, directoryId }: ReplicaKey): DescribedReplica {
  const { now, local, log } = member;
  if (id === local.id) {
    return { ...local, logEndOffset: log.endOffset, lastFetchAgeMs: 0, lastCaughtUpAgeMs: 0 };
  }
  const progress = role.replicas.get(replicaName({ id, directoryId }));
  return {
    id,
    directoryId: directoryOf(role, { id, directoryId }),
    logEndOffset: progress?.endOffset ?? -1,
    lastFetchAgeMs: now - (progress?.lastFetchAt ?? -Infinity),
    lastCaughtUpAgeMs: now - (progress?.lastCaughtUpAt ?? -Infinity),
  };
}

/** Returns a voter's directory ID. At kraft.version 0 it is known only from the voter's UpdateRaftVoter request. */
function directoryOf(role: Leader, { id, directoryId }: ReplicaKey): string {
  return directoryId === zeroUuid ? (role.voterUpdates.get(id)?.directoryId ?? zeroUuid) : directoryId;
}

/** A voter that has not caught up with the leader within the fetch timeout. */
export interface LaggingVoter extends ReplicaKey {
  /** Set if an observer with the voter's node ID is fetching, which means that the node has a new disk. */
  readonly newDirectoryId: Uuid | undefined;
}

/** Returns an empty list unless this node is the leader. */
export function laggingVoters(member: Member): LaggingVoter[] {
  const { role, log, config } = member;
  if (role.role !== 'leader') return [];
  const replicas = Array.from(role.replicas.values(), ({ key }) => key);
  const observers = replicas.filter((key) => !log.voters.has(key) && isCaughtUp(member, role, key));
  return log.voters.voters
    .filter((voter) => describeReplica(member, role, voter).lastCaughtUpAgeMs > config.fetchTimeoutMs)
    .map(({ id, directoryId }) => ({
      id,
      directoryId,
      newDirectoryId: observers.find((one) => one.id === id)?.directoryId,
    }));
}
