/** Builds the views of consumer groups, with their lag in records and in time. */
import { settle, type Kafka } from '@tidelog/client';
import type { GroupOffset, GroupSummary, GroupView } from '../views/groups.ts';
import { readConsumerLag, type PartitionLag } from './consumer-lag.ts';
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
  const { results } = await settle(admin.listConsumerGroupOffsets(groups.map(({ groupId }) => groupId)));
  const positions = groups.map(({ groupId }) => ({ members: [], offsets: results[groupId] }));
  const lags = await readConsumerLag(admin, positions, visibility);
  await times.load(lags.flat().flatMap(firstUnread));
  return groups
    .map(({ groupId, type, state }, index) => {
      const offsets = (lags[index] ?? []).map((one) => offsetView(one, times));
      // Without a response from the coordinator, the group's offsets are unknown, and so is its lag.
      const totals = Object.hasOwn(results, groupId) ? totalsOf(offsets) : { topics: [] };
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
  const { type, state, assignor, members } = await admin.describeGroup(groupId);
  const committed = await admin.listConsumerGroupOffsets([groupId]);
  const [lags = []] = await readConsumerLag(admin, [{ members, offsets: committed[groupId] }], visibility);
  await reader.times.load(lags.flatMap(firstUnread));
  const offsets = lags.map((one) => offsetView(one, reader.times));
  return {
    groupId,
    type,
    state,
    assignor,
    ...totalsOf(offsets),
    members: members.map(({ memberId, clientId, host, assignment }) => {
      const visible = Object.entries(assignment).filter(([topic]) => visibility.canDescribe('TOPIC', topic));
      return { memberId, clientId, host, partitions: visible.map(([topic, partitions]) => ({ topic, partitions })) };
    }),
    offsets,
  };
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
function totalsOf(offsets: readonly GroupOffset[]): Pick<GroupSummary, 'lag' | 'lagMs' | 'topics'> {
  const withCommit = offsets.filter(({ committed }) => committed !== undefined);
  const topics = Array.from(
    Map.groupBy(withCommit, ({ topic }) => topic),
    ([name, partitions]) => ({
      name,
      committed: sumOf(partitions.map(({ committed }) => committed)),
      ...combinedLag(partitions),
    }),
  );
  return { ...combinedLag(withCommit), topics };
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
