/** The admin requests that differ between consumer groups and share groups (KIP-932). */
import {
  flattenPartitions,
  KafkaError,
  nestPartitions,
  settle,
  type Admin,
  type ByPartition,
  type GroupListing,
  type SharePartitionOffset,
} from '@tidelog/client';

/** `consumer` covers every group that commits offsets, with the classic protocol or with that of KIP-848. */
export type GroupKind = 'consumer' | 'share';

export const kindOf = ({ type }: Pick<GroupListing, 'type'>): GroupKind =>
  type.toLowerCase() === 'share' ? 'share' : 'consumer';

/** The committed offset of a consumer group or the start offset of a share group. Undefined if there is none yet. */
type GroupOffsets = ByPartition<number | undefined>;

interface GroupRequests {
  /** @throws {ItemsFailedError} `GROUP_ID_NOT_FOUND` if a group does not exist or is of the other kind. */
  describe(admin: Admin, groupIds: readonly string[]): Promise<Record<string, unknown>>;
  /** Returns the offsets by group ID. Those of an unknown group are empty. */
  listOffsets(admin: Admin, groupIds: readonly string[]): Promise<Record<string, GroupOffsets>>;
  alterOffsets(admin: Admin, groupId: string, offsets: ByPartition<number>): Promise<unknown>;
}

export const groupRequests: Readonly<Record<GroupKind, GroupRequests>> = {
  consumer: {
    describe: (admin, groupIds) => admin.describeConsumerGroups(groupIds),
    listOffsets: async (admin, groupIds) =>
      mapOffsets(await admin.listConsumerGroupOffsets(groupIds), ({ offset }) => offset),
    alterOffsets: (admin, groupId, offsets) => admin.alterConsumerGroupOffsets(groupId, offsets),
  },
  share: {
    describe: (admin, groupIds) => admin.describeShareGroups(groupIds),
    listOffsets: async (admin, groupIds) => mapOffsets(await admin.listShareGroupOffsets(groupIds), startOffsetOf),
    alterOffsets: (admin, groupId, offsets) => admin.alterShareGroupOffsets(groupId, offsets),
  },
};

/** Throws if the offset is unknown. A reset would otherwise treat the partition as new and could skip its records. */
function startOffsetOf({ startOffset, error }: SharePartitionOffset): number | undefined {
  if (error === undefined) return startOffset;
  throw new KafkaError(error, `Cannot read a start offset of the share group: ${error}`);
}

function mapOffsets<T>(
  groups: Readonly<Record<string, ByPartition<T>>>,
  offsetOf: (value: T) => number | undefined,
): Record<string, GroupOffsets> {
  return Object.fromEntries(
    Object.entries(groups).map(([groupId, offsets]) => {
      return [groupId, nestPartitions(flattenPartitions(offsets), ({ value }) => offsetOf(value))];
    }),
  );
}

/** Returns the kind of a group. A group that does not exist counts as a consumer group. */
export async function readGroupKind(admin: Admin, groupId: string): Promise<GroupKind> {
  const { results } = await settle(admin.describeShareGroups([groupId]));
  return Object.hasOwn(results, groupId) ? 'share' : 'consumer';
}
