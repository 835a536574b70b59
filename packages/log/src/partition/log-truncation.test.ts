/**
 * A follower truncates its log and replicates from a new leader, with a failure injected at every file operation. After
 * the restart, the log must be a prefix of the old or the new log, and its leader epochs must match its records.
 */
import { Chunks, DiskError } from '@tidelog/base';
import { batchesOf, buildBatch, recordsOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { PartitionLog } from './partition-log.ts';
import { batch, LogFixture, readAll } from '../testing/log-fixture.ts';

/** Appends one replicated batch of two records. */
async function replicate(fixture: LogFixture, log: PartitionLog, baseOffset: number, epoch: number): Promise<void> {
  const records = [0, 1].map((i) => ({ key: null, value: Buffer.from(`${epoch}:${baseOffset + i}`), timestamp: 1 }));
  const bytes = Chunks.of(buildBatch({ baseOffset, partitionLeaderEpoch: epoch, records }));
  log.append(bytes, { origin: 'replication', leaderEpoch: epoch, wallNow: 0 });
  await fixture.write();
}

interface Shape {
  readonly segmentBytes: number;
  /** The offset up to which the log is synced and checkpointed. */
  readonly syncedTo: number;
}

/** Creates a follower log with offsets 0 to 9 in epoch 1 and offsets 10 to 19 in epoch 2. */
async function followed({ segmentBytes, syncedTo }: Shape): Promise<{ fixture: LogFixture; log: PartitionLog }> {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: syncedTo === 20, segmentBytes } });
  const log = fixture.log();
  for (let offset = 0; offset < 20; offset += 2) {
    await replicate(fixture, log, offset, offset < 10 ? 1 : 2);
    if (offset + 2 !== syncedTo) continue;
    await fixture.world.run(log.flush());
    await fixture.world.run(fixture.store.checkpoint());
  }
  return { fixture, log };
}

/** Follows a new leader in epoch 3 that diverges at the offset. Returns true if all steps became durable. */
async function changeLeader({ fixture, log }: Awaited<ReturnType<typeof followed>>, offset: number): Promise<boolean> {
  const { world, store } = fixture;
  try {
    await world.run(log.truncateTo(offset));
    for (let next = offset; next < 16; next += 2) await replicate(fixture, log, next, 3);
    await world.run(log.flush());
    await world.run(store.checkpoint());
    return log.offline === undefined;
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof LogOfflineError)) throw error;
    return false;
  }
}

/** Returns `epoch:offset` for every record, and checks the leader epoch cache against the batches. */
async function historyOf({ world }: LogFixture, log: PartitionLog): Promise<string> {
  const { bytes } = await readAll(world, log);
  const values: string[] = [];
  for (const { header, bytes: one } of batchesOf(Chunks.of(bytes))) {
    const offset = Math.max(header.baseOffset, log.logStartOffset);
    expect(log.epochAt(offset), `the epoch of offset ${offset}`).toBe(header.partitionLeaderEpoch);
    for (const record of recordsOf(one, header)) values.push(record.value?.toString() ?? '');
  }
  return values.join(' ');
}

const before = [...range(0, 10, 1), ...range(10, 20, 2)].join(' ');

function range(from: number, to: number, epoch: number): string[] {
  return Array.from({ length: to - from }, (_, i) => `${epoch}:${from + i}`);
}

const ends = {
  'a process crash': { syncsOnly: false, keep: undefined },
  'a power failure': { syncsOnly: false, keep: 0 },
  'a power failure with torn writes': { syncsOnly: false, keep: 0.5 },
  'failing syncs and a power failure': { syncsOnly: true, keep: 0 },
  'failing syncs and a power failure with torn writes': { syncsOnly: true, keep: 0.5 },
} as const;

/**
 * With STEP=1, every scenario injects a failure at every file operation. By default, each operation fails in only some
 * of the scenarios.
 */
const step = Number(process.env['STEP'] ?? 4);

for (const [index, [name, { syncsOnly, keep }]] of Object.entries(ends).entries()) {
  test.each([
    { offset: 10, segmentBytes: 260, syncedTo: 20 },
    { offset: 4, segmentBytes: 260, syncedTo: 20 },
    { offset: 0, segmentBytes: 260, syncedTo: 20 },
    { offset: 10, segmentBytes: 10_000, syncedTo: 20 },
    { offset: 10, segmentBytes: 10_000, syncedTo: 10 },
  ])(`truncation to $offset survives ${name} (segment.bytes $segmentBytes, synced to $syncedTo)`, async (shape) => {
    const { offset } = shape;
    const after = [...range(0, Math.min(offset, 10), 1), ...range(offset, 16, 3)].join(' ');
    for (let n = index % step; ; n += step) {
      const run = await followed(shape);
      const { disk } = run.fixture.world;
      let count = 0;
      disk.fault = (operation) => {
        if (syncsOnly && operation !== 'sync' && operation !== 'syncDirectory') return undefined;
        return count++ >= n ? 'EIO' : undefined;
      };
      const isDurable = await changeLeader(run, offset);
      disk.fault = undefined;
      const log = keep === undefined ? await run.fixture.kill() : await run.fixture.crash(keep);
      expect(log.offline?.message, `operation ${n}`).toBeUndefined();
      expect(log.logStartOffset, `operation ${n}`).toBe(0);
      const found = await historyOf(run.fixture, log);
      if (isDurable) expect(found, `operation ${n}`).toBe(after);
      else expect(before.startsWith(found) || after.startsWith(found), `operation ${n}: ${found}`).toBe(true);
      if (count <= n) break;
    }
  });
}

// A follower never fetches below its log start offset. It would rejoin the ISR without the records in between.
test.each([0, 4, 6, 18, 20, 30])('a crash during a restart at offset %i leaves no later log start', async (offset) => {
  for (let n = 0; ; n++) {
    const { fixture, log } = await followed({ segmentBytes: 260, syncedTo: 20 });
    let count = 0;
    fixture.world.disk.fault = () => (count++ >= n ? 'EIO' : undefined);
    await fixture.world.run(log.truncateFullyAndStartAt(offset));
    fixture.world.disk.fault = undefined;
    const reopened = await fixture.kill();
    expect(reopened.offline?.message, `operation ${n}`).toBeUndefined();
    expect(reopened.logStartOffset, `operation ${n}`).toBeLessThanOrEqual(offset);
    expect(before, `operation ${n}`).toContain(await historyOf(fixture, reopened));
    if (count <= n) break;
  }
});

test.each([
  { segmentBytes: 10_000, syncedTo: 24 },
  { segmentBytes: 10_000, syncedTo: 20 },
  { segmentBytes: 100, syncedTo: 20 },
])('a wrong leader-epoch-checkpoint never makes recovery truncate or reject batches: %o', async (shape) => {
  const { fixture, log } = await followed({ ...shape, syncedTo: 10 });
  await fixture.world.run(log.truncateFullyAndStartAt(20));
  await fixture.world.run(fixture.store.checkpoint());
  await replicate(fixture, log, 20, 3);
  await replicate(fixture, log, 22, 4);
  await fixture.world.run(log.flush());
  if (shape.syncedTo === 24) await fixture.world.run(fixture.store.checkpoint());
  // One flipped bit turns the start offset of epoch 4 from 22 into 02, which is below the first segment.
  fixture.world.disk.replaceFile('/data/t-0/leader-epoch-checkpoint', Buffer.from('0\n2\n3 20\n4 02\n'));
  const reopened = await fixture.kill();
  expect(reopened.offline?.message).toBeUndefined();
  expect(await historyOf(fixture, reopened)).toBe('3:20 3:21 4:22 4:23');
});

test.each(['0\n0\n', '0\n1\n6 10\n'])(
  'recovery takes the epoch from the batches if the earlier segments are below the log start offset: %j',
  async (checkpoint) => {
    const { fixture, log } = await followed({ segmentBytes: 260, syncedTo: 20 });
    const { disk } = fixture.world;
    // The process crashes after the log start offset was checkpointed, and before retention has deleted the segments.
    disk.replaceFile('/data/log-start-offset-checkpoint', Buffer.from(`0\n1\nt 0 ${log.logEndOffset - 2}\n`));
    disk.replaceFile('/data/t-0/leader-epoch-checkpoint', Buffer.from(checkpoint));
    expect(await historyOf(fixture, await fixture.kill())).toBe('2:18 2:19');
  },
);

test('a crash during a restart at an offset that compaction has removed leaves the log online', async () => {
  for (let n = 0; ; n++) {
    const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
    for (const offset of [0, 2, 4, 6, 8, 10]) await replicate(fixture, fixture.log(), offset, 1);
    await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
    fixture.world.disk.remove('/data/t-0/00000000000000000006.log');
    await fixture.openStore();
    const log = fixture.log();
    let count = 0;
    fixture.world.disk.fault = () => (count++ >= n ? 'EIO' : undefined);
    await fixture.world.run(log.truncateFullyAndStartAt(7));
    fixture.world.disk.fault = undefined;
    const reopened = await fixture.kill();
    expect(reopened.offline?.message, `operation ${n}`).toBeUndefined();
    expect(reopened.logStartOffset, `operation ${n}`).toBeLessThanOrEqual(7);
    if (count <= n) break;
  }
});

const producer = (baseSequence: number) => ({ producerId: 1, producerEpoch: 0, baseSequence });

test('truncation reverts the producer state synchronously, so retries are still deduplicated', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 10; i++) await fixture.put(log, [`v${i}`], producer(i));
  log.updateHighWatermark(8);
  // Do not await the files: the follower may be elected leader as soon as its log end offset has changed.
  void log.truncateTo(9);
  while (log.logEndOffset > 9) await Promise.resolve();
  const repeated = fixture.append(log, batch(['v8'], producer(8)), { leaderEpoch: 1 });
  expect(repeated).toMatchObject({ kind: 'duplicate', firstOffset: 8 });
  const next = fixture.append(log, batch(['v9'], producer(9)), { leaderEpoch: 1 });
  expect(next).toMatchObject({ kind: 'accepted', firstOffset: 9 });
});

test('after truncating below the high watermark, appends fail until the producer state is rebuilt', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 10; i++) await fixture.put(log, [`v${i}`], producer(i));
  log.updateHighWatermark(10);
  const truncation = log.truncateTo(5);
  while (log.logEndOffset > 5) await Promise.resolve();
  const early = fixture.append(log, batch(['v4'], producer(4)), { leaderEpoch: 1 });
  expect([early.kind, log.logEndOffset, log.lastStableOffset]).toEqual(['rejected', 5, 0]);
  await fixture.world.run(truncation);
  const repeated = fixture.append(log, batch(['v4'], producer(4)), { leaderEpoch: 1 });
  expect([repeated.kind, log.lastStableOffset]).toEqual(['duplicate', 5]);
});

test('a delayed truncation is skipped if the caller no longer needs it', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  for (let i = 0; i < 10; i++) await fixture.put(log, [`v${i}`]);
  await fixture.world.run(log.flush());
  let isElected = false;
  const truncation = log.truncateTo(9, { unless: () => isElected });
  isElected = true;
  await fixture.put(log, ['v10'], {});
  await fixture.world.run(truncation);
  expect(log.logEndOffset).toBe(11);
});

test.each(Object.entries(ends))(
  'a follower stores the whole batch that spans its log start offset, and survives %s',
  async (_name, { keep }) => {
    const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
    const { world, store } = fixture;
    const log = fixture.log();
    await world.run(log.truncateFullyAndStartAt(3));
    await world.run(log.flush());
    await world.run(store.checkpoint());
    await replicate(fixture, log, 2, 1);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([3, 4]);
    expect(await historyOf(fixture, log)).toBe('1:2 1:3');
    const found = keep === undefined ? await fixture.kill() : await fixture.crash(keep);
    expect(found.offline?.message).toBeUndefined();
    expect(found.logStartOffset).toBe(3);
    const survived = found.logEndOffset === 4;
    expect(await historyOf(fixture, found)).toBe(survived ? '1:2 1:3' : '');
    await replicate(fixture, found, survived ? 4 : 2, 1);
    expect(found.logEndOffset).toBe(survived ? 6 : 4);
  },
);

test('a producer snapshot queued before a truncation does not mark truncated batches as duplicates', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 200 } });
  const log = fixture.log();
  const large = ['x'.repeat(100)];
  const producer = { producerId: 7, producerEpoch: 0 };
  for (const baseSequence of [0, 1, 2, 3]) await fixture.put(log, large, { ...producer, baseSequence });
  await fixture.world.run(log.truncateTo(1));
  await fixture.world.settle();
  await fixture.put(log, ['a']);
  await fixture.put(log, ['b'], { producerId: 8, producerEpoch: 0, baseSequence: 0 });
  // Truncating below the high watermark rebuilds the producer state from the latest snapshot.
  log.updateHighWatermark(3);
  await fixture.world.run(log.truncateTo(2));
  expect((await fixture.put(log, large, { ...producer, baseSequence: 1 })).kind).toBe('accepted');
});

test.each([
  { when: 'while waiting', freesSpace: false, end: 20 },
  { when: 'afterward', freesSpace: true, end: 16 },
])('truncation waits for checkpoint disk space and survives a crash $when', async ({ freesSpace, end }) => {
  const { fixture, log } = await followed({ segmentBytes: 10_000, syncedTo: 20 });
  const { world } = fixture;
  world.disk.fault = (operation, path) => (operation === 'write' && path.includes('checkpoint') ? 'ENOSPC' : undefined);
  const truncation = log.truncateTo(16);
  await world.advance(5000);
  expect([log.offline, log.logEndOffset]).toEqual([undefined, 20]);
  world.disk.fault = undefined;
  if (freesSpace) {
    await world.advance(1000);
    await world.run(truncation);
  }
  const found = await fixture.kill();
  expect([found.offline, found.logEndOffset]).toEqual([undefined, end]);
});

test('the number of index file operations in a truncation is independent of the segment size', async () => {
  const truncationOperations = async (batches: number): Promise<string[]> => {
    const fixture = await LogFixture.open({ config: { indexIntervalBytes: 1 } });
    const log = fixture.log();
    // Each batch has an entry in both indexes.
    for (let i = 0; i < batches; i++) {
      fixture.world.time.work(1);
      await fixture.put(log, ['x']);
    }
    const restarted = await fixture.restart();
    const operations: string[] = [];
    fixture.world.disk.fault = (operation, path) => {
      if (/0{20}\.(time)?index$/.test(path)) operations.push(`${operation} ${path}`);
      return undefined;
    };
    await fixture.world.run(restarted.truncateTo(batches / 2));
    await fixture.world.run(restarted.flush());
    return operations;
  };
  const ofShort = await truncationOperations(20);
  expect(ofShort.filter((operation) => operation.startsWith('truncate'))).toHaveLength(2);
  expect(await truncationOperations(4000)).toEqual(ofShort);
});

test('truncating inside the batch that spans the log start offset leaves an empty log at that offset', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a', 'b', 'c', 'd']);
  log.updateHighWatermark(4);
  log.incrementLogStartOffset(1, 'DeleteRecords');
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.world.run(log.truncateTo(3));
  expect([log.logStartOffset, log.logEndOffset]).toEqual([1, 1]);
  const again = await fixture.kill();
  expect([again.offline, again.logStartOffset, again.logEndOffset]).toEqual([undefined, 1, 1]);
});
