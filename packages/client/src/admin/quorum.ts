/** The metadata quorum: who votes, how far each is (KIP-836), and who joins or leaves it (KIP-853). */
import type { Uuid } from '@tidelog/core';
import {
  AddRaftVoter,
  DescribeQuorum,
  ErrorCode,
  RemoveRaftVoter,
  UnregisterBroker,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { brokerTimeout, type AdminOptions } from './items.ts';

export interface QuorumMember {
  readonly nodeId: number;
  /** All zeros where the quorum is older than KIP-853. */
  readonly directoryId: Uuid;
  readonly logEndOffset: number;
  /** Null where the leader does not know. */
  readonly lastFetchAt: Date | null;
  readonly lastCaughtUpAt: Date | null;
}

export interface MetadataQuorum {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly voters: readonly QuorumMember[];
  readonly observers: readonly QuorumMember[];
}

/** A controller, by its node.id and the directory.id of its metadata. */
export interface RaftVoter {
  readonly nodeId: number;
  readonly directoryId: Uuid;
}

export interface NewRaftVoter extends RaftVoter {
  /** Where the other controllers reach it: `[{ name: 'CONTROLLER', host: 'kafka-4', port: 9093 }]` */
  readonly listeners: readonly { readonly name: string; readonly host: string; readonly port: number }[];
}

export async function describeMetadataQuorum(cluster: Cluster, options: AdminOptions): Promise<MetadataQuorum> {
  const what = 'Cannot describe the quorum';
  const request = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };
  const answer = await cluster.request(routeTo.controller, DescribeQuorum, request, options);
  throwIfError(what, answer.errorCode, answer.errorMessage);
  const partition = answer.topics[0]?.partitions[0];
  throwIfError(what, partition?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, partition?.errorMessage);
  const { leaderId = -1, leaderEpoch = -1, highWatermark = -1, currentVoters = [], observers = [] } = partition ?? {};
  return {
    leaderId,
    leaderEpoch,
    highWatermark,
    voters: currentVoters.map(memberOf),
    observers: observers.map(memberOf),
  };
}

export async function addRaftVoter(cluster: Cluster, voter: NewRaftVoter, options: AdminOptions): Promise<void> {
  const { nodeId: voterId, directoryId: voterDirectoryId } = voter;
  const timeoutMs = brokerTimeout(options);
  const request = { clusterId: null, timeoutMs, voterId, voterDirectoryId, listeners: [...voter.listeners] };
  const { errorCode, errorMessage } = await cluster.request(routeTo.controller, AddRaftVoter, request, options);
  throwIfError(`Cannot make controller ${voterId} a voter`, errorCode, errorMessage);
}

export async function removeRaftVoter(cluster: Cluster, voter: RaftVoter, options: AdminOptions): Promise<void> {
  const { nodeId: voterId, directoryId: voterDirectoryId } = voter;
  const request = { clusterId: null, voterId, voterDirectoryId };
  const { errorCode, errorMessage } = await cluster.request(routeTo.controller, RemoveRaftVoter, request, options);
  throwIfError(`Cannot take controller ${voterId} out of the quorum`, errorCode, errorMessage);
}

export async function unregisterBroker(cluster: Cluster, brokerId: number, options: AdminOptions): Promise<void> {
  const { errorCode, errorMessage } = await cluster.request(
    routeTo.controller,
    UnregisterBroker,
    { brokerId },
    options,
  );
  throwIfError(`Cannot unregister broker ${brokerId}`, errorCode, errorMessage);
}

type Answered = ResponseOf<typeof DescribeQuorum>['topics'][number]['partitions'][number]['observers'][number];

function memberOf(member: Answered): QuorumMember {
  const dateOf = (timestamp: number): Date | null => (timestamp < 0 ? null : new Date(timestamp));
  return {
    nodeId: member.replicaId,
    directoryId: member.replicaDirectoryId,
    logEndOffset: member.logEndOffset,
    lastFetchAt: dateOf(member.lastFetchTimestamp),
    lastCaughtUpAt: dateOf(member.lastCaughtUpTimestamp),
  };
}
