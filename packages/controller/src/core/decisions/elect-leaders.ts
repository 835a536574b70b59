/**
 * Applies ElectLeaders (KIP-183, KIP-460), which runs preferred or unclean leader elections. If the request covers all
 * partitions, the response lists only those that needed an election.
 */
import { getOrCreate } from '@tidelog/base';
import {
  DirectoryId,
  type MetadataRecord,
  type PartitionChangeRecord,
  type PartitionImage,
  type TopicImage,
} from '@tidelog/metadata';
import { ErrorCode, type ElectLeaders, type Rejection, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { DecisionContext, SteppedDecision } from '../decision.ts';
import { noLeader, type Election } from '../partition-change.ts';
import { defaultDirectory, planChange, topicsOf } from '../partition-changes.ts';
import { rejection } from '../rejection.ts';

export type ElectLeadersResponse = ResponseInputOf<typeof ElectLeaders>;
type PartitionResult = ElectLeadersResponse['replicaElectionResults'][number]['partitionResult'][number];

type RequestedElection = Extract<Election, 'preferred' | 'unclean'>;

const electionTypes: readonly RequestedElection[] = ['preferred', 'unclean'];

export function* decideElectLeaders(
  context: DecisionContext,
  request: RequestOf<typeof ElectLeaders>,
): SteppedDecision<ElectLeadersResponse> {
  const election = electionTypes[request.electionType];
  if (election === undefined) {
    const response = { errorCode: ErrorCode.INVALID_REQUEST, replicaElectionResults: [] };
    return { records: [], response };
  }
  const records: MetadataRecord[] = [];
  const results = new Map<string, PartitionResult[]>();
  const isForAll = request.topicPartitions === null;
  for (const { topic, partitionId } of isForAll ? candidates(context, election) : named(request)) {
    yield;
    const outcome = electLeader(context, { topic, partitionId, election });
    if (isForAll && 'errorCode' in outcome && outcome.errorCode === ErrorCode.ELECTION_NOT_NEEDED) continue;
    const of = getOrCreate(results, topic, () => []);
    if ('errorCode' in outcome) of.push({ partitionId, ...outcome });
    else {
      records.push(...outcome);
      of.push({ partitionId, errorCode: ErrorCode.NONE, errorMessage: null });
    }
  }
  const replicaElectionResults = [...results].map(([topic, partitionResult]) => ({ topic, partitionResult }));
  return {
    records,
    response: { errorCode: ErrorCode.NONE, replicaElectionResults },
    divisible: true,
  };
}

interface NamedPartition {
  readonly topic: string;
  readonly partitionId: number;
}

/** Yields the requested partitions without duplicates. */
function* named({ topicPartitions }: RequestOf<typeof ElectLeaders>): Generator<NamedPartition> {
  const seen = new Set<string>();
  for (const { topic, partitions } of topicPartitions ?? []) {
    for (const partitionId of partitions) {
      const key = `${topic}:${partitionId}`;
      if (seen.has(key)) continue;
      seen.add(key);
      yield { topic, partitionId };
    }
  }
}

function* candidates(context: DecisionContext, election: RequestedElection): Generator<NamedPartition> {
  const { imbalanced, leaderless } = context.index;
  for (const topic of topicsOf(context, (election === 'preferred' ? imbalanced : leaderless).topics())) {
    for (const partitionId of topic.partitions.keys()) yield { topic: topic.name, partitionId };
  }
}

interface Wanted extends NamedPartition {
  readonly election: RequestedElection;
}

function electLeader(
  context: DecisionContext,
  { topic: name, partitionId, election }: Wanted,
): MetadataRecord[] | Rejection {
  const topic = context.image.topics.get(name);
  if (topic === undefined) return rejection(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${name}`);
  const partition = topic.partitions.get(partitionId);
  if (partition === undefined) {
    return rejection(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such partition as ${name}-${partitionId}`);
  }
  return isNeeded(partition, election)
    ? elected(context, { topic, partitionId, partition, election })
    : rejection(ErrorCode.ELECTION_NOT_NEEDED, `Leader election not needed for ${name}-${partitionId}`);
}

function isNeeded({ leader, replicas }: PartitionImage, election: RequestedElection): boolean {
  return election === 'preferred' ? leader !== replicas[0] : leader === noLeader;
}

interface Candidate {
  readonly topic: TopicImage;
  readonly partitionId: number;
  readonly partition: PartitionImage;
  readonly election: RequestedElection;
}

function elected(context: DecisionContext, candidate: Candidate): MetadataRecord[] | Rejection {
  const change = planChange(context, candidate) ?? planEmptyLeader(context, candidate);
  const isElected =
    candidate.election === 'preferred'
      ? change?.leader === candidate.partition.replicas[0]
      : change?.leader !== undefined && change.leader !== noLeader;
  if (change !== undefined && isElected) return [change];
  return candidate.election === 'preferred'
    ? rejection(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, 'The preferred leader is offline, demoted or not in the ISR.')
    : rejection(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, 'No replica of the partition is available.');
}

/** Elects an empty replica. This is the last resort of an unclean election that an operator has requested. */
function planEmptyLeader(context: DecisionContext, candidate: Candidate): PartitionChangeRecord | undefined {
  const { replicas, directories } = candidate.partition;
  const empty = replicas.find((id, at) => directories[at] === DirectoryId.EMPTY && context.image.cluster.isActive(id));
  if (candidate.election !== 'unclean' || empty === undefined) return undefined;
  const target = { directories: new Map([[empty, defaultDirectory(context, empty)]]) };
  return planChange(context, { ...candidate, target });
}
