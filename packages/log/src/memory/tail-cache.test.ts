import { Chunks } from '@tidelog/base';
import { batchesOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { ReadData } from '../core/outcomes.ts';
import { TailCacheMemory } from './tail-cache-memory.ts';
import { batch, LogFixture } from '../testing/log-fixture.ts';

const recordBytes = 10_000;

async function filled(count: number) {
  const fixture = await LogFixture.open({ store: { tailBytes: 100_000, tailBytesPerLog: 100_000 } });
  const log = fixture.log();
  const put = (i: number): Promise<unknown> => fixture.put(log, [`${i % 10}`.repeat(recordBytes)]);
  for (let i = 0; i < count; i++) await put(i);
  const read = async (offset: number): Promise<ReadData> => {
    const outcome = log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: log.logEndOffset });
    const found = await fixture.world.run(Promise.resolve(outcome));
    if (found.kind !== 'data') throw new Error(found.kind);
    return found;
  };
  return { put, read };
}

const offsetsOf = (records: Chunks): number[] => Array.from(batchesOf(records), ({ header }) => header.baseOffset);
const memoryOf = ({ records }: ReadData): ArrayBufferLike | undefined => records.pieces[0]?.buffer;

test('tail cache memory is reused for later appends', async () => {
  const { put, read } = await filled(5);
  const used = new Set<ArrayBufferLike | undefined>();
  for (let i = 5; i < 60; i++) {
    await put(i);
    const newest = await read(i);
    expect(newest).toMatchObject({ fromMemory: true, firstOffset: i });
    used.add(memoryOf(newest));
    newest.release?.();
  }
  expect(used.size).toBeLessThan(12);
});

test('tail cache memory is not reused until every reader has released it', async () => {
  const { put, read } = await filled(5);
  const kept = await read(4);
  const before = Buffer.from(kept.records.toBuffer());
  const again = await read(4);
  again.release?.();
  for (let i = 5; i < 60; i++) {
    await put(i);
    (await read(i)).release?.();
  }
  expect((await read(4)).fromMemory).toBe(false);
  expect(kept.records.toBuffer().equals(before)).toBe(true);
});

test('a log without readers is not cached until it is read again', async () => {
  const { put, read } = await filled(20);
  expect((await read(19)).fromMemory).toBe(false);
  await put(20);
  expect((await read(20)).fromMemory).toBe(true);
  expect((await read(19)).fromMemory).toBe(false);
});

test('a follower caches nothing until its first read, and leaves no gap in what it cached as the leader', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const replicate = async (baseOffset: number): Promise<void> => {
    fixture.append(log, batch(['x'], { baseOffset }), { origin: 'replication' });
    await fixture.write();
  };
  const read = async (offset: number): Promise<ReadData> => {
    const outcome = log.read({ offset, maxBytes: 1e6, minOneBatch: true, upTo: log.logEndOffset });
    return (await fixture.world.run(Promise.resolve(outcome))) as ReadData;
  };
  await fixture.put(log, ['as the leader']);
  await replicate(1);
  await fixture.put(log, ['as the leader again']);
  const first = await read(0);
  expect(first.fromMemory).toBe(false);
  expect(offsetsOf(first.records)).toEqual([0, 1, 2]);
  await replicate(3);
  expect(await read(3)).toMatchObject({ fromMemory: true, firstOffset: 3 });
});

test('large appends are cached without copying', () => {
  const memory = new TailCacheMemory(1_000_000);
  const records = Chunks.from([Buffer.alloc(200_000), Buffer.alloc(100_000)]);
  const block = memory.keep(records);
  expect(block).toMatchObject({ memory: undefined, heldBytes: 300_000 });
  expect(block.bytes).toBe(records);
});

test('small appends share a block, and adjacent ones are read as one buffer', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 2000; i++) await fixture.put(log, [`record ${i}`]);
  const outcome = log.read({ offset: 0, maxBytes: 1_000_000, minOneBatch: true, upTo: 2000 });
  const { records } = (await fixture.world.run(Promise.resolve(outcome))) as ReadData;
  expect(offsetsOf(records)).toEqual(Array.from({ length: 2000 }, (_, i) => i));
  expect(records.pieces.length).toBeLessThan(12);
});

test('truncated records in the tail cache are not overwritten while a reader holds them', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 5; i++) await fixture.put(log, [`before ${i}`]);
  const read = async (offset: number): Promise<ReadData> => {
    const outcome = log.read({ offset, maxBytes: 10_000, minOneBatch: true, upTo: log.logEndOffset });
    return (await fixture.world.run(Promise.resolve(outcome))) as ReadData;
  };
  const kept = await read(0);
  const before = Buffer.from(kept.records.toBuffer());
  await fixture.world.run(log.truncateTo(3));
  for (let i = 3; i < 9; i++) await fixture.put(log, [`after ${i}`]);
  expect(kept.records.toBuffer().equals(before)).toBe(true);
  expect(offsetsOf((await read(0)).records)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
});

test('the tail cache keeps at most 4 MiB of large appends per log', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 8; i++) await fixture.put(log, ['x'.repeat(1_000_000)]);
  const isInMemory = async (offset: number): Promise<boolean> => {
    const outcome = log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: log.logEndOffset });
    const found = await fixture.world.run(Promise.resolve(outcome));
    return found.kind === 'data' && found.fromMemory;
  };
  expect([await isInMemory(3), await isInMemory(4), await isInMemory(7)]).toEqual([false, true, true]);
});

async function slowlyWritten() {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const isCached = async (offset: number): Promise<boolean> => {
    const outcome = log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: log.logEndOffset });
    const found = await fixture.world.run(Promise.resolve(outcome));
    return found.kind === 'data' && found.fromMemory;
  };
  return {
    append: () => fixture.put(log, ['x'.repeat(recordBytes)]),
    pause: () => fixture.world.advance(5000),
    isCached,
  };
}

test('the tail cache evicts the appends that its readers have passed', async () => {
  const { append, pause, isCached } = await slowlyWritten();
  for (let offset = 0; offset < 4; offset++) {
    await append();
    expect(await isCached(offset)).toBe(true);
    await pause();
  }
  expect([await isCached(1), await isCached(2)]).toEqual([false, true]);
});

test('the tail cache keeps the appends of a waiting fetch while another reader advances', async () => {
  const { append, pause, isCached } = await slowlyWritten();
  for (let offset = 0; offset < 4; offset++) {
    await append();
    expect([await isCached(offset), await isCached(0)]).toEqual([true, true]);
    await pause();
  }
});

test('the tail cache evicts the appends of a log that has never been read', async () => {
  const { append, pause, isCached } = await slowlyWritten();
  await append();
  await pause();
  expect(await isCached(0)).toBe(false);
});
