import { Chunks } from '@tidelog/base';
import type { ReadOutcome } from '@tidelog/log';
import { TestWorld } from '@tidelog/log/testing';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { LocalReplica } from './local-replicas.ts';
import { loadShard } from './shard-loader.ts';

function batchesAt(...offsets: number[]): ReadOutcome {
  const records = [{ key: Buffer.from('k'), value: null, timestamp: 0 }];
  const batches = offsets.map((baseOffset) => buildBatch({ baseOffset, records }));
  return {
    kind: 'data',
    records: Chunks.of(Buffer.concat(batches)),
    firstOffset: offsets[0] ?? 0,
    logStartOffset: 0,
    fromMemory: true,
  };
}

test.each([0, 1, 3, 5])('a load that is canceled after %d steps takes no further step', async (limit) => {
  const world = new TestWorld();
  let steps = 0;
  const read = (): ReadOutcome => {
    steps++;
    return batchesAt(0, 1, 2);
  };
  // The time budget starts after the first record, so the loader yields after the second.
  const load = (): void => {
    steps++;
    world.time.work(100);
  };
  // The last step is the wait for offset 3, which is accepted but never written.
  const replica = { logStartOffset: 0, logEndOffset: 3, log: { nextOffset: 4 }, read } as unknown as LocalReplica;
  const isCancelled = (): boolean => steps >= limit || world.clock.monotonic() > 350;
  const loaded = loadShard({ world, replica, core: { load, loadMarker: load }, bufferBytes: 1000, isCancelled });
  for (let i = 0; i < 10; i++) await world.advance(10);
  expect([await world.run(loaded), steps]).toEqual([undefined, Math.min(limit, 4)]);
});

test('a load includes a record that is appended while it reads a range that compaction has emptied', async () => {
  const world = new TestWorld();
  const replica = {
    logStartOffset: 0,
    logEndOffset: 5,
    read: ({ offset }: { offset: number }): ReadOutcome => {
      replica.logEndOffset = 6;
      return offset < 5 ? batchesAt() : batchesAt(5);
    },
  };
  const core = { load: () => undefined, loadMarker: () => undefined };
  const options = { world, core, bufferBytes: 1000, isCancelled: () => false };
  expect(await loadShard({ ...options, replica: replica as unknown as LocalReplica })).toEqual({ records: 1, end: 6 });
});
