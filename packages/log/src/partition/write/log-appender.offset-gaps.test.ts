/** Tests replicated batches that do not start at the log end offset. */
import { Chunks, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { batch, LogFixture, readAll } from '../../testing/log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

/** The first offset that the indexes of a segment with base offset 0 cannot store. */
const far = 2 ** 31;
const config = { indexIntervalBytes: 1 };

function batchAt(baseOffset: number, lastOffset = baseOffset): Chunks {
  return batch(['v'], { baseOffset, lastOffset, partitionLeaderEpoch: 0, timestamp: 1000 + baseOffset });
}

async function replicate(fixture: LogFixture, ...batches: Chunks[]): Promise<void> {
  expect(fixture.append(fixture.log(), Chunks.join(batches), { origin: 'replication' }).kind).toBe('accepted');
  await fixture.write();
  await fixture.world.settle();
}

test.for(['kill', 'restart'] as const)('batches after a gap of 2^31 offsets survive a %s', async (stop) => {
  const fixture = await LogFixture.open({ config });
  const batches = [batchAt(0), batchAt(far + 5), batchAt(far + 6), batchAt(far + 7)];
  await replicate(fixture, ...batches.slice(0, 1));
  await replicate(fixture, ...batches.slice(1));
  const log = await fixture[stop]();
  expect(log.segments().map(({ baseOffset }) => baseOffset)).toEqual([0, 1, far + 6]);
  expect((await readAll(fixture.world, log)).bytes).toEqual(Chunks.join(batches).toBuffer());
  expect((await fixture.world.run(log.offsetForTimestamp(1001, { upTo: far + 8 })))?.offset).toBe(far + 5);
  expect(fixture.warnings).toEqual([]);
});

test('a gap of 2^31 offsets after a truncation survives a kill', async () => {
  const fixture = await LogFixture.open({ config });
  await replicate(fixture, batchAt(0), batchAt(1));
  await fixture.world.run(fixture.log().truncateTo(1));
  await replicate(fixture, batchAt(far + 5));
  expect((await fixture.kill()).logEndOffset).toBe(far + 6);
});

test.for(['kill', 'restart'] as const)('appends after a failed write beyond a gap survive a %s', async (stop) => {
  const fixture = await LogFixture.open({ config });
  await replicate(fixture, batchAt(0));
  fixture.world.disk.fault = (operation, path) =>
    operation === 'write' && path.endsWith('.log') ? 'ENOSPC' : undefined;
  await replicate(fixture, batchAt(3, far + 1));
  fixture.world.disk.fault = undefined;
  await replicate(fixture, batchAt(1, 10));
  const { offline, logEndOffset } = await fixture[stop]();
  expect([offline, logEndOffset]).toEqual([undefined, 11]);
});

test('a lost segment that covers 2^31 offsets is reported', async () => {
  const fixture = await LogFixture.open({ config });
  await replicate(fixture, batchAt(0), batchAt(1, far), batchAt(far + 1));
  const log = await fixture.restart();
  fixture.world.disk.remove(must(log.segments()[1]).path);
  expect((await fixture.restart()).losses.range('hole')).toEqual({ from: 1, to: far + 1 });
});

test('recovery truncates a later batch whose corrupt base offset is beyond the range of the indexes', async () => {
  const fixture = await LogFixture.open({ config });
  await replicate(fixture, batchAt(0), batchAt(1));
  const { path } = must(fixture.log().segments()[0]);
  fixture.world.disk.replaceFile(path, Chunks.join([batchAt(0), batchAt(far + 1)]).toBuffer());
  expect((await fixture.kill()).logEndOffset).toBe(1);
});

test.for([
  ['kill', 'succeeds'],
  ['kill', 'fails'],
  ['crash', 'succeeds'],
  ['crash', 'fails'],
] as const)('a log that starts inside a batch keeps its position after a %s if the write %s', async ([stop, write]) => {
  for (let allowed = 0, isDone = false; !isDone; allowed++) {
    const fixture = await LogFixture.open();
    const { world } = fixture;
    await world.run(fixture.log().truncateFullyAndStartAt(10));
    await world.run(fixture.log().flush());
    let operations = 0;
    world.disk.fault = (operation, path) => {
      if (++operations > allowed) return 'EIO';
      return write === 'fails' && operation === 'write' && path.endsWith('.log') ? 'ENOSPC' : undefined;
    };
    await replicate(fixture, batchAt(8, 12));
    isDone = operations <= allowed;
    world.disk.fault = undefined;
    const { offline, logEndOffset } = await fixture[stop]();
    expect(offline, `operation ${allowed}`).toBeUndefined();
    expect([10, 13], `operation ${allowed}`).toContain(logEndOffset);
  }
});

test('the cleaner passes a gap that exceeds the offset range of its key map', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], segmentBytes: 100 } });
  const log = fixture.log();
  const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: 1000 }];
  for (const baseOffset of [4 * far, 4 * far + 1])
    await replicate(fixture, batch([], { baseOffset, partitionLeaderEpoch: 0, records }));
  log.updateHighWatermark(log.logEndOffset);
  await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
  expect(log.cleanPoint).toBe(4 * far + 1);
});

test('the dirty ratio includes the records after a gap that exceeds the range of the key map', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], segmentBytes: 100 } });
  const log = fixture.log();
  for (const baseOffset of [0, 1, 2, 3, ...Array.from({ length: 12 }, (_, index) => 4 * far + index)]) {
    const key = Buffer.from(baseOffset < far ? String(baseOffset) : 'k');
    const records = [{ key, value: Buffer.from('v'), timestamp: 1000 }];
    await replicate(fixture, batch([], { baseOffset, partitionLeaderEpoch: 0, records }));
  }
  log.updateHighWatermark(log.logEndOffset);
  for (let pass = 0; pass < 3; pass++) await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
  expect(log.cleanPoint).toBe(log.logEndOffset - 1);
});

test.for([
  { bit: 1, hasRolled: false },
  { bit: 20, hasRolled: false },
  { bit: 33, hasRolled: false },
  { bit: 60, hasRolled: false },
  { bit: 20, hasRolled: true },
  { bit: 20, hasRolled: false, gap: 5 },
])('recovery does not truncate durable batches after a bit of a base offset flips: %o', async (options) => {
  const { bit, hasRolled, gap = 0 } = options;
  const fixture = await LogFixture.open({ config: { segmentBytes: 4 * batchAt(0).byteLength } });
  await replicate(fixture, batchAt(0), batchAt(gap + 1), batchAt(gap + 2));
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  if (hasRolled) for (const offset of [3, 4]) await replicate(fixture, batchAt(offset));
  const { path, sizeInBytes } = must(fixture.log().segments()[0]);
  fixture.world.disk.flipBit(path, { position: 7 - (bit >> 3), bit: bit & 7 });
  expect((await fixture.kill()).offline).toBeDefined();
  expect(fixture.world.disk.readFile(path)).toHaveLength(sizeInBytes);
});

test('an intact log whose recovery point is inside a gap stays online', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await replicate(fixture, batchAt(0), batchAt(20), batchAt(21));
  log.updateHighWatermark(20);
  log.incrementLogStartOffset(10, 'leader');
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.world.run(log.truncateFullyAndStartAt(10));
  expect((await fixture.crash()).offline).toBeUndefined();
});

async function makeDurable(fixture: LogFixture): Promise<void> {
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
}

/** Overwrites the base offset of a batch in the first segment, whose batches must all have the same size. */
function corruptBaseOffset(fixture: LogFixture, { index, offset }: { index: number; offset: number }): void {
  const { path } = must(fixture.log().segments()[0]);
  const bytes = Buffer.from(fixture.world.disk.readFile(path));
  bytes.writeBigInt64BE(BigInt(offset), index * batchAt(0).byteLength);
  fixture.world.disk.replaceFile(path, bytes);
}

test('recovery detects a corrupt base offset in the last durable batch', async () => {
  const fixture = await LogFixture.open();
  await replicate(fixture, batchAt(0), batchAt(1), batchAt(2));
  await makeDurable(fixture);
  corruptBaseOffset(fixture, { index: 2, offset: 3 });
  expect((await fixture.kill()).offline?.message).toContain('does not agree with the recovery point 3');
});

test.for([
  { index: 2, offset: 7 },
  { index: 2, offset: 4 },
  { index: 1, offset: 6 },
])('a batch with a corrupt base offset is never served after a clean shutdown: %o', async (corruption) => {
  for (const operation of ['read', 'scrub']) {
    const fixture = await LogFixture.open();
    await replicate(fixture, batchAt(0), batchAt(1), batchAt(6));
    await fixture.restart();
    corruptBaseOffset(fixture, corruption);
    const log = await fixture.restart();
    if (operation === 'read') await expect(readAll(fixture.world, log)).rejects.toThrow('out of order');
    else await fixture.world.run(log.scrubNext());
    expect(log.corruption, operation).toBeDefined();
  }
});

test('a torn header that continues as if there were no gap is a torn write', async () => {
  const fixture = await LogFixture.open();
  await replicate(fixture, batchAt(0), batchAt(257));
  await makeDurable(fixture);
  await replicate(fixture, batchAt(258), batchAt(259));
  // The sector with the first seven bytes of the header was not written.
  corruptBaseOffset(fixture, { index: 2, offset: 258 % 256 });
  const { offline, logEndOffset } = await fixture.kill();
  expect([offline, logEndOffset]).toEqual([undefined, 258]);
});

test('a last segment stays online if the cleaner has removed the batch at the recovery point', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], segmentBytes: 300 } });
  const log = fixture.log();
  const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: 1000 }];
  for (const baseOffset of [0, 1, 2, 3, 4]) {
    await replicate(fixture, batch([], { baseOffset, partitionLeaderEpoch: 0, records }));
    if (baseOffset === 1) await makeDurable(fixture);
  }
  log.updateHighWatermark(5);
  expect(await fixture.world.run(fixture.store.cleaner.cleanFilthiest())).toBe(true);
  fixture.world.disk.remove(must(log.segments()[1]).path);
  for (let kills = 0; kills < 2; kills++) expect((await fixture.kill()).offline).toBeUndefined();
});

test.for(['delete', 'compact'] as const)(
  'only a leader reports a gap before the last unsynced batch: cleanup.policy=%s',
  async (policy) => {
    const fixture = await LogFixture.open({ config: { cleanupPolicy: [policy] } });
    await replicate(fixture, batchAt(0), batchAt(1));
    corruptBaseOffset(fixture, { index: 1, offset: 3 });
    const log = await fixture.kill();
    expect([log.offline, log.corruption, log.losses.range('lastBatch')?.from]).toEqual([undefined, undefined, 1]);
    log.assignEpoch(1, 4);
    expect([log.corruption !== undefined, log.losses.list()]).toEqual([true, []]);
  },
);

test('the next segment confirms the base offset of the last batch', async () => {
  const fixture = await LogFixture.open();
  await replicate(fixture, batchAt(0), batchAt(3), batchAt(4));
  await fixture.world.run(fixture.log().truncateTo(4));
  const { logEndOffset, losses } = await fixture.kill();
  expect([logEndOffset, losses.list()]).toEqual([4, []]);
});

test('a log does not roll after an unconfirmed last batch, because the next segment would confirm it', async () => {
  const fixture = await LogFixture.open();
  await replicate(fixture, batchAt(0), batchAt(1));
  corruptBaseOffset(fixture, { index: 1, offset: 3 });
  (await fixture.kill()).roll();
  expect((await fixture.restart()).losses.range('lastBatch')?.from).toBe(1);
});

test.for(['kill', 'restart'] as const)('a synced last batch stays unconfirmed after another %s', async (stop) => {
  const fixture = await LogFixture.open();
  await replicate(fixture, batchAt(0), batchAt(1));
  corruptBaseOffset(fixture, { index: 1, offset: 3 });
  await fixture.kill();
  await makeDurable(fixture);
  expect((await fixture[stop]()).losses.range('lastBatch')?.from).toBe(1);
});

/** Returns a copied log with one segment per batch. The epochs start at 2, 4 and 8, and the offset 6 is in a gap. */
async function withEpochs(): Promise<LogFixture> {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  for (const [baseOffset, lastOffset, partitionLeaderEpoch] of [
    [2, 3, 1],
    [4, 5, 2],
    [7, 7, 2],
    [8, 8, 3],
  ] as const) {
    const records = batch(['v'], { baseOffset, lastOffset, partitionLeaderEpoch });
    fixture.append(fixture.log(), records, { origin: 'replication', leaderEpoch: 3 });
    await fixture.write();
    await fixture.world.settle();
  }
  return fixture;
}

const matchingEpochs = ({ tier }: PartitionLog, endOffset: number): number[] =>
  [0, 1, 2, 3, 4].filter((epoch) => !tier.divergesAt(endOffset, epoch));

test('an offset in a gap has the epoch of the previous batch, or at most that of the first batch', async () => {
  const log = (await withEpochs()).log();
  expect([2, 3, 7].map((endOffset) => matchingEpochs(log, endOffset))).toEqual([[0, 1], [1], [2]]);
});

test('a follower keeps no records in the gap before the first batch of a later epoch', async () => {
  const log = (await withEpochs()).log();
  expect([log.endOffsetForEpoch(0).endOffset, log.provenEndOffsetForEpoch(0).endOffset]).toEqual([2, 0]);
});

test('an incomplete batch in a .swap file does not replace the segment that has its offsets', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  for (const offset of [0, 1, 2]) await replicate(fixture, batchAt(offset));
  await makeDurable(fixture);
  const { disk } = fixture.world;
  const [first, second] = fixture.log().segments();
  disk.replaceFile(
    `${must(first).path}.swap`,
    Chunks.join([batchAt(0), batchAt(1)])
      .toBuffer()
      .subarray(0, -1),
  );
  await fixture.kill();
  expect(disk.readFile(must(second).path)).toEqual(batchAt(1).toBuffer());
});
