/** Computes the lag of consumer groups and share groups per partition. */
import {
  flattenPartitions,
  partitionName,
  settle,
  topicPartitions,
  type Admin,
  type AdminOptions,
  type ByPartition,
  type GroupListing,
  type MemberDescription,
  type OffsetAndMetadata,
  type SharePartitionOffset,
} from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { kindOf, type GroupKind } from './group-kinds.ts';
import { readOffsets } from './offsets.ts';
import { allVisible, type Visibility } from './visibility.ts';

/** A group's position in one partition. */
export interface PartitionLag extends TopicPartition {
  /** The committed offset, or the start offset of a share group. Undefined if the group has none for the partition. */
  readonly committed: number | undefined;
  /** The high watermark, or undefined if the leader is unavailable. */
  readonly end: number | undefined;
  /** The number of records that the group has not finished, or undefined if it is unknown. */
  readonly lag: number | undefined;
  /** The member that the partition is currently assigned to, if any. Always undefined in a share group. */
  readonly member: MemberDescription | undefined;
}

export interface GroupPositions {
  readonly members: readonly MemberDescription[];
  readonly offsets: ByPartition<OffsetAndMetadata> | undefined;
}

/**
 * Returns, for each group in order, the sorted partitions that it has committed offsets for or is assigned. The end
 * offsets of all groups are read with one request per leader.
 */
export async function readConsumerLag(
  admin: Admin,
  groups: readonly GroupPositions[],
  visibility: Visibility = allVisible,
): Promise<PartitionLag[][]> {
  const positions = groups.map((group) =>
    positionsOf(group).filter(({ topic }) => visibility.canDescribe('TOPIC', topic)),
  );
  const ends = await readOffsets(admin, positions.flat(), 'latest');
  return positions.map((partitions) =>
    partitions.map((position) => {
      const { committed } = position;
      const end = ends.get(partitionName(position));
      const lag = committed === undefined || end === undefined ? undefined : Math.max(0, end - committed);
      return { ...position, end, lag };
    }),
  );
}

function positionsOf({ members, offsets = {} }: GroupPositions): Omit<PartitionLag, 'end' | 'lag'>[] {
  const positions = new Map<string, Omit<PartitionLag, 'end' | 'lag'>>();
  for (const { value, ...one } of flattenPartitions(offsets)) {
    positions.set(partitionName(one), { ...one, committed: value.offset, member: undefined });
  }
  for (const member of members) {
    for (const one of topicPartitions(member.assignment)) {
      positions.set(partitionName(one), { ...one, committed: positions.get(partitionName(one))?.committed, member });
    }
  }
  return [...positions.values()].toSorted(byPartition);
}

function byPartition(a: TopicPartition, b: TopicPartition): number {
  if (a.topic === b.topic) return a.partition - b.partition;
  return a.topic < b.topic ? -1 : 1;
}

/** Like `readConsumerLag` for share groups, whose lag is computed by the brokers. */
export async function readShareLag(
  admin: Admin,
  groups: readonly (ByPartition<SharePartitionOffset> | undefined)[],
  visibility: Visibility = allVisible,
): Promise<PartitionLag[][]> {
  const positions = groups.map((offsets = {}) =>
    flattenPartitions(offsets).filter(({ topic }) => visibility.canDescribe('TOPIC', topic)),
  );
  const ends = await readOffsets(admin, positions.flat(), 'latest');
  return positions.map((partitions) =>
    partitions.toSorted(byPartition).map(({ value: { startOffset: committed, lag }, ...partition }) => {
      return { ...partition, committed, lag, end: ends.get(partitionName(partition)), member: undefined };
    }),
  );
}

/** Returns the lag of groups of any type, by group ID. Omits the groups whose offsets cannot be read. */
export async function readListedLag(
  admin: Admin,
  groups: readonly GroupListing[],
  { visibility, ...options }: AdminOptions & { readonly visibility?: Visibility },
): Promise<Map<string, PartitionLag[]>> {
  const idsOf = (kind: GroupKind): string[] =>
    groups.filter((group) => kindOf(group) === kind).map(({ groupId }) => groupId);
  const [{ results: committed }, { results: started }] = await Promise.all([
    settle(admin.listConsumerGroupOffsets(idsOf('consumer'), options)),
    settle(admin.listShareGroupOffsets(idsOf('share'), options)),
  ]);
  const positions = Object.values(committed).map((offsets) => ({ members: [], offsets }));
  const [consumerLags, shareLags] = await Promise.all([
    readConsumerLag(admin, positions, visibility),
    readShareLag(admin, Object.values(started), visibility),
  ]);
  const lags = [...consumerLags, ...shareLags];
  return new Map([...Object.keys(committed), ...Object.keys(started)].map((id, index) => [id, lags[index] ?? []]));
}
