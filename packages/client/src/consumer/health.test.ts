import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { blockedPartitions, problemsOf } from './health.ts';
import { PartitionBuffer } from './partition-buffer.ts';

const fine = {
  now: 0,
  failure: undefined,
  buffers: [],
  group: undefined,
  searchingSince: undefined,
  missing: [],
  overdue: [],
  maxFetchWaitMs: 0,
};

test('reports an unreachable cluster and missing topics', () => {
  expect(problemsOf({ ...fine, now: 9000, searchingSince: 0 })).toEqual([]);
  expect(problemsOf({ ...fine, now: 20_000, searchingSince: 0 })).toEqual([
    'No response from any broker for 20 s: check the bootstrap addresses',
  ]);
  expect(problemsOf({ ...fine, missing: ['ordres'] })).toEqual([
    'Topic ordres does not exist; waiting for it to be created',
  ]);
});

test('reports an unresponsive coordinator and stalled fetches, but not paused partitions', () => {
  const buffers = [0, 1, 2].map((partition) => new PartitionBuffer(topic('orders', { value: string }), partition, 0));
  const [silent, fetched, paused] = buffers as [PartitionBuffer, PartitionBuffer, PartitionBuffer];
  const group = { id: 'billing', session: { lastResponseAt: 0, heartbeatIntervalMs: 3000 } };
  paused.setPaused(true);
  const healthAt = (now: number) => problemsOf({ ...fine, now, buffers, group });
  expect(healthAt(9000)).toEqual([]);
  fetched.fetch.onEndOffset(0);
  fetched.fetch.onResponse(15_000);
  expect(healthAt(20_000)).toEqual([
    'No response from the coordinator of group billing for 20 s',
    `No fetch response for ${silent.name} for 20 s`,
  ]);
  const failed = problemsOf({ ...fine, failure: new Error('not authorized'), group });
  expect(failed).toEqual(['The consumer has stopped: not authorized']);
});

test('a partition is blocked only while its last stable offset stays at one value below the high watermark', () => {
  const buffer = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  const fetchAt = (now: number, lastStableOffset: number, highWatermark: number): string[] => {
    buffer.fetch.onEndOffset(lastStableOffset, highWatermark);
    buffer.fetch.onResponse(now);
    return blockedPartitions([buffer], 10_000);
  };
  expect([fetchAt(0, 1, 1), fetchAt(20_000, 1, 2), fetchAt(40_000, 2, 3), fetchAt(50_000, 2, 4)].flat()).toEqual([]);
  expect(fetchAt(51_000, 2, 5)).toEqual(['An open transaction at offset 2 has blocked orders-0 for 11 s']);
  // A paused partition sends no fetch that would notice the end of the transaction.
  buffer.setPaused(true);
  expect(blockedPartitions([buffer], 10_000)).toEqual([]);
  buffer.setPaused(false);
  expect(fetchAt(52_000, 5, 5)).toEqual([]);
});

test('reports why the fetches of a stalled partition fail', () => {
  const buffer = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  buffer.fetch.onFailure(0, 'KAFKA_STORAGE_ERROR');
  expect(problemsOf({ ...fine, now: 20_000, buffers: [buffer] })).toEqual([
    'No fetch response for orders-0 for 20 s (last error: KAFKA_STORAGE_ERROR)',
  ]);
});

test.each([
  { leaderEpoch: -1, problems: [expect.stringContaining('9 in orders-0 is above the high watermark 8')] },
  { leaderEpoch: 3, problems: [] },
])('reports a position that stays above the high watermark unless it was validated: $leaderEpoch', (expected) => {
  const buffer = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  buffer.seek(9, expected.leaderEpoch);
  const fetchAt = (now: number, highWatermark: number): string[] => {
    buffer.fetch.onEndOffset(highWatermark);
    buffer.fetch.onResponse(now, buffer.position);
    return problemsOf({ ...fine, now, buffers: [buffer] });
  };
  expect([fetchAt(0, 8), fetchAt(9000, 9), fetchAt(10_000, 8), fetchAt(20_000, 8)].flat()).toEqual([]);
  expect(fetchAt(21_000, 8)).toEqual(expected.problems);
});
