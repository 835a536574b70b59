import { expect, test } from 'vitest';
import type { ReadOutcome } from '../core/outcomes.ts';
import type { PartitionLog } from '../partition/partition-log.ts';
import { LogFixture, readAll } from '../testing/log-fixture.ts';

const batchesInARead = 4;
const value = 'x'.repeat(100_000);

/** Creates logs with the tail cache disabled and 20 single-record batches each. */
async function filled(partitions = 1, readAheadBytes?: number): Promise<{ fixture: LogFixture; logs: PartitionLog[] }> {
  const store = { tailBytes: 0, ...(readAheadBytes !== undefined && { readAheadBytes }) };
  const fixture = await LogFixture.open({ store });
  const logs = Array.from({ length: partitions }, (_, partition) => fixture.log(partition));
  for (const log of logs) for (let i = 0; i < 20; i++) await fixture.put(log, [value]);
  return { fixture, logs };
}

/** Reads and releases the records immediately, like a fetch whose response is sent at once. */
async function read({ world }: LogFixture, log: PartitionLog, offset: number): Promise<string> {
  const options = { offset, maxBytes: 410_000, minOneBatch: true, upTo: log.logEndOffset };
  const outcome: ReadOutcome = await world.run(Promise.resolve(log.read(options)));
  if (outcome.kind !== 'data') return outcome.kind;
  const found = `${outcome.firstOffset} ${outcome.records.toBuffer().includes('changed') ? 'changed' : 'unchanged'}`;
  outcome.release?.();
  return found;
}

test('the next chunk of a sequential read is prefetched', async () => {
  const { fixture, logs } = await filled();
  const log = logs[0] as PartitionLog;
  expect(await read(fixture, log, 0)).toBe('0 unchanged');
  fixture.world.disk.fault = (operation) => (operation === 'read' ? 'OTHER' : undefined);
  expect(await read(fixture, log, batchesInARead)).toBe('4 unchanged');
  // The prefetch failed silently. The error surfaces only when that chunk is requested.
  expect(await read(fixture, log, 2 * batchesInARead)).toBe('error');
  fixture.world.disk.fault = undefined;
  expect(await read(fixture, log, 2 * batchesInARead)).toBe('8 unchanged');
});

test('data prefetched before a truncation is not served after it', async () => {
  const { fixture, logs } = await filled();
  const log = logs[0] as PartitionLog;
  await read(fixture, log, 0);
  await fixture.world.run(log.truncateTo(batchesInARead));
  for (let i = 0; i < 20; i++) await fixture.put(log, [`changed${value}`]);
  expect(await read(fixture, log, batchesInARead)).toBe('4 changed');
});

test('prefetched data is limited across all logs, and the oldest is evicted first', async () => {
  const { fixture, logs } = await filled(5, 900_000);
  for (const log of logs) await read(fixture, log, 0);
  fixture.world.disk.fault = (operation) => (operation === 'read' ? 'OTHER' : undefined);
  const served = [];
  for (const log of logs) served.push(await read(fixture, log, batchesInARead));
  expect(served).toEqual(['error', 'error', 'error', '4 unchanged', '4 unchanged']);
});

test('a chunk is not prefetched if the consumer has already requested it', async () => {
  const { fixture, logs } = await filled();
  const log = logs[0] as PartitionLog;
  const readAt = (offset: number): Promise<ReadOutcome> => {
    const options = { offset, maxBytes: 410_000, minOneBatch: true, upTo: log.logEndOffset };
    return fixture.world.run(Promise.resolve(log.read(options)));
  };
  const outcomes = [await readAt(0), await readAt(batchesInARead), await readAt(2 * batchesInARead)];
  let reads = 0;
  fixture.world.disk.fault = (operation) => {
    if (operation === 'read') reads++;
    return undefined;
  };
  // Each chunk is released only after the next chunk has been read, so only the last release triggers a prefetch.
  for (const outcome of outcomes) if (outcome.kind === 'data') outcome.release?.();
  await readAt(3 * batchesInARead);
  expect(reads).toBe(1);
});

test.each([
  { batches: 'large', size: 150_000, given: 1 },
  { batches: 'small', size: 1000, given: 149 },
])('a random read in $batches batches reads little more from disk than it returns', async ({ size, given }) => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const log = fixture.log(0);
  for (let i = 0; i < 10 + given; i++) await fixture.put(log, ['x'.repeat(size), 'x'.repeat(size)]);
  const options = { offset: 10, maxBytes: 310_000, minOneBatch: true, upTo: log.logEndOffset };
  const outcome = await fixture.world.run(Promise.resolve(log.read(options)));
  expect(outcome).toMatchObject({ kind: 'data', firstOffset: 10 });
  expect(outcome.kind === 'data' && outcome.records.byteLength).toBeGreaterThan(300_000);
  expect(fixture.store.stats.bytesFromFiles).toBeLessThan(330_000);
});

test('data prefetched before a truncation inside that data is not served after it', async () => {
  const { fixture, logs } = await filled();
  const log = logs[0] as PartitionLog;
  await read(fixture, log, 0);
  await fixture.world.run(log.truncateTo(batchesInARead + 1));
  for (let i = 0; i < batchesInARead; i++) await fixture.put(log, ['changed']);
  expect((await readAll(fixture.world, log, batchesInARead)).bytes.length).toBeLessThan(2 * value.length);
});
