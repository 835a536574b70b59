/** Builds the views of consumer groups and share groups, with their lag in records and in time. */
import type { Admin, Kafka, MemberDescription } from '@tidelog/client';
import { must } from '@tidelog/core';
import type { GroupOffset, GroupSummary, GroupView } from '../views/groups.ts';
import { readConsumerLag, readListedLag, readShareLag, type PartitionLag } from './consumer-lag.ts';
import { kindOf, readGroupKind, type GroupKind } from './group-kinds.ts';
import type { RecordPosition, RecordTimestampCache } from './record-timestamp-cache.ts';
import type { Visibility } from './visibility.ts';

export interface GroupReader {
  readonly kafka: Kafka;
  readonly times: RecordTimestampCache;
}

/** Returns all visible groups, sorted by time lag with the highest first. Unknown lag counts as the highest. */
export async function readGroups(
  { kafka: { admin }, times }: GroupReader,
  visibility: Visibility,
): Promise<GroupSummary[]> {
  const groups = (await admin.listGroups()).filter(({ groupId }) => visibility.canDescribe('GROUP', groupId));
  const lags = await readListedLag(admin, groups, { visibility });
  await times.load([...lags.values()].flat().flatMap(firstUnread));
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
export async function readGroup(reader: GroupReader, groupId: string, visibility: Visibility): Promise<GroupView> {
  const { admin } = reader.kafka;
  const kind = await readGroupKind(admin, groupId);
  const describe = kind === 'share' ? describeShareGroup : describeConsumerGroup;
  const { type, state, assignor, members, lags } = await describe(admin, groupId, visibility);
  await reader.times.load(lags.flatMap(firstUnread));
  const offsets = lags.map((one) => offsetView(one, reader.times));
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

/** Returns the position of the first unconsumed record, or nothing if the group has no lag in the partition. */
function firstUnread({ topic, partition, committed, lag = 0 }: PartitionLag): RecordPosition[] {
  return committed === undefined || lag === 0 ? [] : [{ topic, partition, offset: committed }];
}

function offsetView(position: PartitionLag, times: RecordTimestampCache): GroupOffset {
  const { member, ...offset } = position;
  const [timestamp] = firstUnread(position).map((record) => times.get(record));
  const ageMs = timestamp === undefined ? undefined : Math.max(0, Date.now() - timestamp);
  return { ...offset, lagMs: offset.lag === 0 ? 0 : ageMs, memberId: member?.memberId };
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
      ...combinedLag(partitions),
    }),
  );
  return { ...combinedLag(counted), topics };
}

/** The combined lag is unknown if the lag of any partition is, because a partial sum would hide a backlog. */
function combinedLag(partitions: readonly GroupOffset[]): Pick<GroupSummary, 'lag' | 'lagMs'> {
  if (partitions.some(({ lag }) => lag === undefined)) return {};
  const lagging = partitions.filter(({ lag }) => lag !== 0);
  if (lagging.length === 0) return { lag: 0, lagMs: 0 };
  return { lag: sumOf(lagging.map(({ lag }) => lag)), lagMs: maxOf(lagging.map(({ lagMs }) => lagMs)) };
}

function sumOf(values: readonly (number | undefined)[]): number {
  return values.reduce<number>((sum, value = 0) => sum + value, 0);
}

/** Returns undefined if all values are undefined. */
function maxOf(values: readonly (number | undefined)[]): number | undefined {
  return values.reduce((max, value) => (value === undefined ? max : Math.max(max ?? 0, value)), undefined);
}
