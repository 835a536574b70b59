import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { healthOf } from './health.ts';
import { PartitionBuffer } from './partition-buffer.ts';

const fine = { now: 0, failure: undefined, feeds: [], group: undefined, searchingSince: undefined, missing: [] };

test('says what a consumer waits for that has nothing to read yet', () => {
  expect(healthOf({ ...fine, now: 9000, searchingSince: 0 }).isHealthy).toBe(true);
  expect(healthOf({ ...fine, now: 20_000, searchingSince: 0 }).problems).toEqual([
    'No broker has answered for 20 s: does the cluster run at that address?',
  ]);
  expect(healthOf({ ...fine, missing: ['ordres'] }).problems).toEqual([
    'There is no topic ordres: it waits until there is',
  ]);
});

test('says which brokers are silent, and nothing where there is no need to ask', () => {
  const feeds = [0, 1, 2].map((partition) => new PartitionBuffer(topic('orders', { value: string }), partition, 0));
  const [silent, asked, paused] = feeds as [PartitionBuffer, PartitionBuffer, PartitionBuffer];
  const group = { id: 'billing', heardAt: 0 };
  paused.isPaused = true;
  const healthAt = (now: number) => healthOf({ ...fine, now, feeds, group });
  expect(healthAt(9000)).toEqual({ isHealthy: true, problems: [] });
  asked.heardAt = 15_000;
  expect(healthAt(20_000)).toEqual({
    isHealthy: false,
    problems: [
      'The coordinator of group billing has not answered for 20 s',
      `No broker has answered for ${silent.name} for 20 s`,
    ],
  });
  const failed = healthOf({ ...fine, failure: new Error('no rights'), group });
  expect(failed.problems).toEqual(['It has ended: no rights']);
});
