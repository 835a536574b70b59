/**
 * Applies AlterPartition, with which a leader changes the ISR or reports that it has recovered (KIP-497, KIP-841,
 * KIP-966).
 *
 * The order of the checks is part of the protocol. A leader with newer epochs than this controller gets NOT_CONTROLLER.
 * A leader with older epochs gets an epoch error before its proposed ISR is validated.
 */
import {
  changedPartition,
  hasDirectory,
  LeaderRecoveryState,
  type MetadataRecord,
  type PartitionImage,
} from '@tidelog/metadata';
import { type AlterPartition, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { checkBrokerEpoch, type BrokerIdentity } from '../broker-epoch.ts';
import type { Decision, DecisionContext } from '../decision.ts';
import { hasDuplicates } from '../lists.ts';
import { planChange } from '../partition-changes.ts';

/** The broker epoch of an ISR member for which the leader reports none. */
const uncheckedEpoch = -1;

export type AlterPartitionRequest = RequestOf<typeof AlterPartition>;
type TopicData = AlterPartitionRequest['topics'][number];
type PartitionData = TopicData['partitions'][number];

export type AlterPartitionResponse = ResponseInputOf<typeof AlterPartition>;
type PartitionResult = AlterPartitionResponse['topics'][number]['partitions'][number];

export function decideAlterPartition(
  context: DecisionContext,
  request: AlterPartitionRequest,
): Decision<AlterPartitionResponse> {
  const { brokerId, brokerEpoch } = request;
  const failure = checkBrokerEpoch(context, { brokerId, brokerEpoch });
  if (failure !== undefined) {
    return { records: [], response: { errorCode: staleOf(failure.errorCode), topics: [] } };
  }
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const topics = request.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map((proposal) => {
      const key = `${topicId}:${proposal.partitionIndex}`;
      if (seen.has(key)) return failed(proposal, ErrorCode.INVALID_REQUEST);
      seen.add(key);
      return alterPartition(context, { brokerId, topicId, proposal }, records);
    }),
  }));
  return { records, response: { errorCode: ErrorCode.NONE, topics } };
}

/** Maps BROKER_ID_NOT_REGISTERED to STALE_BROKER_EPOCH, the error that a leader expects. */
function staleOf(errorCode: ErrorCode): ErrorCode {
  return errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED ? ErrorCode.STALE_BROKER_EPOCH : errorCode;
}

interface Alteration {
  readonly brokerId: number;
  readonly topicId: string;
  readonly proposal: PartitionData;
}

function alterPartition(context: DecisionContext, alteration: Alteration, records: MetadataRecord[]): PartitionResult {
  const { brokerId, topicId, proposal } = alteration;
  const topic = context.image.topics.getById(topicId);
  if (topic === undefined) return failed(proposal, ErrorCode.UNKNOWN_TOPIC_ID);
  const partition = topic.partitions.get(proposal.partitionIndex);
  if (partition === undefined) return failed(proposal, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const members = membersOf(proposal);
  const errorCode =
    checkEpochs(partition, proposal, brokerId) ?? checkMembers(context, partition, members, proposal) ?? undefined;
  if (errorCode !== undefined) return failed(proposal, errorCode);
  const isr = members.map((member) => member.brokerId);
  const leaderRecoveryState =
    proposal.leaderRecoveryState === LeaderRecoveryState.RECOVERING
      ? LeaderRecoveryState.RECOVERING
      : LeaderRecoveryState.RECOVERED;
  const target = { isr, leaderRecoveryState };
  const change = planChange(context, { topic, partitionId: proposal.partitionIndex, partition, target });
  if (change === undefined) return succeeded(proposal, partition);
  records.push(change);
  const after = changedPartition(partition, change);
  // The new ISR completed a reassignment that changed the leader. The change is applied despite the error.
  if (after.leader !== brokerId) return failed(proposal, ErrorCode.NEW_LEADER_ELECTED);
  return succeeded(proposal, after);
}

/** Returns the members of the proposed ISR. `brokerEpoch` is -1 if the request version has no broker epochs. */
function membersOf({ newIsr, newIsrWithEpochs }: PartitionData): readonly BrokerIdentity[] {
  return newIsrWithEpochs.length > 0
    ? newIsrWithEpochs
    : newIsr.map((brokerId) => ({ brokerId, brokerEpoch: uncheckedEpoch }));
}

function checkEpochs(partition: PartitionImage, proposal: PartitionData, brokerId: number): ErrorCode | undefined {
  const { leaderEpoch, partitionEpoch } = proposal;
  if (leaderEpoch > partition.leaderEpoch || partitionEpoch > partition.partitionEpoch) return ErrorCode.NOT_CONTROLLER;
  if (leaderEpoch < partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (partition.leader !== brokerId) return ErrorCode.INVALID_REQUEST;
  return partitionEpoch < partition.partitionEpoch ? ErrorCode.INVALID_UPDATE_VERSION : undefined;
}

function checkMembers(
  { image }: DecisionContext,
  partition: PartitionImage,
  members: readonly BrokerIdentity[],
  { leaderRecoveryState }: PartitionData,
): ErrorCode | undefined {
  const ids = members.map(({ brokerId }) => brokerId);
  const { RECOVERED, RECOVERING } = LeaderRecoveryState;
  if (hasDuplicates(ids) || !ids.every((id) => partition.replicas.includes(id))) return ErrorCode.INVALID_REQUEST;
  if (!ids.includes(partition.leader)) return ErrorCode.INVALID_REQUEST;
  if (leaderRecoveryState !== RECOVERED && leaderRecoveryState !== RECOVERING) return ErrorCode.INVALID_REQUEST;
  if (leaderRecoveryState === RECOVERING) {
    if (ids.length > 1 || partition.leaderRecoveryState === RECOVERED) return ErrorCode.INVALID_REQUEST;
  }
  const isEligible = ({ brokerId, brokerEpoch }: BrokerIdentity): boolean => {
    const broker = image.cluster.broker(brokerId);
    if (broker === undefined || !image.cluster.isActive(brokerId)) return false;
    // Check the log directory too, because the leader may not know yet that the follower's directory has failed.
    return (brokerEpoch === uncheckedEpoch || broker.epoch === brokerEpoch) && hasDirectory(partition, broker);
  };
  return members.every(isEligible) ? undefined : ErrorCode.INELIGIBLE_REPLICA;
}

function succeeded({ partitionIndex }: PartitionData, partition: PartitionImage): PartitionResult {
  const { leader: leaderId, leaderEpoch, isr, leaderRecoveryState, partitionEpoch } = partition;
  return { partitionIndex, errorCode: ErrorCode.NONE, leaderId, leaderEpoch, isr, leaderRecoveryState, partitionEpoch };
}

function failed({ partitionIndex }: PartitionData, errorCode: ErrorCode): PartitionResult {
  const nothing = { leaderId: 0, leaderEpoch: 0, isr: [], leaderRecoveryState: 0, partitionEpoch: 0 };
  return { partitionIndex, errorCode, ...nothing };
}
