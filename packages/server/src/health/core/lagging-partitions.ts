/**
 * Distinguishes a slow consumer from a stuck one. A slow consumer often works through one partition while its others
 * wait, so a waiting partition is stalled only if its member is not advancing through old records elsewhere.
 */
import type { GroupLag } from '@tidelog/broker';
import type { Millis } from '@tidelog/base';
import type { GroupReport } from '@tidelog/operations';
import type { UnchangedSince } from './unchanged-since.ts';

type Lagging = Omit<GroupReport['lagging'][number], 'member'> & Pick<GroupLag['partitions'][number], 'member'>;

/** The number of successive commits to one partition that shows a consumer rather than an operator's resets. */
const minCommitsOfConsumer = 3;

/**
 * Returns the stalled partitions first, then those of slow members.
 *
 * A partition without a committed offset has the offset -1. It lags only if the group commits other partitions of the
 * topic, and only by the records that have arrived since its assignment, because a consumer may start at the end.
 */
export function laggingPartitions(
  { groupId, partitions, uncommitted }: Pick<GroupLag, 'groupId' | 'partitions' | 'uncommitted'>,
  stallMs: Millis,
  unchanged: UnchangedSince,
  now: Millis,
): Lagging[] {
  const committedTopics = new Set(partitions.map(({ topic }) => topic));
  const awaited = uncommitted.map(({ topic, partition, member, end }) => {
    const start = unchanged.first(`start ${topic}-${partition} ${member.memberId}`, end);
    return { topic, partition, member, offset: -1, lag: committedTopics.has(topic) ? end - start : 0, lagMs: 0 };
  });
  const slowMembers = new Set<string | undefined>();
  const busyMembers = busyMembersOf({ groupId, partitions }, stallMs, unchanged, now);
  const observed = [...partitions, ...awaited].flatMap(({ lag = 0, lagMs = 0, offset, member, ...one }) => {
    if (lag <= 0) return [];
    const partition = `${one.topic}-${one.partition}`;
    // A consumer that has just joined is neither slow nor stalled, so a new owner restarts the measurements.
    const laggingMs = unchanged.observe(`lag ${partition} ${groupId}`, member?.memberId, now);
    const stalledMs = unchanged.observe(`offset ${partition} ${groupId}`, `${offset} ${member?.memberId}`, now);
    // The records of a consumer that has just stopped also grow old, so use their age at its last commit.
    if (stalledMs < stallMs && Math.min(laggingMs, lagMs - stalledMs) >= stallMs) slowMembers.add(member?.memberId);
    if (stalledMs >= stallMs && busyMembers.has(member?.memberId)) slowMembers.add(member?.memberId);
    return [{ partition, offset, lag, stalledMs, member }];
  });
  if (!hasStandaloneConsumer({ groupId, partitions }, stallMs, unchanged, now)) slowMembers.delete(undefined);
  const rank = ({ lag, isMemberSlow, stalledMs }: Lagging): number => {
    if (lag <= 1) return -1;
    return isMemberSlow ? stallMs : stalledMs;
  };
  return observed
    .map((one) => ({ ...one, isMemberSlow: slowMembers.has(one.member?.memberId) }))
    .toSorted((a, b) => rank(b) - rank(a));
}

/**
 * Returns the members that have committed old records within `stallMs`, even in a partition that they have finished
 * since. A record is old at half of `stallMs`: when a waiting partition reaches the limit, its member is still at
 * records that are newer than the waiting ones.
 */
function busyMembersOf(
  { groupId, partitions }: Pick<GroupLag, 'groupId' | 'partitions'>,
  stallMs: Millis,
  unchanged: UnchangedSince,
  now: Millis,
): Set<string | undefined> {
  const busy = new Set<string | undefined>();
  for (const [memberId, owned] of Map.groupBy(partitions, ({ member }) => member?.memberId)) {
    const advanced = owned.filter(({ topic, partition, offset, lagMs = 0 }) => {
      const oldOffset = lagMs >= stallMs / 2 ? offset : Infinity;
      return offset > (unchanged.previous(`old ${topic}-${partition} ${groupId}`, oldOffset) ?? Infinity);
    });
    const idleMs = unchanged.sinceLast(`busy ${memberId} ${groupId}`, { hasHappened: advanced.length > 0 }, now);
    if (idleMs < stallMs) busy.add(memberId);
  }
  return busy;
}

/**
 * Returns true if a consumer that assigns its own partitions is committing. Its commits are the same requests as an
 * offset reset, so it counts only once it has advanced a partition repeatedly, and then until it pauses for `stallMs`.
 */
function hasStandaloneConsumer(
  { groupId, partitions }: Pick<GroupLag, 'groupId' | 'partitions'>,
  stallMs: Millis,
  unchanged: UnchangedSince,
  now: Millis,
): boolean {
  const unassigned = partitions.filter(({ member }) => member === undefined);
  if (unassigned.length === 0) return false;
  const offsets = unassigned.map(({ topic, partition, offset }) => {
    const key = `${topic}-${partition} ${groupId}`;
    return { key, hasHappened: offset > (unchanged.previous(`committed ${key}`, offset) ?? Infinity) };
  });
  const hasHappened = offsets.some((one) => one.hasHappened);
  if (unchanged.sinceLast(`advanced ${groupId}`, { hasHappened }, now) >= stallMs) return false;
  const commits = offsets.map((one) => unchanged.count(`commits ${one.key}`, one));
  return commits.some((count) => count >= minCommitsOfConsumer);
}
