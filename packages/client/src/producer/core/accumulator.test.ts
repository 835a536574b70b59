import { expect, test } from 'vitest';
import { settingsOf } from '../settings.ts';
import { Accumulator } from './accumulator.ts';
import { PartitionQueue } from './partition-queue.ts';

test.for([
  { batchBytes: undefined, count: 1 },
  { batchBytes: 524_288, count: 8 },
])('with batchBytes $batchBytes, a distant producer compresses $count records of 60 KB', ({ batchBytes, count }) => {
  const accumulator = new Accumulator(settingsOf({ compression: 'lz4', batchBytes }));
  const queue = new PartitionQueue('t', 0);
  const record = { key: null, value: Buffer.alloc(60_000), headers: [], timestamp: 0 };
  for (let index = 0; index < 10; index++) accumulator.append(queue, record, () => 0);
  queue.onResponse(60, 500_000);
  const plan = accumulator.plan({ now: 0, identity: undefined, leaderOf: () => 1, linkBytesOf: () => Infinity });
  expect(plan.toCompress.map((batch) => batch.count)).toEqual([count]);
});
