import { expect, test } from 'vitest';
import { laggingPartitions } from './lagging-partitions.ts';
import { UnchangedSince } from './unchanged-since.ts';

const member = { memberId: 'm', clientId: 'c', clientHost: 'h', isAwaited: false, partitions: new Map() };

test.each([
  ['advances through old records', true, { offset: 50, lagMs: 90_000 }],
  ['keeps up with new records', false, { offset: 50, lagMs: 2000 }],
  ['does not advance', false, { offset: 0, lagMs: 90_000 }],
])('a consumer with a waiting partition that %s in another one is slow: %s', (_, isMemberSlow, other) => {
  const unchanged = new UnchangedSince();
  const waiting = { groupId: 'g', topic: 't', partition: 0, offset: 0, lag: 9, lagMs: 90_000, member };
  const observe = (now: number, change: object) => {
    unchanged.nextRound();
    const partitions = [waiting, { ...waiting, partition: 1, ...change }];
    return laggingPartitions({ groupId: 'g', partitions, uncommitted: [] }, 30_000, unchanged, now)[0];
  };
  expect(observe(0, { lagMs: other.lagMs })).toMatchObject({ stalledMs: 0, isMemberSlow: false });
  expect(observe(40_000, other)).toMatchObject({ partition: 't-0', stalledMs: 40_000, isMemberSlow });
});

test.each([
  ['lags by its new records', 't', 105, [{ partition: 't-1', offset: -1, lag: 5, stalledMs: 40_000 }]],
  ['does not lag by the records before its assignment', 't', 100, []],
  ['does not lag if the group never commits its topic', 'other', 105, []],
])('a partition without a committed offset %s', (_, committedTopic, lastEnd, expected) => {
  const unchanged = new UnchangedSince();
  const partitions = [{ groupId: 'g', topic: committedTopic, partition: 0, offset: 7, lag: 0, lagMs: 0, member }];
  const rounds = [100, lastEnd, lastEnd].map((end, round) => {
    unchanged.nextRound();
    const uncommitted = [{ topic: 't', partition: 1, member, end }];
    return laggingPartitions({ groupId: 'g', partitions, uncommitted }, 30_000, unchanged, round * 40_000);
  });
  expect(rounds.at(-1)).toMatchObject(expected);
});

/** Observes one member every five seconds, and returns the seconds at which a partition counts as stalled. */
function stalledSeconds(stateAt: (second: number) => { offset: number; lag: number; lagMs: number }[]): number[] {
  const unchanged = new UnchangedSince();
  const seconds = Array.from({ length: 25 }, (_, round) => 5 * round);
  return seconds.filter((second) => {
    unchanged.nextRound();
    const common = { groupId: 'g', topic: 't', member: undefined };
    const partitions = stateAt(second).map((state, partition) => ({ ...common, partition, ...state }));
    const lagging = laggingPartitions({ groupId: 'g', partitions, uncommitted: [] }, 30_000, unchanged, second * 1000);
    return lagging.some(({ stalledMs, isMemberSlow }) => stalledMs >= 30_000 && !isMemberSlow);
  });
}

const waitingAt = (second: number) => ({ offset: 0, lag: 500, lagMs: second * 1000 });

test('a consumer that works through a new backlog, one partition at a time, is never stalled', () => {
  const committed = (second: number, start: number): number => Math.max(0, Math.min(50, second - start));
  const partitionAt = (second: number, start: number) => {
    const offset = committed(second - (second % 10), start);
    return { offset, lag: 50 - offset, lagMs: offset === 50 ? 0 : second * 1000 };
  };
  expect(stalledSeconds((second) => [0, 50, 100].map((start) => partitionAt(second, start)))).toEqual([]);
});

test('a consumer that is slower than its producer is not stalled while a partition waits', () => {
  const advancing = (second: number) => ({ offset: second, lag: 2 * second + 2, lagMs: second * 700 });
  expect(stalledSeconds((second) => [waitingAt(second), advancing(second)])).toEqual([]);
});

test('a slow consumer that stops is stalled after health.stall.ms', () => {
  const stopping = (second: number) => ({ ...waitingAt(second), offset: Math.min(second, 60) });
  expect(stalledSeconds((second) => [waitingAt(second), stopping(second)])[0]).toBe(90);
});

test('a partition is stalled if its consumer keeps up with the others', () => {
  const current = (second: number) => ({ offset: second, lag: 5, lagMs: 5000 });
  expect(stalledSeconds((second) => [waitingAt(second), current(second)])[0]).toBe(30);
});

test.each([
  ['one reset', false, [[60], [], []]],
  ['a reset of all partitions', false, [[60], [60], [60]]],
  ['a reset and its correction', false, [[60, 75], [], []]],
  ['resets of one partition after another', false, [[60], [70], [80]]],
  ['occasional resets', false, [[10, 50, 90], [], []]],
  ['the commits of a consumer that assigns its own partitions', true, [[40, 60, 80], [], []]],
])('a group without members is slow after %s: %s', (_, isSlow, commitSeconds) => {
  const unchanged = new UnchangedSince();
  const rounds = Array.from({ length: 25 }, (_, round) => {
    unchanged.nextRound();
    const partitions = commitSeconds.map((seconds, partition) => {
      const offset = seconds.filter((second) => second <= 5 * round).length;
      return { groupId: 'g', topic: 't', partition, offset, lag: 500, lagMs: 86_400_000, member: undefined };
    });
    return laggingPartitions({ groupId: 'g', partitions, uncommitted: [] }, 30_000, unchanged, round * 5000);
  });
  expect(rounds.flat().some(({ isMemberSlow }) => isMemberSlow)).toBe(isSlow);
});
