/** Describes the metadata quorum (KIP-836), changes its voters (KIP-853), and unregisters brokers. */
import { metadataTopic, type Uuid } from '@tidelog/base';
import {
  AddRaftVoter,
  DescribeQuorum,
  ErrorCode,
  RemoveRaftVoter,
  UnregisterBroker,
  UnregisterController,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { brokerTimeout, type AdminOptions } from './items.ts';

/** The replication state of a voter or observer, as the quorum leader sees it. */
export interface QuorumMember {
  /** The node's `node.id`. */
  readonly nodeId: number;
  /** The ID of the node's metadata directory. All zeros if the quorum does not use KIP-853. */
  readonly directoryId: Uuid;
  /** The end offset of the node's metadata log. */
  readonly logEndOffset: number;
  /** The time of the node's last fetch from the leader, or `null` if it is unknown. */
  readonly lastFetchAt: Date | null;
  /** The last time at which the node was caught up with the leader, or `null` if it is unknown. */
  readonly lastCaughtUpAt: Date | null;
}

/** The state of the KRaft metadata quorum. */
export interface QuorumInfo {
  /** The node ID of the quorum leader, which is the active controller. */
  readonly leaderId: number;
  /** The leader's epoch. */
  readonly leaderEpoch: number;
  /** The high watermark of the metadata log. */
  readonly highWatermark: number;
  /** The controllers that vote in elections. */
  readonly voters: readonly QuorumMember[];
  /** The nodes that replicate the metadata log without voting, such as brokers. */
  readonly observers: readonly QuorumMember[];
  /** Diagnostic text from the leader, if any. Tidelog uses it to report recently rejected votes. */
  readonly diagnostics?: string | undefined;
}

/** A controller, identified by its `node.id` and the `directory.id` of its metadata directory. */
export interface RaftVoter {
  /** The controller's `node.id`. */
  readonly nodeId: number;
  /** The `directory.id` of the controller's metadata directory. */
  readonly directoryId: Uuid;
}

/** A controller to add to the quorum. */
export interface NewRaftVoter extends RaftVoter {
  /** The controller's listeners, for example `[{ name: 'CONTROLLER', host: 'kafka-4', port: 9093 }]`. */
  readonly listeners: readonly { readonly name: string; readonly host: string; readonly port: number }[];
}

export async function describeMetadataQuorum(cluster: Cluster, options: AdminOptions): Promise<QuorumInfo> {
  const action = 'Cannot describe the metadata quorum';
  const request = { topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }] };
  const response = await cluster.request(routeTo.anyBroker, DescribeQuorum, request, options);
  throwIfError(action, response.errorCode, response.errorMessage);
  const partition = response.topics[0]?.partitions[0];
  throwIfError(action, partition?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, partition?.errorMessage);
  const { leaderId = -1, leaderEpoch = -1, highWatermark = -1, currentVoters = [], observers = [] } = partition ?? {};
  return {
    leaderId,
    leaderEpoch,
    highWatermark,
    voters: currentVoters.map(memberOf),
    observers: observers.map(memberOf),
    diagnostics: partition?.errorMessage || undefined,
  };
}

export async function addRaftVoter(cluster: Cluster, voter: NewRaftVoter, options: AdminOptions): Promise<void> {
  const { nodeId: voterId, directoryId: voterDirectoryId } = voter;
  const timeoutMs = brokerTimeout(options);
  const request = { clusterId: null, timeoutMs, voterId, voterDirectoryId, listeners: [...voter.listeners] };
  const { errorCode, errorMessage } = await cluster.request(routeTo.controller, AddRaftVoter, request, options);
  throwIfError(`Cannot add controller ${voterId} as a voter`, errorCode, errorMessage);
}

export async function removeRaftVoter(cluster: Cluster, voter: RaftVoter, options: AdminOptions): Promise<void> {
  const { nodeId: voterId, directoryId: voterDirectoryId } = voter;
  const request = { clusterId: null, voterId, voterDirectoryId };
  const { errorCode, errorMessage } = await cluster.request(routeTo.controller, RemoveRaftVoter, request, options);
  throwIfError(`Cannot remove controller ${voterId} from the quorum`, errorCode, errorMessage);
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

export async function unregisterController(
  cluster: Cluster,
  controllerId: number,
  options: AdminOptions,
): Promise<void> {
  const response = await cluster.request(routeTo.controller, UnregisterController, { controllerId }, options);
  throwIfError(`Cannot unregister controller ${controllerId}`, response.errorCode, response.errorMessage);
}

type WireMember = ResponseOf<typeof DescribeQuorum>['topics'][number]['partitions'][number]['observers'][number];

function memberOf(member: WireMember): QuorumMember {
  const dateOf = (timestamp: number): Date | null => (timestamp < 0 ? null : new Date(timestamp));
  return {
    nodeId: member.replicaId,
    directoryId: member.replicaDirectoryId,
    logEndOffset: member.logEndOffset,
    lastFetchAt: dateOf(member.lastFetchTimestamp),
    lastCaughtUpAt: dateOf(member.lastCaughtUpTimestamp),
  };
}
