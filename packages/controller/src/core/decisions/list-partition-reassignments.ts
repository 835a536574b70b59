/** Lists the reassignments in progress, for all partitions or the requested ones (ListPartitionReassignments). */
import type { TopicImage } from '@tidelog/metadata';
import { ErrorCode, type ListPartitionReassignments, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { Decision, DecisionContext } from '../decision.ts';
import { topicsOf } from '../partition-changes.ts';

type ListPartitionReassignmentsResponse = ResponseInputOf<typeof ListPartitionReassignments>;
type OngoingReassignment = ListPartitionReassignmentsResponse['topics'][number]['partitions'][number];

export function decideListPartitionReassignments(
  context: DecisionContext,
  request: RequestOf<typeof ListPartitionReassignments>,
): Decision<ListPartitionReassignmentsResponse> {
  const topics: ListPartitionReassignmentsResponse['topics'][number][] = [];
  const add = (topic: TopicImage | undefined, wanted?: readonly number[]): void => {
    const partitions = topic === undefined ? [] : ongoing(topic, wanted);
    if (topic !== undefined && partitions.length > 0) topics.push({ name: topic.name, partitions });
  };
  if (request.topics === null) {
    for (const topic of topicsOf(context, context.index.reassigning.topics())) add(topic);
  } else {
    for (const { name, partitionIndexes } of request.topics) add(context.image.topics.get(name), partitionIndexes);
  }
  return { records: [], response: { errorCode: ErrorCode.NONE, errorMessage: null, topics } };
}

function ongoing(topic: TopicImage, wanted: readonly number[] | undefined): OngoingReassignment[] {
  const reassignments: OngoingReassignment[] = [];
  for (const [partitionIndex, { replicas, addingReplicas, removingReplicas }] of topic.partitions) {
    if (addingReplicas.length === 0 && removingReplicas.length === 0) continue;
    if (wanted !== undefined && !wanted.includes(partitionIndex)) continue;
    reassignments.push({ partitionIndex, replicas, addingReplicas, removingReplicas });
  }
  return reassignments;
}
