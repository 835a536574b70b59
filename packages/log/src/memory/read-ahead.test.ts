import { expect, test } from 'vitest';
import type { ReadOutcome } from '../core/outcomes.ts';
import type { PartitionLog } from '../partition/partition-log.ts';
import { LogFixture } from '../testing/log-fixture.ts';

const batchesInARead = 4;
const value = 'x'.repeat(100_000);

/** Logs of which nothing is in memory, with twenty batches of one record each. */
async function filled(partitions = 1, readAheadBytes?: number): Promise<{ fixture: LogFixture; logs: PartitionLog[] }> {
  const store = { tailBytes: 0, ...(readAheadBytes !== undefined && { readAheadBytes }) };
  const fixture = await LogFixture.open({ store });
  const logs = Array.from({ length: partitions }, (_, partition) => fixture.log(partition));
  for (const log of logs) for (let i = 0; i < 20; i++) fixture.put(log, [value]);
  return { fixture, logs };
}

/** As a fetch reads that is sent at once. */
async function read({ world }: LogFixture, log: PartitionLog, offset: number): Promise<string> {
  const options = { offset, maxBytes: 410_000, minOneBatch: true, upTo: log.logEndOffset };
  const outcome: ReadOutcome = await world.run(Promise.resolve(log.read(options)));
  if (outcome.kind !== 'data') return outcome.kind;
  const found = `${outcome.firstOffset} ${outcome.records.toBuffer().includes('changed') ? 'changed' : 'as it was'}`;
  outcome.release?.();
  return found;
}

test('what a reader will ask for next is read before it asks', async () => {
  const { fixture, logs } = await filled();
  const log = logs[0] as PartitionLog;
  expect(await read(fixture, log, 0)).toBe('0 as it was');
  fixture.world.disk.fault = (operation) => (operation === 'read' ? 'OTHER' : undefined);
  expect(await read(fixture, log, batchesInARead)).toBe('4 as it was');
  // Reading on failed, which nobody hears of who does not ask.
  expect(await read(fixture, log, 2 * batchesInARead)).toBe('error');
  fixture.world.disk.fault = undefined;
  expect(await read(fixture, log, 2 * batchesInARead)).toBe('8 as it was');
});

test('what was read ahead of a truncation is not served after it', async () => {
  const { fixture, logs } = await filled();
  const log = logs[0] as PartitionLog;
  await read(fixture, log, 0);
  await fixture.world.run(log.truncateTo(batchesInARead));
  for (let i = 0; i < 20; i++) fixture.put(log, [`changed${value}`]);
  expect(await read(fixture, log, batchesInARead)).toBe('4 changed');
});

test('all readers together have so much read ahead, and those who read last have it', async () => {
  const { fixture, logs } = await filled(5, 900_000);
  for (const log of logs) await read(fixture, log, 0);
  fixture.world.disk.fault = (operation) => (operation === 'read' ? 'OTHER' : undefined);
  const served = [];
  for (const log of logs) served.push(await read(fixture, log, batchesInARead));
  expect(served).toEqual(['error', 'error', 'error', '4 as it was', '4 as it was']);
});

test('nothing is read ahead for a reader that has asked for more already', async () => {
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
  // Each is sent after the next one was read: only behind the last one there is something to read ahead.
  for (const outcome of outcomes) if (outcome.kind === 'data') outcome.release?.();
  await readAt(3 * batchesInARead);
  expect(reads).toBe(1);
});

test.each([
  { batches: 'large', size: 150_000, given: 1 },
  { batches: 'small', size: 1000, given: 149 },
])(
  'a reader whom nobody expects in $batches batches has little more read than it is given',
  async ({ size, given }) => {
    const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
    const log = fixture.log(0);
    for (let i = 0; i < 10 + given; i++) fixture.put(log, ['x'.repeat(size), 'x'.repeat(size)]);
    const options = { offset: 10, maxBytes: 310_000, minOneBatch: true, upTo: log.logEndOffset };
    const outcome = await fixture.world.run(Promise.resolve(log.read(options)));
    expect(outcome).toMatchObject({ kind: 'data', firstOffset: 10 });
    expect(outcome.kind === 'data' && outcome.records.byteLength).toBeGreaterThan(300_000);
    expect(fixture.store.stats.bytesFromFiles).toBeLessThan(330_000);
  },
);
