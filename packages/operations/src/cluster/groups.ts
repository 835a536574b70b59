/** Builds the views of consumer groups and share groups, with their lag in records and in time. */
import type { Admin, Kafka, MemberDescription } from '@tidelog/client';
import { must } from '@tidelog/base';
import type { GroupOffset, GroupSummary, GroupView } from '../views/groups.ts';
import { readConsumerLag, readListedLag, readShareLag, type PartitionLag } from './consumer-lag.ts';
import { kindOf, readGroupKind, type GroupKind } from './group-kinds.ts';
import { readTimeLag, totalLag } from './time-lag.ts';
import type { Visibility } from './visibility.ts';

/** Returns all visible groups, sorted by time lag with the highest first. Unknown lag counts as the highest. */
export async function readGroups({ admin, cluster }: Kafka, visibility: Visibility): Promise<GroupSummary[]> {
  const groups = (await admin.listGroups()).filter(({ groupId }) => visibility.canDescribe('GROUP', groupId));
  const lags = await readListedLag(admin, groups, { visibility });
  const times = await readTimeLag(cluster, [...lags.values()].flat());
  return groups
    .map(({ groupId, type, state }) => {
      const offsets = lags.get(groupId)?.map((one) => offsetView(one, times));
      // Without a response from the coordinator, the group's offsets are unknown, and so is its lag.
      const totals = offsets === undefined ? { topics: [] } : totalsOf(offsets, kindOf({ type }));
      return { groupId, type: type.toLowerCase(), state, ...totals };
    })
    .toSorted(byLag);
}

function byLag(a: GroupSummary, b: GroupSummary): number {
  return (
    Number(b.lag === undefined) - Number(a.lag === undefined) ||
    (b.lagMs ?? 0) - (a.lagMs ?? 0) ||
    (b.lag ?? 0) - (a.lag ?? 0) ||
    (a.groupId < b.groupId ? -1 : 1)
  );
}

/** @throws {KafkaError} `GROUP_ID_NOT_FOUND` if the group does not exist. */
export async function readGroup(
  { admin, cluster }: Kafka,
  groupId: string,
  visibility: Visibility,
): Promise<GroupView> {
  const kind = await readGroupKind(admin, groupId);
  const describe = kind === 'share' ? describeShareGroup : describeConsumerGroup;
  const { type, state, assignor, members, lags } = await describe(admin, groupId, visibility);
  const times = await readTimeLag(cluster, lags);
  const offsets = lags.map((one) => offsetView(one, times));
  return {
    groupId,
    type,
    state,
    assignor,
    ...totalsOf(offsets, kind),
    members: members.map(({ memberId, clientId, host, assignment }) => {
      const visible = Object.entries(assignment).filter(([topic]) => visibility.canDescribe('TOPIC', topic));
      return { memberId, clientId, host, partitions: visible.map(([topic, partitions]) => ({ topic, partitions })) };
    }),
    offsets,
  };
}

interface DescribedGroup extends Pick<GroupView, 'type' | 'state' | 'assignor'> {
  readonly members: readonly Pick<MemberDescription, 'memberId' | 'clientId' | 'host' | 'assignment'>[];
  readonly lags: readonly PartitionLag[];
}

async function describeConsumerGroup(admin: Admin, groupId: string, visibility: Visibility): Promise<DescribedGroup> {
  const group = await admin.describeGroup(groupId);
  const offsets = (await admin.listConsumerGroupOffsets([groupId]))[groupId];
  const [lags = []] = await readConsumerLag(admin, [{ members: group.members, offsets }], visibility);
  return { ...group, lags };
}

async function describeShareGroup(admin: Admin, groupId: string, visibility: Visibility): Promise<DescribedGroup> {
  const group = must((await admin.describeShareGroups([groupId]))[groupId]);
  const offsets = (await admin.listShareGroupOffsets([groupId]))[groupId];
  const [lags = []] = await readShareLag(admin, [offsets], visibility);
  return { ...group, type: 'share', lags };
}

function offsetView(position: PartitionLag, times: ReadonlyMap<PartitionLag, number>): GroupOffset {
  const { member, ...offset } = position;
  return { ...offset, lagMs: times.get(position), memberId: member?.memberId };
}

/** Sums the lag by topic and overall. `offsets` must be sorted by topic. */
function totalsOf(offsets: readonly GroupOffset[], kind: GroupKind): Pick<GroupSummary, 'lag' | 'lagMs' | 'topics'> {
  // Count all partitions of a share group. A missing start offset can mean that the partition is unavailable, and the
  // total must then be unknown.
  const counted = offsets.filter(({ committed }) => kind === 'share' || committed !== undefined);
  const topics = Array.from(
    Map.groupBy(counted, ({ topic }) => topic),
    ([name, partitions]) => ({
      name,
      committed: sumOf(partitions.map(({ committed }) => committed)),
      ...totalLag(partitions),
    }),
  );
  return { ...totalLag(counted), topics };
}

function sumOf(values: readonly (number | undefined)[]): number {
  return values.reduce<number>((sum, value = 0) => sum + value, 0);
}
