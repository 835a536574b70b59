import { must } from '@tidelog/base';
import { readBatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { ReadData, ReadOptions, ReadOutcome } from '../../core/outcomes.ts';
import { LogFixture } from '../../testing/log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const valueOf = (offset: number): string => `${offset % 10}`.repeat(10_000);

async function logWith(batches: number): Promise<{ fixture: LogFixture; log: PartitionLog }> {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  fixture.world.disk.isCached = () => true;
  const log = fixture.log();
  for (let offset = 0; offset < batches; offset++) await fixture.put(log, [valueOf(offset)]);
  return { fixture, log };
}

function read(log: PartitionLog, offset: number, options?: Partial<ReadOptions>): ReadOutcome | Promise<ReadOutcome> {
  const upTo = log.logEndOffset;
  return log.read({ offset, maxBytes: 16_384, minOneBatch: true, upTo, allowCachedRead: true, ...options });
}

function dataOf(outcome: ReadOutcome | Promise<ReadOutcome>): ReadData {
  if (outcome instanceof Promise) throw new Error('the read was asynchronous');
  if (outcome.kind !== 'data') throw new Error(outcome.kind);
  return outcome;
}

test('small reads of cached data are synchronous, in any order, and reuse only released buffers', async () => {
  const { log } = await logWith(20);
  const kept = dataOf(read(log, 7));
  const buffers = new Set<unknown>();
  for (const offset of [8, 9, 0, 1, 19, 3, 4]) {
    const { records, release } = dataOf(read(log, offset));
    expect(readBatchHeader(records, 0)).toMatchObject({ baseOffset: offset, sizeInBytes: records.byteLength });
    expect(records.toBuffer().includes(valueOf(offset))).toBe(true);
    buffers.add(records.pieces[0]?.buffer);
    release?.();
  }
  expect(buffers.size).toBeLessThan(4);
  expect(kept.records.toBuffer().includes(valueOf(7))).toBe(true);
});

test('a read is synchronous although the index points at a large previous batch', async () => {
  const { fixture, log } = await logWith(0);
  for (let batch = 0; batch < 10; batch++) await fixture.put(log, [valueOf(batch), valueOf(batch)]);
  for (const offset of [14, 6, 18, 2]) {
    const { records } = dataOf(read(log, offset, { maxBytes: 20_200 }));
    expect(readBatchHeader(records, 0)).toMatchObject({ baseOffset: offset, sizeInBytes: records.byteLength });
  }
});

test("a read that misses the page cache does not return another log's records from a reused buffer", async () => {
  const { fixture, log } = await logWith(1);
  const other = fixture.log(1);
  await fixture.put(other, [valueOf(1)]);
  dataOf(read(other, 0)).release?.();
  fixture.world.disk.isCached = () => false;
  const { records } = dataOf(await fixture.world.run(Promise.resolve(read(log, 0))));
  expect(records.toBuffer().includes(valueOf(0))).toBe(true);
});

test('a cached read stops at the upper bound', async () => {
  const { log } = await logWith(5);
  const { records } = dataOf(read(log, 0, { maxBytes: 100_000, upTo: 1 }));
  expect(readBatchHeader(records, 0)?.sizeInBytes).toBe(records.byteLength);
});

test.each<[string, Partial<ReadOptions>, boolean]>([
  ['the data is not cached', {}, false],
  ['the caller does not allow a cached read', { allowCachedRead: false }, true],
  ['the read is large', { maxBytes: 1 << 20 }, true],
  ['the first batch is larger than the read', { maxBytes: 100 }, true],
])('a read is asynchronous if %s', async (_reason, options, isCached) => {
  const { fixture, log } = await logWith(40);
  fixture.world.disk.isCached = () => isCached;
  const outcome = read(log, 0, options);
  expect(outcome).toBeInstanceOf(Promise);
  const { records } = dataOf(await fixture.world.run(Promise.resolve(outcome)));
  expect(records.toBuffer().includes(valueOf(0))).toBe(true);
});

test('at most 2 MiB is read synchronously in one event loop iteration', async () => {
  const { fixture, log } = await logWith(3);
  const synchronousReads = (): number =>
    Array.from({ length: 200 }, () => read(log, 0)).filter((outcome) => !(outcome instanceof Promise)).length;
  expect(synchronousReads()).toBe(128);
  await fixture.world.settle();
  expect(synchronousReads()).toBe(128);
});

test('a cached read verifies the checksums of data from before a restart', async () => {
  const { fixture, log } = await logWith(3);
  const { disk } = fixture.world;
  const path = `${log.path}/${must(disk.list(log.path).find((name) => name.endsWith('.log')))}`;
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  disk.open(path, 'write').write([Buffer.from('x')], 5000);
  await fixture.openStore();
  const outcome = await fixture.world.run(Promise.resolve(read(fixture.log(), 0)));
  expect(outcome).toMatchObject({ kind: 'error', detail: expect.stringContaining('invalid CRC') as string });
});
