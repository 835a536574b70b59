/** Computes consumer lag per partition from committed offsets and end offsets. */
import {
  flattenPartitions,
  partitionName,
  topicPartitions,
  type Admin,
  type ByPartition,
  type MemberDescription,
  type OffsetAndMetadata,
} from '@tidelog/client';
import type { TopicPartition } from '@tidelog/core';
import { readOffsets } from './offsets.ts';
import { allVisible, type Visibility } from './visibility.ts';

/** A group's position in one partition. */
export interface PartitionLag extends TopicPartition {
  /** Undefined if the partition is assigned but the group has not committed an offset for it. */
  readonly committed: number | undefined;
  /** The high watermark, or undefined if the leader is unavailable. */
  readonly end: number | undefined;
  /** The number of records between the committed offset and the end, or undefined if either is unknown. */
  readonly lag: number | undefined;
  /** The member that the partition is currently assigned to, if any. */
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
  return [...positions.values()].toSorted((a, b) => {
    return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;
  });
}
