import { expect, test } from 'vitest';
import { FetchPartition, type FetchPosition } from './fetch-partition.ts';

function resendsHighWatermark(isFollower: boolean, change: Partial<FetchPosition>): boolean {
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
  partition.sentLogStartOffset = 5;
  partition.move({ ...position, ...change });
  return partition.sentHighWatermark !== 5;
}

test('the high watermark is resent to a follower that repeats its offset or has a new leader epoch', () => {
  expect(resendsHighWatermark(true, {})).toBe(true);
  expect(resendsHighWatermark(true, { fetchOffset: 6, currentLeaderEpoch: 1 })).toBe(true);
});

test('the leader does not resend an unchanged high watermark to an advancing follower or a consumer', () => {
  expect(resendsHighWatermark(true, { fetchOffset: 6 })).toBe(false);
  expect(resendsHighWatermark(false, {})).toBe(false);
});

test('the offsets are resent to an advancing follower that has not adopted the log start offset', () => {
  expect(resendsHighWatermark(true, { fetchOffset: 6, logStartOffset: 4 })).toBe(true);
});
