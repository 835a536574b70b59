/** Plans and commits offset resets of consumer groups and share groups, for the CLI and the admin API. */
import {
  flattenPartitions,
  KafkaError,
  nestPartitions,
  partitionName,
  settle,
  type Admin,
  type OffsetSpec,
} from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import type { OffsetChange } from '../views/groups.ts';
import { offsetAfter, type ResetTarget } from './core/reset-offset.ts';
import { groupRequests, type GroupKind } from './group-kinds.ts';
import { dateOf } from './offsets.ts';

export interface ResetRequest {
  readonly kind: GroupKind;
  readonly groupIds: readonly string[];
  readonly target: ResetTarget;
  /** If undefined, each group's reset covers the partitions that it has committed offsets for. */
  readonly partitions: readonly TopicPartition[] | undefined;
}

/**
 * Returns the new offsets by group ID without committing them.
 * @throws {KafkaError} `INVALID_REQUEST` for a shift without a committed offset, `GROUP_ID_NOT_FOUND` if all
 * topics of a group that does not exist are selected or the group is of the other kind, or the error of a failed
 * offset lookup.
 */
export async function planOffsetReset(admin: Admin, request: ResetRequest): Promise<Map<string, OffsetChange[]>> {
  const { groupIds, target } = request;
  const requests = groupRequests[request.kind];
  const committed = await requests.listOffsets(admin, groupIds);
  const partitionsOf = (groupId: string): readonly TopicPartition[] =>
    request.partitions ?? flattenPartitions(committed[groupId] ?? {});
  const hasNoOffsets = (groupId: string): boolean => flattenPartitions(committed[groupId] ?? {}).length === 0;
  // Listing offsets reports no error for an unknown group, so describe the groups that have nothing to reset. A reset
  // of explicit partitions may create its group, as in Kafka.
  await requests.describe(
    admin,
    groupIds.filter((groupId) => partitionsOf(groupId).length === 0),
  );
  await rejectOtherKind(admin, request.kind, groupIds.filter(hasNoOffsets));
  const all = groupIds.flatMap(partitionsOf);
  const list = (spec: OffsetSpec) =>
    admin.listOffsets(
      nestPartitions(all, () => spec),
      { retry: false },
    );
  const [starts, ends, atTimes] = await Promise.all([
    list('earliest'),
    list('latest'),
    target.kind === 'time' ? list(dateOf(target.timestamp)) : undefined,
  ]);
  const plan = (groupId: string, { topic, partition }: TopicPartition): OffsetChange => {
    const [start = 0, end = 0, atTime] = [starts, ends, atTimes].map((offsets) => offsets?.[topic]?.[partition]);
    const before = committed[groupId]?.[topic]?.[partition];
    const after = offsetAfter(target, { start, end, atTime, committed: before });
    if (after !== undefined) return { topic, partition, before: before ?? null, after, end };
    const problem = `Cannot shift the offset of ${partitionName({ topic, partition })}`;
    const reason = `group ${groupId} has no committed offset for it. Reset it to an offset or a time instead`;
    throw new KafkaError('INVALID_REQUEST', `${problem}: ${reason}`);
  };
  return new Map(groupIds.map((groupId) => [groupId, partitionsOf(groupId).map((one) => plan(groupId, one))]));
}

/** A group of the other kind has no offsets to list, like a new one, but its reset would fail. */
async function rejectOtherKind(admin: Admin, kind: GroupKind, groupIds: readonly string[]): Promise<void> {
  const other = kind === 'share' ? 'consumer' : 'share';
  const { results } = await settle(groupRequests[other].describe(admin, groupIds));
  const [groupId] = Object.keys(results);
  if (groupId === undefined) return;
  throw new KafkaError('GROUP_ID_NOT_FOUND', `Cannot reset ${groupId} as a ${kind} group: it is a ${other} group`);
}

/** @throws {KafkaError} `NON_EMPTY_GROUP` if the group has members. */
export async function commitOffsetReset(
  admin: Admin,
  { kind, groupId }: { readonly kind: GroupKind; readonly groupId: string },
  plan: readonly OffsetChange[],
): Promise<void> {
  const offsets = nestPartitions(plan, ({ after }) => after);
  if (plan.length > 0) await groupRequests[kind].alterOffsets(admin, groupId, offsets);
}
