/** Tests that data corrupted while a log is closed is never returned, and that the rest of the log stays readable. */
import { expect, test } from 'vitest';
import type { ReadOutcome } from '../../core/outcomes.ts';
import type { PartitionLog } from '../partition-log.ts';
import { LogFixture } from '../../testing/log-fixture.ts';

const path = '/data/t-0/00000000000000000000.log';

/** Creates a log of six batches and corrupts the fourth after a clean restart. */
async function corruptedLog(position = 'value'): Promise<{ fixture: LogFixture; log: PartitionLog; at: number }> {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const first = fixture.log();
  const ends = [0];
  for (let i = 0; i < 6; i++) {
    await fixture.put(first, [`value ${i}`]);
    ends.push(first.sizeInBytes);
  }
  await fixture.restart();
  const at = ends[3] ?? 0;
  fixture.world.disk.flipBit(path, { position: position === 'value' ? at + 70 : at + 8, bit: 3 });
  return { fixture, log: fixture.log(), at };
}

function read({ world }: LogFixture, log: PartitionLog, offset: number): Promise<ReadOutcome> {
  return world.run(Promise.resolve(log.read({ offset, maxBytes: 10_000, minOneBatch: true, upTo: 6 })));
}

test('reading a corrupt batch reports its position, and the other batches remain readable', async () => {
  const { fixture, log, at } = await corruptedLog();
  log.observer = { ...fixture.observer(), onCorruption: (detail) => fixture.events.push(detail) };
  const before = await read(fixture, log, 0);
  expect(before.kind === 'data' && before.records.byteLength).toBe(at);
  expect(log.corruption).toBeUndefined();
  expect(await read(fixture, log, 3)).toMatchObject({ kind: 'error' });
  expect(fixture.events.at(-1)).toBe(`${path} is corrupt at byte ${at}: the batch at offset 3 has an invalid CRC`);
  expect(log.offline).toBeUndefined();
  expect(await read(fixture, log, 4)).toMatchObject({ kind: 'data', firstOffset: 4 });
  expect((await fixture.put(log, ['new'])).kind).toBe('accepted');
});

test('a corrupt batch length causes a read error instead of ending the log', async () => {
  const { fixture, log } = await corruptedLog('length');
  expect(await read(fixture, log, 3)).toMatchObject({ kind: 'error' });
  expect(log.offline).toBeUndefined();
});

test('the background checksum scan finds corruption in data that is never read', async () => {
  const { fixture, log, at } = await corruptedLog();
  let hasMore = true;
  while (hasMore) hasMore = await fixture.world.run(log.scrubNext());
  expect(log.corruption).toMatchObject({ path, position: at });
});

test('the background checksum scan verifies an intact log only once', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  await fixture.put(fixture.log(), ['value']);
  const log = await fixture.restart();
  expect(await fixture.world.run(log.scrubNext())).toBe(true);
  expect(await fixture.world.run(log.scrubNext())).toBe(false);
  expect(log.corruption).toBeUndefined();
});

test.for([
  { flipped: 'a high bit', position: 4, bit: 1, maxBytes: 10_000 },
  { flipped: 'a bit that raises it', position: 7, bit: 2, maxBytes: 1 },
  { flipped: 'a bit that lowers it', position: 7, bit: 1, maxBytes: 1 },
])('a recheck detects $flipped in a base offset', async ({ position, bit, maxBytes }) => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const log = fixture.log();
  const ends = [0];
  for (let i = 0; i < 10; i++) {
    await fixture.put(log, ['x'.repeat(10_000)]);
    ends.push(log.sizeInBytes);
  }
  fixture.world.disk.flipBit(path, { position: (ends[3] ?? 0) + position, bit });
  const firstOffsets: number[] = [];
  for (let offset = 0; offset < 10 && log.corruption === undefined; offset++) {
    const options = { offset, maxBytes, minOneBatch: true, upTo: 10, rechecks: true };
    const outcome = await fixture.world.run(Promise.resolve(log.read(options)));
    if (outcome.kind === 'data') firstOffsets.push(outcome.firstOffset);
  }
  expect(log.corruption?.message).toContain('out of order');
  expect([0, 1, 2].join()).toContain(firstOffsets.join());
});
