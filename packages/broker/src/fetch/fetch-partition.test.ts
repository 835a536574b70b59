import { expect, test } from 'vitest';
import { FetchPartition, type FetchPosition } from './fetch-partition.ts';

function isToldAgain(isFollower: boolean, change: Partial<FetchPosition>): boolean {
  const position = {
    fetchOffset: 5,
    lastFetchedEpoch: 0,
    currentLeaderEpoch: 0,
    logStartOffset: 5,
    partitionMaxBytes: 1,
  };
  const owner = { isFollower, wakesForHighWatermark: false, onDirty: () => undefined, wake: () => undefined };
  const partition = new FetchPartition({ topic: 'events', topicId: '', partition: 0 }, position, owner);
  partition.sentHighWatermark = 5;
  partition.move({ ...position, ...change });
  return partition.sentHighWatermark !== 5;
}

test('a follower that begins anew within its session is told the high watermark again', () => {
  expect(isToldAgain(true, {})).toBe(true);
  expect(isToldAgain(true, { fetchOffset: 6, currentLeaderEpoch: 1 })).toBe(true);
});

test('a follower that goes on, and a consumer, are not told what they know', () => {
  expect(isToldAgain(true, { fetchOffset: 6 })).toBe(false);
  expect(isToldAgain(false, {})).toBe(false);
});
