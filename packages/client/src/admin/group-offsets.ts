/** Lists, alters and deletes the committed offsets of consumer groups. */
import { partitionName, type Uuid } from '@tidelog/base';
import { ErrorCode, OffsetCommit, OffsetDelete, OffsetFetch } from '@tidelog/protocol';
import { checkOptions } from '../check-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { checkedPartitions, invalidArgument, isOffset } from './arguments.ts';
import {
  adminOptionNames,
  asRecord,
  asVoid,
  outcomeOf,
  runBatch,
  throwFirstFailure,
  unwrap,
  type AdminOptions,
  type ItemResponse,
} from './items.ts';
import { checkOffsetSpec, isOffsetSpec, listOffsets, type OffsetSpec } from './offsets.ts';
import {
  asNested,
  flattenPartitions,
  groupByTopic,
  nestPartitions,
  partitionResponses,
  topicPartitions,
  type ByPartition,
  type PartitionsByTopic,
} from './partitions.ts';
import { currentTopic, missingPartitionAdvice } from './routing.ts';

/** A group's committed position in one partition. */
export interface OffsetAndMetadata {
  /** The offset of the next record that the group will consume. */
  readonly offset: number;
  /** The string that the consumer committed with the offset, if any. */
  readonly metadata: string | null;
}

/** An offset to commit, optionally with metadata. */
export type NewOffset = number | { readonly offset: number; readonly metadata?: string | null | undefined };

/**
 * The offsets to commit, by topic name. Each value is either a position to look up in all partitions, such as
 * `'earliest'`, or explicit offsets by partition number.
 */
export type NewOffsets<Offset = number> = Readonly<Record<string, OffsetSpec | Readonly<Record<number, Offset>>>>;

/** Options for `Admin.listConsumerGroupOffsets`. */
export interface ListGroupOffsetsOptions extends AdminOptions {
  /**
   * Waits for the open transactions that are changing the group's offsets (KIP-447). If the time limit passes first,
   * the group fails with `UNSTABLE_OFFSET_COMMIT`. It does not wait for the first commit of a partition.
   * @defaultValue `false`
   */
  readonly requireStable?: boolean | undefined;
}

export async function listConsumerGroupOffsets(
  cluster: Cluster,
  groupIds: readonly string[],
  { requireStable = false, ...options }: ListGroupOffsetsOptions,
): Promise<Record<string, ByPartition<OffsetAndMetadata>>> {
  checkOptions<ListGroupOffsetsOptions>('admin', options, { ...adminOptionNames, requireStable: true });
  type Responses = ItemResponse<ByPartition<OffsetAndMetadata>>[];
  const send = async (coordinator: RequestTarget, ids: string[], attempt: AdminOptions): Promise<Responses> => {
    const [firstId = '', ...otherIds] = ids;
    const groups = ids.map((groupId) => ({ groupId, topics: null }));
    const request = (version: number) => ({ ...(version >= 8 ? { groups } : groups[0]), requireStable });
    const response = await cluster.request(coordinator, OffsetFetch, request, attempt);
    if (response.groups.length > 0) return await Promise.all(response.groups.map((one) => offsetsOf(cluster, one)));
    // Before version 8 (KIP-709), an OffsetFetch request holds only one group, so send a separate request for each of
    // the other groups.
    const others = await Promise.all(otherIds.map((groupId) => send(coordinator, [groupId], attempt)));
    return [await offsetsOf(cluster, { ...response, groupId: firstId }), ...others.flat()];
  };
  const action = 'Cannot list the offsets of group';
  const batch = { action, items: groupIds, nameOf: String, targetOf: routeTo.groupCoordinator, send };
  return unwrap(await runBatch(cluster, batch, options), asRecord);
}

/** A topic in a response. Newer versions leave the name empty and give the topic ID instead. */
interface WireTopic<Partition> {
  readonly name: string;
  readonly topicId?: Uuid;
  readonly partitions: readonly (Partition & { readonly partitionIndex: number; readonly errorCode: number })[];
}

interface WireGroup {
  readonly groupId: string;
  readonly errorCode: number;
  readonly topics: readonly WireTopic<{ readonly committedOffset: number; readonly metadata: string | null }>[];
}

async function offsetsOf(
  { metadata: cache }: Cluster,
  { groupId, errorCode, topics }: WireGroup,
): Promise<ItemResponse<ByPartition<OffsetAndMetadata>>> {
  const nameOf = ({ name, topicId }: WireTopic<unknown>): string | undefined =>
    name === '' && topicId !== undefined ? cache.image.nameOf(topicId) : name;
  if (topics.some((topic) => nameOf(topic) === undefined)) await cache.refreshAll();
  const committed = topics.flatMap((one) => {
    const topic = nameOf(one);
    // Skip a topic whose ID is still unknown after the metadata refresh. It was deleted, so its offsets are
    // meaningless.
    if (topic === undefined) return [];
    return one.partitions
      .filter((entry) => entry.errorCode !== ErrorCode.NONE || entry.committedOffset >= 0)
      .map((entry) => ({ topic, partition: entry.partitionIndex, ...entry }));
  });
  const result = nestPartitions(committed, ({ committedOffset: offset, metadata }) => ({ offset, metadata }));
  // A partition's error fails its group, because an omitted partition would appear to have no committed offset.
  const failed = committed.find((entry) => entry.errorCode !== ErrorCode.NONE);
  return { name: groupId, errorCode: failed?.errorCode ?? errorCode, result };
}

export async function alterConsumerGroupOffsets(
  cluster: Cluster,
  { groupId, offsets }: { readonly groupId: string; readonly offsets: NewOffsets<NewOffset> },
  options: AdminOptions,
): Promise<ByPartition<number>> {
  const action = `Cannot alter the offset of group ${groupId} for`;
  const resolved = await resolveNewOffsets(cluster, { action, offsets }, options);
  const topics = await Promise.all(
    Object.entries(resolved).map(async ([name, partitions]) => ({
      name,
      topicId: (await currentTopic(cluster, name, options)).topicId,
      partitions: Object.entries(partitions).map(([partition, { offset, metadata }]) => {
        return { partitionIndex: Number(partition), committedOffset: offset, committedMetadata: metadata };
      }),
    })),
  );
  const request = { groupId, memberId: '', topics };
  const response = await cluster.request(routeTo.groupCoordinator(groupId), OffsetCommit, request, options);
  const names = new Map(topics.map(({ name, topicId }) => [topicId, name]));
  const named = response.topics.map((topic) => ({ ...topic, name: topic.name || (names.get(topic.topicId) ?? '') }));
  const responses = partitionResponses(named, () => -1).map(({ errorCode, result }) => ({
    name: partitionName(result),
    // Report UNKNOWN_MEMBER_ID as NON_EMPTY_GROUP. The coordinator returns it when a non-member commits offsets for a
    // group that has members.
    errorCode: errorCode === ErrorCode.UNKNOWN_MEMBER_ID ? ErrorCode.NON_EMPTY_GROUP : errorCode,
    advice: missingPartitionAdvice(cluster, errorCode, result),
    result: { ...result, value: resolved[result.topic]?.[result.partition]?.offset ?? -1 },
  }));
  return unwrap(outcomeOf(action, responses), asNested);
}

/** Rejects negative offsets too. The coordinator would store them, and consumers treat them as no committed offset. */
function checkNewOffsets(action: string, offsets: NewOffsets<NewOffset>): void {
  for (const [topic, ofTopic] of Object.entries(offsets)) {
    if (isOffsetSpec(ofTopic)) {
      checkOffsetSpec(`${action} ${topic}`, ofTopic);
      continue;
    }
    const listed = checkedPartitions(action, { [topic]: ofTopic });
    const invalid = listed.find(({ value }) => !isOffset(withMetadata(value).offset));
    if (invalid === undefined) continue;
    const argument = { action: `${action} ${partitionName(invalid)}`, name: 'offset', value: invalid.value };
    throw invalidArgument(argument, "an integer of at least 0, or 'earliest' or 'latest' for the whole topic");
  }
}

/** Validates new offsets and replaces each offset spec with the offsets that it refers to. */
export async function resolveNewOffsets(
  cluster: Cluster,
  { action, offsets }: { readonly action: string; readonly offsets: NewOffsets<NewOffset> },
  options: AdminOptions,
): Promise<ByPartition<OffsetAndMetadata>> {
  checkNewOffsets(action, offsets);
  const specs = Object.entries(offsets).filter((entry): entry is [string, OffsetSpec] => isOffsetSpec(entry[1]));
  const found = flattenPartitions(
    await listOffsets(cluster, Object.fromEntries(specs), options).catch(throwFirstFailure),
  );
  // An empty partition has no record with the highest timestamp, so its lookup returns -1. Use its start instead.
  const empty = nestPartitions(
    found.filter(({ value }) => value < 0),
    (): OffsetSpec => 'earliest',
  );
  const starts = flattenPartitions(await listOffsets(cluster, empty, options).catch(throwFirstFailure));
  const all = { ...offsets, ...nestPartitions([...found, ...starts], ({ value }) => value) };
  return nestPartitions(flattenPartitions(all as ByPartition<NewOffset>), ({ value }) => withMetadata(value));
}

function withMetadata(given: NewOffset): OffsetAndMetadata {
  const { offset, metadata = '' } = typeof given === 'object' && given !== null ? given : { offset: given };
  return { offset, metadata };
}

export async function deleteConsumerGroupOffsets(
  cluster: Cluster,
  { groupId, partitions }: { readonly groupId: string; readonly partitions: PartitionsByTopic },
  options: AdminOptions,
): Promise<void> {
  const topics = groupByTopic(topicPartitions(partitions), ({ partition }) => ({ partitionIndex: partition }));
  const response = await cluster.request(routeTo.groupCoordinator(groupId), OffsetDelete, { groupId, topics }, options);
  throwIfError(`Cannot delete offsets of group ${groupId}`, response.errorCode);
  const responses = partitionResponses(response.topics, asVoid).map((one) => {
    return { ...one, advice: missingPartitionAdvice(cluster, one.errorCode, one.result) };
  });
  unwrap(outcomeOf(`Cannot delete the offset of group ${groupId} for`, responses), asVoid);
}
