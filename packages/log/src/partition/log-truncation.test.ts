/**
 * A follower cuts its log and takes the records of its new leader. Whatever becomes of the process or the disk at any
 * file operation of that: after a restart the log is one history, and its epochs are those of its records.
 */
import { Chunks, DiskError } from '@tidelog/core';
import { batchesOf, buildBatch, recordsOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { PartitionLog } from './partition-log.ts';
import { batch, LogFixture, readAll } from '../testing/log-fixture.ts';

/** Takes one batch of two records, as a follower does. */
function replicate(fixture: LogFixture, log: PartitionLog, baseOffset: number, epoch: number): void {
  const records = [0, 1].map((i) => ({ key: null, value: Buffer.from(`${epoch}:${baseOffset + i}`), timestamp: 1 }));
  const bytes = Chunks.of(buildBatch({ baseOffset, partitionLeaderEpoch: epoch, records }));
  log.append(bytes, { origin: 'replication', leaderEpoch: epoch, wallNow: 0 });
  fixture.world.turn();
}

interface Shape {
  readonly segmentBytes: number;
  /** What lies below is on stable storage, and the checkpoints say so. */
  readonly syncedTo: number;
}

/** Records 0 to 10 of epoch 1 and 10 to 20 of epoch 2. */
async function followed({ segmentBytes, syncedTo }: Shape): Promise<{ fixture: LogFixture; log: PartitionLog }> {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: syncedTo === 20, segmentBytes } });
  const log = fixture.log();
  for (let offset = 0; offset < 20; offset += 2) {
    replicate(fixture, log, offset, offset < 10 ? 1 : 2);
    if (offset + 2 !== syncedTo) continue;
    await fixture.world.run(log.flush());
    await fixture.world.run(fixture.store.checkpoint());
  }
  return { fixture, log };
}

/** To the next leader, in epoch 3, whose history parts at the offset. True when all of it is on stable storage. */
async function changeLeader({ fixture, log }: Awaited<ReturnType<typeof followed>>, offset: number): Promise<boolean> {
  const { world, store } = fixture;
  try {
    await world.run(log.truncateTo(offset));
    for (let next = offset; next < 16; next += 2) replicate(fixture, log, next, 3);
    await world.run(log.flush());
    await world.run(store.checkpoint());
    return log.offline === undefined;
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof LogOfflineError)) throw error;
    return false;
  }
}

/** `epoch:offset` of all records, after a look at what the log says of its epochs. */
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
  'the process dies': { syncsOnly: false, keep: undefined },
  'power fails': { syncsOnly: false, keep: 0 },
  'power fails, and some of what was written is there': { syncsOnly: false, keep: 0.5 },
  'the disk rejects syncs until power fails': { syncsOnly: true, keep: 0 },
  'the disk rejects syncs until power fails, and some of what was written is there': { syncsOnly: true, keep: 0.5 },
} as const;

/** Every operation is tried with STEP=1; an ordinary run takes each of them in one of the ways to fail. */
const step = Number(process.env['STEP'] ?? 4);

for (const [index, [name, { syncsOnly, keep }]] of Object.entries(ends).entries()) {
  test.each([
    { offset: 10, segmentBytes: 260, syncedTo: 20 },
    { offset: 4, segmentBytes: 260, syncedTo: 20 },
    { offset: 10, segmentBytes: 10_000, syncedTo: 20 },
    { offset: 10, segmentBytes: 10_000, syncedTo: 10 },
  ])(`${name} during a truncation to $offset, segments of $segmentBytes bytes, synced to $syncedTo`, async (shape) => {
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
      const found = await historyOf(run.fixture, log);
      if (isDurable) expect(found, `operation ${n}`).toBe(after);
      else expect(before.startsWith(found) || after.startsWith(found), `operation ${n}: ${found}`).toBe(true);
      if (count <= n) break;
    }
  });
}

const producer = (baseSequence: number) => ({ producerId: 1, producerEpoch: 0, baseSequence });

test('who has sent what is known in the turn of a truncation: the repeated batch is there once', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 10; i++) fixture.put(log, [`v${i}`], producer(i));
  log.updateHighWatermark(8);
  // Nobody waits for a follower that is elected in the meantime.
  void log.truncateTo(9);
  const repeated = fixture.append(log, batch(['v8'], producer(8)), { leaderEpoch: 1 });
  expect(repeated).toMatchObject({ kind: 'duplicate', firstOffset: 8 });
  const next = fixture.append(log, batch(['v9'], producer(9)), { leaderEpoch: 1 });
  expect(next).toMatchObject({ kind: 'accepted', firstOffset: 9 });
});

test('after a truncation below the high watermark nothing is appended before producers are read again', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 10; i++) fixture.put(log, [`v${i}`], producer(i));
  log.updateHighWatermark(10);
  const truncation = log.truncateTo(5);
  const early = fixture.append(log, batch(['v4'], producer(4)), { leaderEpoch: 1 });
  expect([early.kind, log.logEndOffset, log.lastStableOffset]).toEqual(['rejected', 5, 0]);
  await fixture.world.run(truncation);
  const repeated = fixture.append(log, batch(['v4'], producer(4)), { leaderEpoch: 1 });
  expect([repeated.kind, log.lastStableOffset]).toEqual(['duplicate', 5]);
});

test('a truncation that has to wait is given up when it is not wanted any more', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  for (let i = 0; i < 10; i++) fixture.put(log, [`v${i}`]);
  await fixture.world.run(log.flush());
  let isElected = false;
  const truncation = log.truncateTo(9, { unless: () => isElected });
  isElected = true;
  fixture.put(log, ['v10'], {});
  await fixture.world.run(truncation);
  expect(log.logEndOffset).toBe(11);
});

test.each(Object.entries(ends))(
  'a follower that begins where records were deleted takes the batch around that whole; then %s',
  async (_name, { keep }) => {
    const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
    const { world, store } = fixture;
    const log = fixture.log();
    await world.run(log.truncateFullyAndStartAt(3));
    await world.run(log.flush());
    await world.run(store.checkpoint());
    replicate(fixture, log, 2, 1);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([3, 4]);
    expect(await historyOf(fixture, log)).toBe('1:2 1:3');
    const found = keep === undefined ? await fixture.kill() : await fixture.crash(keep);
    expect(found.offline?.message).toBeUndefined();
    expect(found.logStartOffset).toBe(3);
    const survived = found.logEndOffset === 4;
    expect(await historyOf(fixture, found)).toBe(survived ? '1:2 1:3' : '');
    replicate(fixture, found, survived ? 4 : 2, 1);
    expect(found.logEndOffset).toBe(survived ? 6 : 4);
  },
);

test('a snapshot that waits for its turn during a truncation makes no duplicate of what was cut off', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 200 } });
  const log = fixture.log();
  const large = ['x'.repeat(100)];
  const producer = { producerId: 7, producerEpoch: 0 };
  for (const baseSequence of [0, 1, 2, 3]) fixture.put(log, large, { ...producer, baseSequence });
  await fixture.world.run(log.truncateTo(1));
  await fixture.world.settle();
  fixture.put(log, ['a']);
  fixture.put(log, ['b'], { producerId: 8, producerEpoch: 0, baseSequence: 0 });
  // A cut below the high watermark has the producers read from the newest snapshot.
  log.updateHighWatermark(3);
  await fixture.world.run(log.truncateTo(2));
  expect(fixture.put(log, large, { ...producer, baseSequence: 1 }).kind).toBe('accepted');
});

test.each([
  { when: 'before there is room', hasRoomAgain: false, end: 20 },
  { when: 'after there is room again', hasRoomAgain: true, end: 16 },
])('a truncation waits for room for its checkpoints; a kill $when leaves no damage', async ({ hasRoomAgain, end }) => {
  const { fixture, log } = await followed({ segmentBytes: 10_000, syncedTo: 20 });
  const { world } = fixture;
  world.disk.fault = (operation, path) => (operation === 'write' && path.includes('checkpoint') ? 'ENOSPC' : undefined);
  const truncation = log.truncateTo(16);
  await world.advance(5000);
  expect([log.offline, log.logEndOffset]).toEqual([undefined, 20]);
  world.disk.fault = undefined;
  if (hasRoomAgain) {
    await world.advance(1000);
    await world.run(truncation);
  }
  const found = await fixture.kill();
  expect([found.offline, found.logEndOffset]).toEqual([undefined, end]);
});

test('a truncation does as little to the index files of a long segment as to those of a short one', async () => {
  const truncationOperations = async (batches: number): Promise<string[]> => {
    const fixture = await LogFixture.open({ config: { indexIntervalBytes: 1 } });
    const log = fixture.log();
    // Each batch has an entry in both indexes.
    for (let i = 0; i < batches; i++) {
      fixture.world.now++;
      fixture.put(log, ['x']);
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

test('a cut in the batch in which the log starts leaves it empty at its start', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  fixture.put(log, ['a', 'b', 'c', 'd']);
  log.updateHighWatermark(4);
  log.incrementLogStartOffset(1, 'DeleteRecords');
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.world.run(log.truncateTo(3));
  expect([log.logStartOffset, log.logEndOffset]).toEqual([1, 1]);
  const again = await fixture.kill();
  expect([again.offline, again.logStartOffset, again.logEndOffset]).toEqual([undefined, 1, 1]);
});
