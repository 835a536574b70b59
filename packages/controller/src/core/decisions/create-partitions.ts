/**
 * Applies CreatePartitions, with automatic placement or a manual assignment. The partition count cannot be reduced, and
 * it cannot be changed at all for the coordinators' internal topics.
 */
import { isInternalTopic } from '@tidelog/base';
import type { MetadataRecord, PartitionRecord, TopicImage } from '@tidelog/metadata';
import {
  ErrorCode,
  type CreatePartitions,
  type Rejection,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import type { DecisionContext, SteppedDecision } from '../decision.ts';
import { checkQueuePartitions } from '../topics/job-queue-rules.ts';
import { duplicatesOf } from '../lists.ts';
import { checkAssignment } from '../manual-assignment.ts';
import { maxPartitionsPerRequest } from '../metadata-limits.ts';
import { newPartitionRecord } from '../new-partition.ts';
import { rejection, type MaybeRejection } from '../rejection.ts';
import { checkPartitionPolicy } from '../topics/topic-policy.ts';
import { noneActive, placePartitions } from './create-topics.ts';

export type CreatePartitionsRequest = RequestOf<typeof CreatePartitions>;
type CreatePartitionsTopic = CreatePartitionsRequest['topics'][number];

type CreatePartitionsResponse = ResponseInputOf<typeof CreatePartitions>;

export function* decideCreatePartitions(
  context: DecisionContext,
  request: CreatePartitionsRequest,
): SteppedDecision<CreatePartitionsResponse> {
  const duplicates = duplicatesOf(request.topics.map(({ name }) => name));
  const tooMany = checkPartitionTotal(context, request);
  const records: MetadataRecord[] = [];
  const names = new Set<string>();
  let clusterPartitions = context.index.partitionCount;
  const results: CreatePartitionsResponse['results'][number][] = [];
  for (const topic of request.topics) {
    yield;
    const { name } = topic;
    if (names.has(name)) continue;
    names.add(name);
    const duplicate = duplicates.has(name) ? rejection(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.') : undefined;
    const added = duplicate ?? tooMany ?? addPartitions(context, topic, clusterPartitions);
    const outcome =
      'errorCode' in added
        ? added
        : (context.budget.takeReplicas(added) ?? context.partitionQuota?.take(added.length) ?? added);
    if ('errorCode' in outcome) {
      results.push({ name, ...outcome });
      continue;
    }
    clusterPartitions += outcome.length;
    if (!request.validateOnly) records.push(...outcome);
    results.push({ name, errorCode: ErrorCode.NONE, errorMessage: null });
  }
  return { records, response: { results } };
}

function checkPartitionTotal({ image }: DecisionContext, request: CreatePartitionsRequest): MaybeRejection {
  let added = 0;
  for (const { name, count } of request.topics) {
    const existing = image.topics.get(name)?.partitions.size;
    if (existing !== undefined && count > existing) added += count - existing;
  }
  if (added <= maxPartitionsPerRequest) return undefined;
  const detail = `Excessively large number of partitions per request: ${added} (limit ${maxPartitionsPerRequest})`;
  return rejection(ErrorCode.POLICY_VIOLATION, detail);
}

function addPartitions(
  context: DecisionContext,
  wanted: CreatePartitionsTopic,
  clusterPartitions: number,
): PartitionRecord[] | Rejection {
  const { name, count, assignments } = wanted;
  const topic = context.image.topics.get(name);
  if (topic === undefined) {
    return rejection(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'This server does not host this topic-partition.');
  }
  const existing = topic.partitions.size;
  if (count === existing) return rejection(ErrorCode.INVALID_PARTITIONS, `Topic already has ${count} partition(s).`);
  if (count < existing) {
    const detail = `The topic ${name} currently has ${existing} partition(s); ${count} would not be an increase.`;
    return rejection(ErrorCode.INVALID_PARTITIONS, detail);
  }
  // Another partition count would map groups and transactional IDs to the wrong partitions.
  if (isInternalTopic(name)) {
    const detail = `Cannot add partitions to ${name}: coordinators depend on its partition count (${existing}).`;
    return rejection(ErrorCode.INVALID_PARTITIONS, detail);
  }
  const ofQueue = checkQueuePartitions(context.image.configs.topic(name), count);
  if (ofQueue !== undefined) return ofQueue;
  const added = count - existing;
  if (assignments !== null && assignments.length !== added) {
    const detail = `Attempted to add ${added} partition(s), but ${assignments.length} assignment(s) were specified.`;
    return rejection(ErrorCode.INVALID_REPLICA_ASSIGNMENT, detail);
  }
  const violation = checkPartitionPolicy(context, name, { inTopic: count, inCluster: clusterPartitions + added });
  if (violation !== undefined) return violation;
  const replicationFactor = replicationFactorOf(topic);
  if (assignments === null) {
    return placePartitions(context, { topicId: topic.id, from: existing, count: added, replicationFactor });
  }
  return assigned(
    context,
    topic,
    assignments.map(({ brokerIds }) => brokerIds),
  );
}

/** Returns the replication factor of partition 0, not counting replicas that a reassignment is removing. */
function replicationFactorOf(topic: TopicImage): number {
  const first = topic.partitions.get(0);
  return first === undefined ? 1 : first.replicas.length - first.removingReplicas.length;
}

function assigned(
  context: DecisionContext,
  topic: TopicImage,
  assignments: readonly (readonly number[])[],
): PartitionRecord[] | Rejection {
  const records: PartitionRecord[] = [];
  const from = topic.partitions.size;
  const replicationFactor = replicationFactorOf(topic);
  for (const [at, replicas] of assignments.entries()) {
    const failure = checkAssignment(context, replicas, { replicationFactor });
    if (failure !== undefined) return failure;
    const record = newPartitionRecord(context, { topicId: topic.id, partitionId: from + at, replicas });
    if (record === undefined) return rejection(ErrorCode.INVALID_REPLICA_ASSIGNMENT, noneActive(from + at));
    records.push({ ...record, isManual: true });
  }
  return records;
}
