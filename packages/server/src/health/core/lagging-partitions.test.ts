import { expect, test } from 'vitest';
import { laggingPartitions } from './lagging-partitions.ts';
import { UnchangedSince } from './unchanged-since.ts';

test.each([
  ['advances through old records', true, { offset: 50, lagMs: 90_000 }],
  ['keeps up with new records', false, { offset: 50, lagMs: 2000 }],
  ['does not advance', false, { offset: 0, lagMs: 90_000 }],
])('a consumer with a waiting partition that %s in another one is slow: %s', (_, isMemberSlow, other) => {
  const unchanged = new UnchangedSince();
  const waiting = { groupId: 'g', topic: 't', partition: 0, offset: 0, lag: 9, lagMs: 90_000, member: undefined };
  const observe = (now: number, change: object) => {
    unchanged.nextRound();
    const partitions = [waiting, { ...waiting, partition: 1, ...change }];
    return laggingPartitions({ groupId: 'g', partitions, uncommitted: [] }, 30_000, unchanged, now)[0];
  };
  expect(observe(0, {})).toMatchObject({ stalledMs: 0, isMemberSlow: false });
  expect(observe(40_000, other)).toMatchObject({ partition: 't-0', stalledMs: 40_000, isMemberSlow });
});

test.each([
  ['lags by its new records', 't', 105, [{ partition: 't-1', offset: -1, lag: 5, stalledMs: 40_000 }]],
  ['does not lag by the records before its assignment', 't', 100, []],
  ['does not lag if the group never commits its topic', 'other', 105, []],
])('a partition without a committed offset %s', (_, committedTopic, lastEnd, expected) => {
  const unchanged = new UnchangedSince();
  const member = { memberId: 'm', clientId: 'c', clientHost: 'h', isAwaited: false, partitions: new Map() };
  const partitions = [{ groupId: 'g', topic: committedTopic, partition: 0, offset: 7, lag: 0, lagMs: 0, member }];
  const rounds = [100, lastEnd, lastEnd].map((end, round) => {
    unchanged.nextRound();
    const uncommitted = [{ topic: 't', partition: 1, member, end }];
    return laggingPartitions({ groupId: 'g', partitions, uncommitted }, 30_000, unchanged, round * 40_000);
  });
  expect(rounds.at(-1)).toMatchObject(expected);
});
