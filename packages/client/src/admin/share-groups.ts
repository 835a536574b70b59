/** Describes share groups (KIP-932), and lists, alters and deletes their start offsets. */
import {
  AlterShareGroupOffsets,
  DeleteShareGroupOffsets,
  DescribeShareGroupOffsets,
  ErrorCode,
  errorName,
  ShareGroupDescribe,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError, type KafkaErrorCode } from '../kafka-error.ts';
import { resolveNewOffsets, type NewOffsets } from './group-offsets.ts';
import { groupBatch, namedAssignment } from './groups.ts';
import { asRecord, asVoid, outcomeOf, runBatch, unwrap, type AdminOptions, type ItemResponse } from './items.ts';
import {
  asNested,
  flattenPartitions,
  groupByTopic,
  nestPartitions,
  partitionResponses,
  type ByPartition,
  type PartitionsByTopic,
} from './partitions.ts';
import { missingPartitionAdvice } from './routing.ts';

/** A member of a share group. */
export interface ShareMemberDescription {
  /** The member ID. */
  readonly memberId: string;
  /** The member's `client.id`. */
  readonly clientId: string;
  /** The address that the member connected from. */
  readonly host: string;
  /** The member epoch. */
  readonly epoch: number;
  /** The topics that the member subscribes to. */
  readonly topics: readonly string[];
  /** The partitions that the member may fetch from. Several members can have the same partition. */
  readonly assignment: PartitionsByTopic;
}

/** The state and members of a share group. */
export interface ShareGroupDescription {
  /** The group ID. */
  readonly groupId: string;
  /** The group state: `Empty` or `Stable`. */
  readonly state: string;
  /** The name of the partition assignor. */
  readonly assignor: string;
  /** The group epoch, which increases when members or subscriptions change. */
  readonly epoch: number;
  /** The current members of the group. */
  readonly members: readonly ShareMemberDescription[];
}

/** A share group's progress in one partition. */
export interface SharePartitionOffset {
  /**
   * The share-partition start offset. The group has finished all records before it. It is `undefined` until the group
   * first fetches from the partition, and if `error` is set.
   */
  readonly startOffset: number | undefined;
  /**
   * The number of offsets from the start offset to the end of the partition that the group has not finished (KIP-1226).
   * It includes acquired records. It is `undefined` if the broker does not know it.
   */
  readonly lag: number | undefined;
  /** The name of the error code that the broker returned for this partition, for example if it has no leader. */
  readonly error: KafkaErrorCode | undefined;
}

export async function describeShareGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  options: AdminOptions,
): Promise<Record<string, ShareGroupDescription>> {
  const batch = groupBatch('Cannot describe share group', groupIds, async (coordinator, ids, attempt) => {
    const request = { groupIds: ids, includeAuthorizedOperations: false };
    const { groups } = await cluster.request(coordinator, ShareGroupDescribe, request, attempt);
    return groups.map((group) => ({ ...group, name: group.groupId, result: descriptionOf(group) }));
  });
  return unwrap(await runBatch(cluster, batch, options), asRecord);
}

function descriptionOf(group: ResponseOf<typeof ShareGroupDescribe>['groups'][number]): ShareGroupDescription {
  const { groupId, groupState: state, assignorName: assignor, groupEpoch: epoch } = group;
  const members = group.members.map(({ memberId, clientId, clientHost: host, ...member }) => {
    const assignment = namedAssignment(member.assignment);
    return { memberId, clientId, host, epoch: member.memberEpoch, topics: member.subscribedTopicNames, assignment };
  });
  return { groupId, state, assignor, epoch, members };
}

export async function listShareGroupOffsets(
  cluster: Cluster,
  groupIds: readonly string[],
  options: AdminOptions,
): Promise<Record<string, ByPartition<SharePartitionOffset>>> {
  const batch = groupBatch('Cannot list the offsets of share group', groupIds, async (coordinator, ids, attempt) => {
    const request = { groups: ids.map((groupId) => ({ groupId, topics: null })) };
    const { groups } = await cluster.request(coordinator, DescribeShareGroupOffsets, request, attempt);
    return groups.map(offsetsOf);
  });
  return unwrap(await runBatch(cluster, batch, options), asRecord);
}

/** The broker reports these errors of the share coordinator per partition. They make the client retry the group. */
const coordinatorErrors: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);

function offsetsOf(
  group: ResponseOf<typeof DescribeShareGroupOffsets>['groups'][number],
): ItemResponse<ByPartition<SharePartitionOffset>> {
  const partitions = group.topics.flatMap(({ topicName: topic, partitions: ofTopic }) => {
    return ofTopic.map((entry) => ({ ...entry, topic, partition: entry.partitionIndex }));
  });
  const result = nestPartitions(partitions, ({ startOffset, lag, errorCode }): SharePartitionOffset => {
    if (errorCode !== ErrorCode.NONE)
      return { startOffset: undefined, lag: undefined, error: errorName(errorCode) as KafkaErrorCode };
    return { startOffset: startOffset < 0 ? undefined : startOffset, lag: lag < 0 ? undefined : lag, error: undefined };
  });
  const { errorCode, errorMessage } = partitions.find((entry) => coordinatorErrors.has(entry.errorCode)) ?? group;
  return { name: group.groupId, errorCode, errorMessage, result };
}

export async function alterShareGroupOffsets(
  cluster: Cluster,
  { groupId, offsets }: { readonly groupId: string; readonly offsets: NewOffsets },
  options: AdminOptions,
): Promise<ByPartition<number>> {
  const action = `Cannot alter the offset of share group ${groupId} for`;
  const resolved = await resolveNewOffsets(cluster, { action, offsets }, options);
  const topics = groupByTopic(flattenPartitions(resolved), ({ partition, value }) => {
    return { partitionIndex: partition, startOffset: value.offset };
  }).map(({ name, partitions }) => ({ topicName: name, partitions }));
  const coordinator = routeTo.groupCoordinator(groupId);
  const response = await cluster.request(coordinator, AlterShareGroupOffsets, { groupId, topics }, options);
  throwIfError(`Cannot alter the offsets of share group ${groupId}`, response.errorCode, response.errorMessage);
  const named = response.responses.map(({ topicName, partitions }) => ({ name: topicName, partitions }));
  const responses = partitionResponses(named, asVoid).map(({ result, ...item }) => ({
    ...item,
    advice: missingPartitionAdvice(cluster, item.errorCode, result),
    result: { ...result, value: resolved[result.topic]?.[result.partition]?.offset ?? -1 },
  }));
  return unwrap(outcomeOf(action, responses), asNested);
}

export async function deleteShareGroupOffsets(
  cluster: Cluster,
  { groupId, topics }: { readonly groupId: string; readonly topics: readonly string[] },
  options: AdminOptions,
): Promise<void> {
  const request = { groupId, topics: topics.map((topicName) => ({ topicName })) };
  const response = await cluster.request(routeTo.groupCoordinator(groupId), DeleteShareGroupOffsets, request, options);
  throwIfError(`Cannot delete offsets of share group ${groupId}`, response.errorCode, response.errorMessage);
  const responses = response.responses.map((topic) => ({ ...topic, name: topic.topicName, result: undefined }));
  unwrap(outcomeOf(`Cannot delete the offsets of share group ${groupId} for topic`, responses), asVoid);
}
