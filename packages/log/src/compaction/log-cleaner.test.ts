/** Tests when the cleaner runs, when it aborts, and what it checkpoints. */
import { Chunks, must } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { decodeOffsets } from '../core/recovery/checkpoint-text.ts';
import type { PartitionLog } from '../partition/partition-log.ts';
import { Segment } from '../segment/segment.ts';
import { FreeSpaceMonitor } from '../shared/free-space-monitor.ts';
import { readBack } from '../testing/compaction-model.ts';
import { LogFixture } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

const checkpoint = '/data/cleaner-offset-checkpoint';

async function filled(tailBytes = 0): Promise<{ fixture: LogFixture; log: PartitionLog }> {
  const fixture = await LogFixture.open({
    config: { cleanupPolicy: ['compact'], segmentBytes: 400, fileDeleteDelayMs: 0 },
    store: { tailBytes },
  });
  const log = fixture.log();
  await put(fixture, log, 20);
  return { fixture, log };
}

async function put(fixture: LogFixture, log: PartitionLog, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const records = [
      { key: Buffer.from(`k${i % 2}`), value: Buffer.from(`v${i}`), timestamp: fixture.world.clock.wall() },
    ];
    fixture.append(log, Chunks.of(buildBatch({ records })));
    await fixture.write();
  }
  log.updateHighWatermark(log.logEndOffset);
}

const clean = ({ store, world }: LogFixture): Promise<boolean> => world.run(store.cleaner.cleanFilthiest());
const checkpointOf = ({ world }: LogFixture): Record<string, number> =>
  Object.fromEntries(must(decodeOffsets(world.disk.readFile(checkpoint).toString())));

test('a cleaned log is cleaned again only after enough new records are appended', async () => {
  const { fixture, log } = await filled();
  expect(await clean(fixture)).toBe(true);
  const active = log.segments().at(-1)?.baseOffset;
  expect(checkpointOf(fixture)).toEqual({ 't-0': active });
  expect(await clean(fixture)).toBe(false);
  await put(fixture, log, 20);
  expect(await clean(fixture)).toBe(true);
});

test.for(['gzip', 'snappy', 'lz4', 'zstd'] as const)('a %s batch of several mebibytes is compacted', async (codec) => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], fileDeleteDelayMs: 0 } });
  const log = fixture.log();
  const record = { key: Buffer.from('k0'), value: Buffer.alloc(900_000, 'v'), timestamp: fixture.world.clock.wall() };
  fixture.append(log, Chunks.of(buildBatch({ records: [record, record, record], codec })));
  await put(fixture, log, 1);
  log.rollIfOld(-1);
  await put(fixture, log, 1);
  expect(await clean(fixture)).toBe(true);
  expect((await readBack(fixture, log)).entries.map(({ offset }) => offset)).toEqual([3, 4]);
});

test('the cleaner leaves an empty batch at the start of each leader epoch', async () => {
  const { fixture, log } = await filled();
  for (const epoch of [fixture.leaderEpoch + 1, fixture.leaderEpoch + 2]) {
    fixture.leaderEpoch = epoch;
    await put(fixture, log, 20);
    expect(await clean(fixture)).toBe(true);
  }
  fixture.world.disk.remove(`${log.path}/leader-epoch-checkpoint`);
  const reopened = await fixture.kill();
  expect(reopened.epochs.map(({ startOffset }) => startOffset)).toEqual([0, 20, 40]);
  expect((await readBack(fixture, reopened)).entries[0]?.offset).toBeGreaterThan(40);
});

test('the tail cache does not serve records that compaction removed', async () => {
  const { fixture, log } = await filled(1_000_000);
  const { length } = (await readBack(fixture, log)).entries;
  expect(length).toBe(20);
  await clean(fixture);
  const offsets = (await readBack(fixture, log)).entries.map(({ offset }) => offset);
  const active = log.segments().at(-1)?.baseOffset ?? 0;
  expect(offsets.filter((offset) => offset < active)).toHaveLength(2);
});

test('truncating below the cleaner checkpoint lowers the checkpoint immediately', async () => {
  const { fixture, log } = await filled();
  await clean(fixture);
  await fixture.world.run(log.truncateTo(6));
  expect(checkpointOf(fixture)).toEqual({ 't-0': 6 });
});

test('a cleaning is aborted if a follower starts to copy the log meanwhile', async () => {
  const { fixture, log } = await filled();
  let copyOffset = Infinity;
  log.observer = { ...fixture.observer(), retainTombstonesFrom: () => copyOffset };
  const cleaning = fixture.store.cleaner.cleanFilthiest();
  await fixture.world.flushMicrotasks();
  copyOffset = 0;
  expect(await fixture.world.run(cleaning)).toBe(false);
  expect((await readBack(fixture, log)).entries).toHaveLength(20);
  expect(await clean(fixture)).toBe(true);
});

test('deleting a log removes its cleaner checkpoint entry', async () => {
  const { fixture } = await filled();
  await clean(fixture);
  await fixture.world.run(fixture.store.delete('t', 0));
  expect(checkpointOf(fixture)).toEqual({});
});

test('the cleaner skips a log until its topic config is set after a restart', async () => {
  const { fixture } = await filled();
  await fixture.world.run(fixture.store.close({ brokerEpoch: 1 }));
  await fixture.openStore();
  expect(await clean(fixture)).toBe(false);
  const log = fixture.log();
  log.updateHighWatermark(log.logEndOffset);
  expect(await clean(fixture)).toBe(true);
});

test('a truncation during a cleaning aborts it and leaves no temporary files', async () => {
  const { fixture, log } = await filled();
  const cleaning = fixture.store.cleaner.cleanFilthiest();
  await fixture.world.flushMicrotasks();
  await fixture.world.run(log.truncateTo(10));
  expect(await fixture.world.run(cleaning)).toBe(false);
  expect(fixture.world.disk.list('/data/t-0').filter((name) => /cleaned|swap/.test(name))).toEqual([]);
  expect((await readBack(fixture, log)).entries.map(({ offset }) => offset)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

test('a corrupt batch makes the log uncleanable and leaves it unchanged', async () => {
  const { fixture, log } = await filled();
  fixture.world.disk.flipBit('/data/t-0/00000000000000000000.log', { position: 70, bit: 1 });
  expect(await clean(fixture)).toBe(false);
  expect(await clean(fixture)).toBe(false);
  expect(log.segments()[0]?.baseOffset).toBe(0);
  expect(log.offline).toBeUndefined();
});

test('corruption in the clean section is reported instead of being copied into a new segment', async () => {
  const { fixture } = await filled();
  await clean(fixture);
  const log = await fixture.restart();
  const { baseOffset, sizeInBytes } = must(log.segments().at(-2));
  const path = `/data/t-0/${String(baseOffset).padStart(20, '0')}.log`;
  // Corrupt the key of the last record, so that no later record supersedes it.
  fixture.world.disk.flipBit(path, { position: sizeInBytes - 7, bit: 1 });
  await put(fixture, log, 20);
  expect(await clean(fixture)).toBe(false);
  expect(log.corruption).toMatchObject({ path });
});

test('a reconfigured I/O rate limit throttles the cleaner', async () => {
  const { fixture } = await filled();
  fixture.store.cleaner.reconfigure({ ioMaxBytesPerSecond: 1000 });
  const cleaned = fixture.store.cleaner.cleanFilthiest();
  const state = { done: false };
  void cleaned.then(() => (state.done = true));
  await fixture.world.settle();
  expect(state.done).toBe(false);
  for (let seconds = 0; seconds < 60 && !state.done; seconds++) await fixture.world.advance(1000);
  expect(await cleaned).toBe(true);
});

test('raising the I/O rate limit wakes a throttled cleaner', async () => {
  const { fixture } = await filled();
  fixture.store.cleaner.reconfigure({ ioMaxBytesPerSecond: 1 });
  const state = { done: false };
  void fixture.store.cleaner.cleanFilthiest().then(() => (state.done = true));
  await fixture.world.settle();
  fixture.store.cleaner.reconfigure({ ioMaxBytesPerSecond: Number.MAX_VALUE });
  for (let seconds = 0; seconds < 30 && !state.done; seconds++) await fixture.world.advance(1000);
  expect(state.done).toBe(true);
});

test('a move to another log directory does not wait for a throttled cleaner', async () => {
  const fixture = await LogFixture.open({
    directories: ['/a', '/b'],
    config: { cleanupPolicy: ['compact'], segmentBytes: 400 },
  });
  const { store, world } = fixture;
  const log = fixture.log();
  await put(fixture, log, 20);
  store.cleaner.reconfigure({ ioMaxBytesPerSecond: 1 });
  const cleaned = store.cleaner.cleanFilthiest();
  await world.settle();
  store.moves.start();
  await store.moves.request({ topic: 't', partition: 0 }, '/b');
  for (let seconds = 0; seconds < 30; seconds++) await world.advance(1000);
  expect(log.path).toBe('/b/t-0');
  expect(await cleaned).toBe(false);
});

test('deleting a log during a cleaning leaves no file open', async () => {
  const { fixture } = await filled();
  const { disk } = fixture.world;
  disk.fault = (operation, path) => {
    if (operation === 'write' && path.endsWith('.log.cleaned')) void fixture.store.delete('t', 0);
    return undefined;
  };
  expect(await clean(fixture)).toBe(false);
  await fixture.world.settle();
  expect(disk.openFiles).toBe(0);
});

test('a tombstone keeps its timestamp when delete.retention.ms is unlimited', async () => {
  const config = { cleanupPolicy: ['compact'], segmentBytes: 100, deleteRetentionMs: Number.MAX_SAFE_INTEGER } as const;
  const fixture = await LogFixture.open({ config });
  const log = fixture.log();
  const timestamp = fixture.world.clock.wall() - 1;
  for (const key of ['a', 'b']) {
    fixture.append(log, Chunks.of(buildBatch({ records: [{ key: Buffer.from(key), value: null, timestamp }] })));
    await fixture.write();
  }
  log.updateHighWatermark(2);
  expect(await clean(fixture)).toBe(true);
  expect(await fixture.world.run(log.offsetForTimestamp(0, { upTo: 2 }))).toMatchObject({ offset: 0, timestamp });
});

test.for([true, false])('compactsForSpace=%s on a nearly full disk without appends', async (compactsForSpace) => {
  const config = { cleanupPolicy: ['compact'], compactsForSpace } as const;
  const fixture = await LogFixture.open({ config });
  const log = fixture.log();
  await put(fixture, log, 20);
  vi.spyOn(FreeSpaceMonitor.prototype, 'headroom', 'get').mockReturnValue(-1);
  onTestFinished(() => void vi.restoreAllMocks());
  await fixture.world.advance(61_000);
  await clean(fixture);
  await fixture.world.advance(1000);
  await clean(fixture);
  expect((await readBack(fixture, log)).entries).toHaveLength(compactsForSpace ? 2 : 20);
  expect(JSON.stringify(fixture.world.disk.list(log.path))).not.toContain('.deleted');
});

test('replaced segments do not fill a disk that has no space for a second copy of the log', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], segmentBytes: 5000 } });
  const { world, store } = fixture;
  const log = fixture.log();
  for (const key of 'aabcdefghijklmnopqrs') {
    const records = [{ key: Buffer.from(key), value: Buffer.alloc(4000), timestamp: world.clock.wall() }];
    fixture.append(log, Chunks.of(buildBatch({ records })));
    await fixture.write();
  }
  log.updateHighWatermark(log.logEndOffset);
  world.disk.capacityBytes = Math.round(world.disk.usedBytes() / 0.7);
  await world.run(store.logDirs.refresh());
  await clean(fixture);
  await world.settle();
  expect(world.disk.list(log.path).some((name) => name.endsWith('.deleted'))).toBe(false);
  expect(checkpointOf(fixture)).toEqual({ 't-0': 19 });
});

test('a late read does not open a replaced segment, whose file name the next cleaning reuses', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  // A busy disk delays the removal of the replaced files.
  using _removal = vi.spyOn(world.disk, 'removeAsync').mockResolvedValue();
  using rename = vi.spyOn(Segment.prototype, 'setSuffix');
  for (const size of [100, 300]) {
    const records = [{ key: Buffer.from('a'), value: Buffer.alloc(size), timestamp: world.clock.wall() }];
    for (let i = 0; i < 2; i++) fixture.append(log, Chunks.of(buildBatch({ records })));
    await fixture.write();
    log.roll();
    log.updateHighWatermark(log.logEndOffset);
    rename.mockClear();
    expect(await clean(fixture)).toBe(true);
    const old = rename.mock.contexts[rename.mock.calls.findIndex(([suffix]) => suffix === '.deleted')] as Segment;
    await expect(world.run(old.read(0, 1))).rejects.toMatchObject({ code: 'ENOENT' });
  }
});

test('a scrub continues after a cleaning has removed its segment', async () => {
  const { fixture } = await filled();
  const { world } = fixture;
  const log = await fixture.restart();
  const cleaned = Promise.withResolvers<void>();
  using read = vi.spyOn(Segment.prototype, 'read');
  read.mockImplementationOnce(async function (this: Segment, position, length) {
    await cleaned.promise;
    return this.read(position, length);
  });
  const hasMore = log.scrubNext();
  await world.settle();
  expect(await clean(fixture)).toBe(true);
  await world.settle();
  cleaned.resolve();
  expect(await world.run(hasMore)).toBe(true);
});

/** Opens a log with `compactsForSpace` on a disk of 100,000 bytes, of which 8,000 must stay free. */
async function onSmallDisk() {
  const config = { cleanupPolicy: ['compact'], compactsForSpace: true, minCleanableDirtyRatio: 1 } as const;
  const fixture = await LogFixture.open({ config: { ...config, deleteRetentionMs: 0 } });
  const { world, store } = fixture;
  const log = fixture.log();
  world.disk.capacityBytes = 100_000;
  store.logDirs.setMinFreeSpace(['8000']);
  await world.run(store.logDirs.refresh());
  const write = async (keys: Iterable<string>, value: Buffer | null = Buffer.alloc(900)): Promise<void> => {
    for (const key of keys) {
      const records = [{ key: Buffer.from(key), value, timestamp: world.clock.wall() }];
      fixture.append(log, Chunks.of(buildBatch({ records })));
      await fixture.write();
    }
    log.updateHighWatermark(log.logEndOffset);
    await world.advance(61_000);
  };
  return { fixture, log, write };
}

test('a log with compactsForSpace can be compacted with half of log.min.free.space', async () => {
  const { fixture, log, write } = await onSmallDisk();
  const { world, store } = fixture;
  await write('aabbccddeeffgghh');
  world.disk.capacityBytes = world.disk.usedBytes() + 4000;
  await world.run(store.logDirs.refresh());
  expect(await clean(fixture)).toBe(true);
  expect((await readBack(fixture, log)).entries).toHaveLength(8);
});

test('compaction is urgent if the reserved bytes do not fit, and rewrites only segments with garbage', async () => {
  const { fixture, log, write } = await onSmallDisk();
  await write('abcdefghh');
  expect(await clean(fixture)).toBe(false);
  log.reserve(90_000);
  const rewritten = new Set<number>();
  fixture.world.disk.fault = (operation, path) => {
    if (operation === 'write' && path.endsWith('.log.cleaned')) rewritten.add(Number(/\d{20}/.exec(path)));
    return undefined;
  };
  expect(await clean(fixture)).toBe(true);
  expect([...rewritten]).toEqual([6]);
});

test('an urgent cleaning removes an expired tombstone from an otherwise unchanged segment', async () => {
  const { fixture, log, write } = await onSmallDisk();
  log.reserve(90_000);
  await write('a', null);
  for (const keys of ['bcde', 'fg']) {
    await write(keys);
    await clean(fixture);
  }
  expect((await readBack(fixture, log)).entries.map(({ key }) => key).join('')).toBe('bcdefg');
});

test('urgent cleanings pause after a long one that freed nothing', async () => {
  const { fixture, log, write } = await onSmallDisk();
  const { world, store } = fixture;
  log.reserve(90_000);
  await write('abcdefgh');
  store.cleaner.reconfigure({ ioMaxBytesPerSecond: 1 });
  const cleaning = store.cleaner.cleanFilthiest();
  await world.settle();
  await world.advance(30_000);
  store.cleaner.reconfigure({ ioMaxBytesPerSecond: Number.MAX_VALUE });
  await world.advance(1000);
  expect(await world.run(cleaning)).toBe(true);
  await write('i');
  expect(await clean(fixture)).toBe(false);
  await world.advance(300_000);
  expect(await clean(fixture)).toBe(true);
});

test('a log that is truncated to a clean point inside a segment ends there', async () => {
  const { fixture, log, write } = await onSmallDisk();
  log.reserve(90_000);
  await write('a', null);
  // The cleaner removes records without a key.
  log.reconfigure({ ...fixture.config, cleanupPolicy: ['delete'] });
  for (const value of ['removed', 'uncommitted']) await fixture.put(log, [value]);
  log.reconfigure(fixture.config);
  log.updateHighWatermark(2);
  expect(await clean(fixture)).toBe(true);
  expect([log.cleanPoint, log.logEndOffset]).toEqual([2, 3]);
  await fixture.world.run(log.truncateTo(2));
  expect(log.logEndOffset).toBe(2);
});

test("a producer's last committed batch is still a duplicate after its uncommitted batch is truncated", async () => {
  const { fixture, log, write } = await onSmallDisk();
  const batchOf = (key: string, baseSequence: number): Chunks => {
    const records = [{ key: Buffer.from(key), value: Buffer.alloc(1), timestamp: fixture.world.clock.wall() }];
    return Chunks.of(buildBatch({ records, producerId: 7, producerEpoch: 0, baseSequence }));
  };
  log.reserve(90_000);
  fixture.append(log, batchOf('a', 0));
  await write('a', null);
  fixture.append(log, batchOf('b', 1));
  await fixture.write();
  expect(await clean(fixture)).toBe(true);
  const restarted = await fixture.restart();
  await fixture.world.run(restarted.truncateTo(2));
  expect(fixture.append(restarted, batchOf('a', 0))).toMatchObject({ kind: 'duplicate' });
});

test.for([
  { uncommitted: 5, producerEpoch: 0, firstSequence: 2, cleanings: 1 },
  { uncommitted: 7, producerEpoch: 0, firstSequence: 2, cleanings: 1 },
  { uncommitted: 1, producerEpoch: 1, firstSequence: 0, cleanings: 1 },
  { uncommitted: 5, producerEpoch: 0, firstSequence: 2, cleanings: 2 },
])(
  "a producer's sequence survives $cleanings cleanings and a truncation ($uncommitted of epoch $producerEpoch)",
  async ({ uncommitted, producerEpoch, firstSequence, cleanings }) => {
    const { fixture, log, write } = await onSmallDisk();
    const batchOf = (key: string, baseSequence: number, epoch = 0): Chunks => {
      const records = [{ key: Buffer.from(key), value: Buffer.alloc(1), timestamp: fixture.world.clock.wall() }];
      return Chunks.of(buildBatch({ records, producerId: 7, producerEpoch: epoch, baseSequence }));
    };
    log.reserve(90_000);
    fixture.append(log, batchOf('a', 0));
    fixture.append(log, batchOf('b', 1));
    await write('b', null);
    for (const key of 'aa') fixture.append(log, Chunks.of(buildBatch({ records: [keyed(key, fixture)] })));
    for (let i = 0; i < uncommitted; i++) fixture.append(log, batchOf(`c${i}`, firstSequence + i, producerEpoch));
    await fixture.write();
    for (let cleaning = 1; cleaning <= cleanings; cleaning++) {
      log.updateHighWatermark(1 + 2 * cleaning);
      await fixture.world.advance(61_000);
      expect(await clean(fixture)).toBe(true);
    }
    const restarted = await fixture.restart();
    await fixture.world.run(restarted.truncateTo(5));
    expect(fixture.append(restarted, batchOf('b', 1))).toMatchObject({ kind: 'duplicate' });
    expect(fixture.append(restarted, batchOf('c0', 2))).toMatchObject({ kind: 'accepted' });
  },
);

test('a producer with an uncommitted batch retains only the last of its superseded batches', async () => {
  const { fixture, log, write } = await onSmallDisk();
  const append = (baseSequence: number) => {
    const batch = buildBatch({ records: [keyed('a', fixture)], producerId: 7, producerEpoch: 0, baseSequence });
    fixture.append(log, Chunks.of(batch));
  };
  log.reserve(90_000);
  for (let sequence = 0; sequence < 10; sequence++) append(sequence);
  await write('a', null);
  for (let sequence = 10; sequence < 15; sequence++) append(sequence);
  await fixture.write();
  expect(await clean(fixture)).toBe(true);
  const { bounds } = await readBack(fixture, log);
  // The leader epoch starts at offset 0.
  expect(bounds.map(([first]) => first)).toEqual([0, 9, 10, 11, 12, 13, 14, 15]);
});

test('an urgent cleaning removes the empty batches that an earlier one retained for a producer', async () => {
  const { fixture, log, write } = await onSmallDisk();
  const append = (key: string, baseSequence: number) => {
    const batch = buildBatch({ records: [keyed(key, fixture)], producerId: 7, producerEpoch: 0, baseSequence });
    fixture.append(log, Chunks.of(batch));
  };
  log.reserve(90_000);
  for (const [sequence, key] of ['a', 'b', 'c', 'd', 'e'].entries()) append(key, sequence);
  // These records keep the segment too large to be merged with another one.
  await write('wxyz');
  expect(await clean(fixture)).toBe(true);
  log.reconfigure({ ...fixture.config, segmentBytes: 4000 });
  await write('abcde', null);
  append('f', 5);
  await fixture.write();
  expect(await clean(fixture)).toBe(true);
  await write('g');
  expect(await clean(fixture)).toBe(true);
  const { bounds } = await readBack(fixture, log);
  expect(bounds.slice(0, 2).map(([first]) => first)).toEqual([0, 5]);
});

function keyed(key: string, { world }: LogFixture) {
  return { key: Buffer.from(key), value: Buffer.alloc(1), timestamp: world.clock.wall() };
}

test.each<[string, (log: PartitionLog, fixture: LogFixture) => unknown]>([
  ['a truncation', (log) => log.truncateTo(9)],
  ['a leader change', (log) => log.assignEpoch(1, 11)],
  ['a shutdown', (_, { store }) => void store.cleaner.stop()],
  ['the deletion of the log', (_, { store }) => void store.delete('t', 0)],
  ['a segment deletion', (log) => void (log.incrementLogStartOffset(10, 'test') && log.runRetention())],
])('a cleaning stops after %s at any step', (_, change) =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({
      config: { cleanupPolicy: ['compact', 'delete'], segmentBytes: 800 },
      store: { cleaner: { ioBufferBytes: 1000 } },
    });
    const { world, store } = fixture;
    const log = fixture.log();
    await put(fixture, log, 10);
    log.roll();
    await put(fixture, log, 1);
    await world.run(log.flush());
    const state = (): unknown => [log.sizeInBytes, log.compactionEnd];
    let stateAfterChange: unknown;
    let laterOperations = 0;
    const hasChanged = await world.interleave(
      step,
      () => store.cleaner.cleanFilthiest(),
      async () => {
        await change(log, fixture);
        stateAfterChange = state();
        world.disk.fault = (operation, path) => {
          if (
            path.endsWith('.log.cleaned')
              ? operation === 'write' || operation === 'sync'
              : operation === 'read' && path.endsWith('.log')
          )
            laterOperations++;
          return undefined;
        };
      },
    );
    if (hasChanged) expect(state()).toEqual(stateAfterChange);
    expect(laterOperations).toBeLessThanOrEqual(1);
    expect(log.cleanPoint ?? 0).toBeLessThanOrEqual(log.logEndOffset);
    if (world.disk.stat(checkpoint)) expect(checkpointOf(fixture)['t-0']).toBe(store.get('t', 0)?.cleanPoint);
    return hasChanged;
  }),
);

test('the cleaner skips a log whose upload starts after the log was chosen', async () => {
  const { fixture, log } = await filled();
  const cleaned = fixture.store.cleaner.cleanFilthiest();
  expect(await fixture.world.run(log.tier.withoutCleaning(() => cleaned))).toBe(false);
});
