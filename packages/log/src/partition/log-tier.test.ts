import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { appendBatch, lastSequenceOf, noBatches } from '../core/producers/producer-entry.ts';
import { snapshotEntries } from '../core/producers/producer-snapshot.ts';
import type { RemoteLog } from '../core/remote-log.ts';
import { offsetName } from '../core/segment-names.ts';
import { LogFixture, topicId, type FixtureOptions } from '../testing/log-fixture.ts';
import type { PartitionLog } from './partition-log.ts';

const remote: RemoteLog = { manifest: 'm', startOffset: 0, endOffset: 4, lastEpoch: 1, sizeInBytes: 1, incarnation: 0 };
const config = { remoteStorageEnable: true, segmentBytes: 100, localRetentionBytes: 0, retentionMs: -1 };

/** Returns a log with one segment for each of the offsets 0 to 5. Epoch 1 starts at offset 2. */
async function open(options: FixtureOptions = {}): Promise<{ fixture: LogFixture; log: PartitionLog }> {
  const fixture = await LogFixture.open({ ...options, config: { ...config, ...options.config } });
  const log = fixture.log();
  for (let offset = 0; offset < 6; offset++) {
    fixture.leaderEpoch = offset < 2 ? 0 : 1;
    await fixture.put(log, ['x'], { producerId: 7, producerEpoch: 0, baseSequence: offset });
  }
  await fixture.world.run(log.flush());
  log.updateHighWatermark(4);
  return { fixture, log };
}

async function openWithLocalDeletion(options?: FixtureOptions): ReturnType<typeof open> {
  const { fixture, log } = await open(options);
  log.tier.setRemote(remote);
  await fixture.world.run(fixture.store.runRetention());
  return { fixture, log };
}

function stateOf(log: PartitionLog): unknown {
  const { logStartOffset: start, localLogStartOffset: localStart, logEndOffset: end } = log;
  const lastSequence = log.producers.describe()[0]?.lastSequence;
  return { start, localStart, end, epoch0End: log.endOffsetForEpoch(0).endOffset, lastSequence };
}

const afterDeletion = { start: 0, localStart: 4, end: 6, epoch0End: 2, lastSequence: 5 };

test('nothing is deleted before it is uploaded, not even by the total retention', async () => {
  const { fixture, log } = await open({ config: { retentionBytes: 0 } });
  await fixture.world.run(fixture.store.runRetention());
  expect(log.localLogStartOffset).toBe(0);
});

test.each(['restart', 'kill', 'crash'] as const)(
  'a local deletion keeps the log start and epochs after a %s',
  async (how) => {
    const { fixture, log } = await openWithLocalDeletion();
    expect(stateOf(log)).toEqual(afterDeletion);
    await fixture.world.run(fixture.store.checkpoint());
    await fixture.world.run(fixture.world.disk.syncDirectory(log.path));
    expect(stateOf(await fixture[how]())).toEqual(afterDeletion);
    expect(fixture.store.logDirs.lostLogs()).toEqual([]);
  },
);

function removeSegmentFiles({ world: { disk } }: LogFixture, log: PartitionLog, baseOffset: number): void {
  for (const name of disk.list(log.path))
    if (name.startsWith(offsetName(baseOffset))) disk.remove(`${log.path}/${name}`);
}

test.each([
  { lost: [0], how: 'restart', range: { from: 0, to: 1 } },
  { lost: [0], how: 'kill', range: { from: 0, to: 1 } },
  { lost: [2], how: 'kill', range: { from: 2, to: 3 } },
  { lost: [1, 3], how: 'kill', range: { from: 1, to: 4 } },
  { lost: [0, 1, 2, 3, 4, 5], how: 'restart', range: { from: 0, to: 6 } },
] as const)('the loss of all files of the segments $lost is found after a $how', async ({ lost, how, range }) => {
  const { fixture, log } = await open();
  await fixture.world.run(fixture.store.checkpoint());
  if (how === 'restart') await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  for (const offset of lost) removeSegmentFiles(fixture, log, offset);
  await (how === 'restart' ? fixture.openStore() : fixture.kill());
  expect(fixture.log().losses.range('hole')).toEqual(range);
  expect((await fixture.restart()).losses.range('hole')).toEqual(range);
});

test('a lost first segment is found in a log whose tiering was enabled after retention', async () => {
  const { fixture, log } = await open({ config: { remoteStorageEnable: false, retentionBytes: 0 } });
  log.updateHighWatermark(4);
  await fixture.world.run(fixture.store.runRetention());
  log.reconfigure({ ...log.config, remoteStorageEnable: true });
  await fixture.world.settle();
  removeSegmentFiles(fixture, log, 4);
  expect((await fixture.kill()).losses.range('hole')).toEqual({ from: 4, to: 5 });
});

test.each(['EIO', 'ENOSPC'] as const)('retention that fails with %s at any step is not a loss', async (code) => {
  for (let steps = 0, hasFailed = true; hasFailed; steps++) {
    const { fixture, log } = await open({ config: { keepsWholeLog: true } });
    const { world } = fixture;
    await world.run(fixture.store.checkpoint());
    log.tier.setRemote({ ...remote, startOffset: 3 });
    let left = steps;
    world.disk.fault = () => (left-- <= 0 ? code : undefined);
    await world.run(log.runRetention());
    hasFailed = left < 0;
    world.disk.fault = undefined;
    const reopened = await fixture.kill();
    reopened.tier.setRemote({ ...remote, startOffset: 3 });
    expect(reopened.losses.range('hole')).toBeUndefined();
    if (!hasFailed) expect(reopened.segments()[0]?.baseOffset).toBe(3);
  }
});

test('a log keeps its remote part when it moves to another directory', async () => {
  const { fixture, log } = await openWithLocalDeletion({ directories: ['/a', '/b'] });
  fixture.store.moves.start();
  const moved = new Promise((resolve) => (fixture.store.moves.onMoved = resolve));
  await fixture.store.moves.request(log, '/b');
  await fixture.world.run(moved);
  expect(log.path).toBe('/b/t-0');
  expect(stateOf(await fixture.restart())).toEqual(afterDeletion);
});

test('a log whose marker file is lost gets its log start offset back from the remote log', async () => {
  const { fixture, log } = await openWithLocalDeletion();
  fixture.world.disk.remove(`${log.path}/remote-log.0`);
  const reopened = await fixture.restart();
  reopened.tier.setRemote(remote);
  expect(reopened.logStartOffset).toBe(0);
});

test('a discarded remote log moves the log start offset to the local records, permanently', async () => {
  const { fixture, log } = await openWithLocalDeletion();
  log.tier.setRemote({ ...remote, endOffset: 0, incarnation: 1 });
  await fixture.world.settle();
  expect([log.logStartOffset, (await fixture.kill()).logStartOffset]).toEqual([4, 4]);
});

test('a truncation to the local log start keeps the state of the remote part, and one below it does not', async () => {
  const { fixture, log } = await openWithLocalDeletion();
  await fixture.world.run(log.truncateTo(4));
  expect(stateOf(log)).toEqual({ ...afterDeletion, end: 4, lastSequence: 3 });
  await fixture.world.run(log.truncateTo(3));
  expect(stateOf(log)).toEqual({ start: 0, localStart: 0, end: 0, epoch0End: -1, lastSequence: undefined });
});

test('uploaded segments are deleted early when max.log.segments is nearly reached', async () => {
  const { log } = await openWithLocalDeletion({ config: { localRetentionBytes: -1 }, store: { maxSegments: () => 6 } });
  expect(log.localLogStartOffset).toBe(2);
});

test.each([3, 9])('a restart at remote end %i survives a power failure at every step', async (endOffset) => {
  const batches = appendBatch(noBatches, { lastSequence: 40, lastOffset: 1, offsetDelta: 0, timestamp: 1 });
  const entry = { producerId: 7, producerEpoch: 0, coordinatorEpoch: -1, lastTimestamp: 1, currentTxnFirstOffset: -1 };
  const pointer = { ...remote, endOffset, lastEpoch: 5 };
  const end = { remote: pointer, epochs: [{ epoch: 5, startOffset: 0 }], producers: [{ ...entry, batches }] };
  for (let steps = 0, isDone = false; !isDone; steps++) {
    expect(steps).toBeLessThan(500);
    const { fixture, log } = await open({ seed: steps });
    await fixture.world.run(fixture.store.checkpoint());
    let hasEnded = false;
    void log.tier
      .restartAtRemoteEnd(end)
      .then(() => log.flush())
      .then(() => (hasEnded = true))
      // The operations that the power failure interrupts are rejected.
      .catch(() => undefined);
    for (let step = 0; step < steps; step++) {
      fixture.world.turn();
      for (let tick = 0; tick < 3; tick++) await Promise.resolve();
    }
    isDone = hasEnded;
    log.abandon();
    const reopened = await fixture.crash(0.5);
    reopened.tier.setRemote(pointer);
    expect(reopened.offline).toBeUndefined();
    // A log that claims to be complete must have the state of the remote end. Any other is restarted again.
    if (!isDone && reopened.tier.compareWithRemote() !== 'complete') continue;
    expect(stateOf(reopened)).toMatchObject({ start: 0, localStart: endOffset, end: endOffset, lastSequence: 40 });
  }
});

test('an outdated leader epoch file does not make a complete log look diverged', async () => {
  const { fixture, log } = await openWithLocalDeletion();
  fixture.world.disk.replaceFile(`${log.path}/leader-epoch-checkpoint`, Buffer.from('0\n1\n0 0\n'));
  const reopened = await fixture.kill();
  reopened.tier.setRemote(remote);
  expect(reopened.tier.compareWithRemote()).toBe('complete');
});

test('a log whose records after the remote end have an older epoch has diverged', async () => {
  const { log } = await openWithLocalDeletion();
  log.tier.setRemote({ ...remote, lastEpoch: 2 });
  expect(log.tier.compareWithRemote()).toBe('diverged');
});

test('a whole log starts at its first local record after a crash, although the remote log starts earlier', async () => {
  const { fixture, log } = await openWithLocalDeletion({ config: { keepsWholeLog: true } });
  log.incrementLogStartOffset(2, 'pruning');
  await fixture.world.run(fixture.store.runRetention());
  const reopened = await fixture.kill();
  reopened.tier.setRemote(remote);
  expect([reopened.logStartOffset, reopened.localLogStartOffset]).toEqual([2, 2]);
});

test.each([
  [true, 'incomplete', 6],
  [false, 'complete', 0],
])(
  'with keepsWholeLog=%s, the loss of all segments does not lose the remote log',
  async (keepsWholeLog, ...expected) => {
    const { fixture, log } = await openWithLocalDeletion({ config: { keepsWholeLog } });
    await fixture.world.run(fixture.store.checkpoint());
    for (const { path } of log.segments()) fixture.world.disk.remove(path);
    const reopened = await fixture.kill();
    reopened.tier.setRemote(remote);
    expect([reopened.tier.compareWithRemote(), reopened.logStartOffset]).toEqual(expected);
  },
);

test('the active segment is sealed although the wall clock was set back', async () => {
  const { fixture, log } = await open();
  fixture.world.time.stepWallClock(-86_400_000);
  log.rollIfOld(3_600_000);
  expect(log.segments().at(-1)?.baseOffset).toBe(6);
});

test('the epochs of the remote records replace those from a stale file', async () => {
  const { fixture, log } = await openWithLocalDeletion();
  await fixture.world.run(log.truncateTo(4));
  await fixture.world.run(fixture.store.close({ brokerEpoch: 1 }));
  fixture.world.disk.replaceFile(`${log.path}/leader-epoch-checkpoint`, Buffer.from('0\n1\n0 0\n'));
  await fixture.openStore();
  const uploaded = [0, 1].map((epoch) => ({ epoch, startOffset: 2 * epoch }));
  fixture.log().tier.restoreRemoteEpochs(uploaded);
  expect(fixture.log().epochs).toEqual(uploaded);
});

test('a power failure during a truncation to the local log start leaves no gap after the remote end', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const { fixture, log } = await openWithLocalDeletion({ seed });
    await fixture.world.run(fixture.world.disk.syncDirectory(log.path));
    await fixture.world.run(log.truncateTo(4));
    expect((await fixture.crash(0.5)).localLogStartOffset).toBe(4);
  }
});

test('a log that is no longer compacted deletes its uploaded segments without waiting for another upload', async () => {
  const { fixture, log } = await openWithLocalDeletion({ config: { keepsWholeLog: true } });
  expect(log.localLogStartOffset).toBe(0);
  log.reconfigure({ ...log.config, keepsWholeLog: false });
  await fixture.world.run(fixture.store.runRetention());
  expect(stateOf(log)).toEqual(afterDeletion);
});

test('a log that is restarted at a higher offset has lost no segment', async () => {
  const { fixture, log } = await open();
  await fixture.world.run(log.truncateFullyAndStartAt(9));
  await fixture.world.settle();
  expect(fixture.world.disk.list(log.path)).toContain('local-start.9');
  expect((await fixture.kill()).losses.range('hole')).toBeUndefined();
});

test('a log that moves to another directory keeps its start marker and its lost range', async () => {
  const { fixture, log: original } = await open({ directories: ['/a', '/b'] });
  await fixture.world.run(fixture.store.checkpoint());
  removeSegmentFiles(fixture, original, 2);
  const log = await fixture.kill();
  fixture.store.moves.start();
  const moved = new Promise((resolve) => (fixture.store.moves.onMoved = resolve));
  await fixture.store.moves.request(log, '/b');
  await fixture.world.run(moved);
  expect(fixture.world.disk.list('/b/t-0')).toEqual(expect.arrayContaining(['local-start.0', 'lost-segment.2-3']));
});

test('retention is not a loss if the broker crashes and tiering is enabled before it restarts', async () => {
  const { fixture, log } = await open({ config: { remoteStorageEnable: false, retentionBytes: 0 } });
  await fixture.world.run(fixture.store.checkpoint());
  log.updateHighWatermark(5);
  await fixture.world.run(log.runRetention());
  Object.assign(fixture.config, { remoteStorageEnable: true });
  const reopened = await fixture.kill();
  reopened.tier.setRemote(undefined);
  expect([reopened.logStartOffset, reopened.losses.range('hole')]).toEqual([5, undefined]);
});

/** Reopens a log without its start marker and its first segment, which retention on a full disk can also cause. */
async function openWithoutStart(topic: string, overrides: FixtureOptions['config']) {
  const fixture = await LogFixture.open({ config: { ...config, ...overrides } });
  const get = (): PartitionLog => fixture.store.create({ topic, topicId, partition: 0, config: fixture.config });
  const log = get();
  for (let offset = 0; offset < 3; offset++) await fixture.put(log, ['x']);
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  removeSegmentFiles(fixture, log, 0);
  fixture.world.disk.remove(`${log.path}/local-start.0`);
  await fixture.kill();
  return { fixture, get };
}

test.each([
  { topic: 't', overrides: {}, lost: { from: 0, to: 1 } },
  { topic: 't', overrides: { remoteStorageEnable: false }, lost: { from: 0, to: 1 } },
  { topic: '__share_group_state', overrides: { keepsWholeLog: true }, lost: undefined },
])('a late start without a marker is recorded as a loss, except in tiered share group state: %o', async (one) => {
  const { fixture, get } = await openWithoutStart(one.topic, one.overrides);
  get().tier.setRemote(undefined);
  expect(get().losses.range('hole')).toEqual(one.lost);
  await fixture.restart();
  expect(get().losses.range('hole')).toEqual(one.lost);
});

test('a start that the pointer has explained does not become a loss when the remote log is discarded', async () => {
  const reopened = (await openWithoutStart('t', { keepsWholeLog: true })).get();
  reopened.tier.setRemote({ ...remote, startOffset: 1, endOffset: 2 });
  reopened.losses.resolveStart();
  reopened.tier.setRemote({ ...remote, manifest: '', endOffset: 0, incarnation: 1 });
  expect(reopened.losses.range('hole')).toBeUndefined();
});

test.each([
  { lost: 0, deleted: 1, left: undefined },
  { lost: 2, deleted: 3, left: undefined },
  { lost: 2, deleted: 2, left: { from: 2, to: 3 } },
])('lost records that are deleted are no longer a loss in a log without tiering: %o', async (deletion) => {
  const { fixture, log } = await open({ config: { remoteStorageEnable: false } });
  await fixture.world.run(fixture.store.checkpoint());
  removeSegmentFiles(fixture, log, deletion.lost);
  const reopened = await fixture.kill();
  reopened.incrementLogStartOffset(deletion.deleted, 'DeleteRecords');
  expect(reopened.losses.range('hole')).toEqual(deletion.left);
  expect((await fixture.restart()).losses.range('hole')).toEqual(deletion.left);
});

const startMoves: Record<string, (log: PartitionLog) => Promise<unknown>> = {
  retention: (log) => (log.incrementLogStartOffset(2, 'DeleteRecords'), log.runRetention()),
  'a restart inside the log': (log) => log.truncateFullyAndStartAt(3),
  'a restart after the log': (log) => log.truncateFullyAndStartAt(9),
};

test.each(Object.entries(startMoves))(
  'a crash at any step of %s is not a loss if tiering is enabled before the next startup',
  async (_, moveStart) => {
    for (let step = 0, hasFailed = true; hasFailed; step++) {
      const { fixture, log } = await open({ config: { remoteStorageEnable: false } });
      const { world } = fixture;
      await world.run(fixture.store.checkpoint());
      let left = step;
      world.disk.fault = () => (left-- <= 0 ? 'EIO' : undefined);
      await world.run(moveStart(log));
      hasFailed = left < 0;
      world.disk.fault = undefined;
      Object.assign(fixture.config, { remoteStorageEnable: true });
      const reopened = await fixture.kill();
      reopened.tier.setRemote(undefined);
      expect(reopened.losses.range('hole'), `step ${step}`).toBeUndefined();
      const markers = world.disk.list(log.path).filter((name) => name.startsWith('local-start.'));
      expect(markers, `step ${step}`).toEqual([`local-start.${reopened.logStartOffset}`]);
    }
  },
);

test.each(['kill', 'restart'] as const)(
  'a lost first segment without a marker is still a loss after a %s before the pointer is known',
  async (how) => {
    const { fixture, get } = await openWithoutStart('t', {});
    await fixture[how]();
    get().tier.setRemote(undefined);
    expect(get().losses.range('hole')).toEqual({ from: 0, to: 1 });
    await fixture.world.settle();
    expect(fixture.world.disk.list(get().path)).toContain('local-start.0');
  },
);

test('the checkpoint does not hide a lost first segment whose record a power failure has undone', async () => {
  const { fixture, log } = await open({ syncsPerDirectory: true });
  removeSegmentFiles(fixture, log, 0);
  for (const path of ['/', log.path]) await fixture.world.run(fixture.world.disk.syncDirectory(path));
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.kill();
  await fixture.world.run(fixture.store.checkpoint());
  expect((await fixture.crash()).losses.range('hole')).toEqual({ from: 0, to: 1 });
});

test('a crash at any step of retention does not hide the loss of the first segment that it keeps', async () => {
  for (let step = 0, hasFailed = true; hasFailed; step++) {
    const { fixture, log } = await open({ config: { keepsWholeLog: true } });
    const { world } = fixture;
    await world.run(fixture.store.checkpoint());
    log.incrementLogStartOffset(1, 'DeleteRecords');
    let left = step;
    world.disk.fault = () => (left-- <= 0 ? 'EIO' : undefined);
    await world.run(log.runRetention());
    hasFailed = left < 0;
    world.disk.fault = undefined;
    removeSegmentFiles(fixture, log, 1);
    const reopened = await fixture.kill();
    reopened.tier.setRemote({ ...remote, startOffset: 1, endOffset: 1 });
    expect(reopened.losses.range('hole'), `step ${step}`).toEqual({ from: 1, to: 2 });
  }
});

test('a lost segment above the recovery point does not end a log that has no start marker', async () => {
  const { fixture, log } = await open();
  fixture.world.disk.remove(`${log.path}/${offsetName(2)}.log`);
  fixture.world.disk.remove(`${log.path}/local-start.0`);
  const reopened = await fixture.kill();
  expect([reopened.losses.range('hole'), reopened.logEndOffset]).toEqual([{ from: 2, to: 3 }, 6]);
});

test('retention on a disk that is too full for a new file keeps the start marker', async () => {
  const { fixture, log } = await open({ config: { remoteStorageEnable: false } });
  const { world } = fixture;
  await world.run(fixture.store.checkpoint());
  log.incrementLogStartOffset(2, 'DeleteRecords');
  world.disk.fault = (operation) => (operation === 'open' ? 'ENOSPC' : undefined);
  await world.run(log.runRetention());
  world.disk.fault = undefined;
  Object.assign(fixture.config, { remoteStorageEnable: true });
  const reopened = await fixture.kill();
  reopened.tier.setRemote(undefined);
  expect([reopened.logStartOffset, reopened.losses.range('hole')]).toEqual([2, undefined]);
});

test.each([
  { lost: 0, how: 'kill' },
  { lost: 0, how: 'restart' },
  { lost: 2, how: 'kill' },
  { lost: 2, how: 'restart' },
] as const)('a lost segment is reported although the disk is too full to record it: %o', async ({ lost, how }) => {
  const { fixture, log } = await open();
  const { world } = fixture;
  await world.run(fixture.store.checkpoint());
  removeSegmentFiles(fixture, log, lost);
  world.disk.fault = (_, path) => (path.includes('lost-segment') ? 'ENOSPC' : undefined);
  expect((await fixture[how]()).losses.range('hole')).toEqual({ from: lost, to: lost + 1 });
  world.disk.fault = undefined;
  await world.advance(1000);
  expect(world.disk.list(log.path)).toContain(`lost-segment.${lost}-${lost + 1}`);
});

test('a crash after DeleteRecords has passed a lost segment keeps the records after the log start offset', async () => {
  const { fixture, log: original } = await open({ config: { remoteStorageEnable: false } });
  await fixture.world.run(fixture.store.checkpoint());
  removeSegmentFiles(fixture, original, 2);
  const log = await fixture.kill();
  log.incrementLogStartOffset(log.updateHighWatermark(6), 'DeleteRecords');
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.put(log, ['x']);
  await fixture.world.run(log.flush());
  const reopened = await fixture.kill();
  expect([reopened.logStartOffset, reopened.logEndOffset, reopened.losses.range('hole')]).toEqual([6, 7, undefined]);
});

test.each([true, false])(
  'a crash keeps the records after a deleted gap above the recovery point (checkpointed deletion: %s)',
  async (isCheckpointed) => {
    // Startup does not checkpoint a log whose data is far smaller than a segment.
    const fixture = await LogFixture.open({ config: { segmentMs: 10 } });
    const original = fixture.log();
    for (let offset = 0; offset < 5; offset++) {
      await fixture.put(original, ['x']);
      await fixture.world.advance(20);
    }
    await fixture.world.run(original.flush());
    fixture.world.disk.remove(must(original.segments()[2]).path);
    const log = await fixture.kill();
    expect([log.recoveryPoint, log.losses.range('hole')]).toEqual([0, { from: 2, to: 3 }]);
    log.incrementLogStartOffset(log.updateHighWatermark(3), 'DeleteRecords');
    await (isCheckpointed ? fixture.world.run(fixture.store.checkpoint()) : fixture.world.advance(1));
    const reopened = await fixture.kill();
    const expected = isCheckpointed ? [3, 5, undefined] : [0, 5, { from: 2, to: 3 }];
    expect([reopened.logStartOffset, reopened.logEndOffset, reopened.losses.range('hole')]).toEqual(expected);
  },
);

test('the next roll creates a start marker that a full disk has prevented', async () => {
  const fixture = await LogFixture.open({ config: { ...config, remoteStorageEnable: false } });
  const log = fixture.log();
  fixture.world.disk.fault = (_, path) => (path.includes('local-start') ? 'ENOSPC' : undefined);
  for (let offset = 0; offset < 2; offset++) await fixture.put(log, ['x']);
  fixture.world.disk.fault = undefined;
  await fixture.put(log, ['x']);
  await fixture.world.run(log.flush());
  removeSegmentFiles(fixture, log, 0);
  expect((await fixture.kill()).losses.range('hole')).toEqual({ from: 0, to: 1 });
});

test.each([
  { removed: [4], lost: { from: 4, to: 5 } },
  { removed: [], lost: undefined },
])('discarding the remote log neither hides nor invents a lost first segment: %o', async ({ removed, lost }) => {
  const { fixture, log } = await openWithLocalDeletion();
  await fixture.world.run(fixture.store.checkpoint());
  for (const offset of removed) removeSegmentFiles(fixture, log, offset);
  const reopened = await fixture.kill();
  reopened.tier.setRemote({ ...remote, manifest: '', endOffset: 0, incarnation: 1 });
  expect(reopened.losses.range('hole')).toEqual(lost);
  expect((await fixture.restart()).losses.range('hole')).toEqual(lost);
});

test('DeleteRecords is durable if it ends at lost offsets that the log has fetched again', async () => {
  const { fixture, log: original } = await open();
  await fixture.world.run(fixture.store.checkpoint());
  removeSegmentFiles(fixture, original, 2);
  const log = await fixture.kill();
  await fixture.world.run(log.truncateTo(2));
  for (let offset = 2; offset < 4; offset++) await fixture.put(log, ['x']);
  log.incrementLogStartOffset(log.updateHighWatermark(3), 'DeleteRecords');
  expect((await fixture.restart()).logStartOffset).toBe(3);
});

test('a power failure at any step of setting the segments aside is not a loss', async () => {
  for (let step = 0, hasFailed = true; hasFailed; step++) {
    const { fixture, log } = await open({ syncsPerDirectory: true, config: { remoteStorageEnable: false } });
    const { world } = fixture;
    await world.run(fixture.store.checkpoint());
    let left = step;
    world.disk.fault = () => (left-- <= 0 ? 'EIO' : undefined);
    await world.run(log.truncateFullyAndStartAt(9, { setsAside: true }));
    hasFailed = left < 0;
    world.disk.fault = undefined;
    expect((await fixture.crash()).losses.range('hole'), `step ${step}`).toBeUndefined();
  }
});

test('an interrupted recovery keeps the records after a segment that was lost below the log start', async () => {
  for (let step = 0, hasFailed = true; hasFailed; step++) {
    const { fixture, log } = await open({ config: { remoteStorageEnable: false } });
    const { disk } = fixture.world;
    log.incrementLogStartOffset(3, 'DeleteRecords');
    await fixture.world.run(fixture.store.checkpoint());
    // A slow sync also leaves the recovery point below the log start offset.
    disk.remove('/data/recovery-point-offset-checkpoint');
    disk.remove(must(log.segments()[2]).path);
    let left = step;
    disk.fault = (operation) => (operation === 'name' && left-- <= 0 ? 'EIO' : undefined);
    await fixture.kill().catch(() => undefined);
    hasFailed = left < 0;
    disk.fault = undefined;
    const reopened = await fixture.kill();
    expect([reopened.logStartOffset, reopened.logEndOffset, reopened.losses.range('hole')], `step ${step}`).toEqual([
      3,
      6,
      undefined,
    ]);
  }
});

test('a recovery point at the log start offset proves the loss of its segment', async () => {
  const fixture = await LogFixture.open({ config: { ...config, remoteStorageEnable: false, segmentBytes: 150 } });
  const log = fixture.log();
  for (let offset = 0; offset < 3; offset++) await fixture.put(log, ['x']);
  await fixture.world.run(log.flush());
  log.incrementLogStartOffset(log.updateHighWatermark(3), 'DeleteRecords');
  await fixture.world.run(fixture.store.checkpoint());
  for (let offset = 3; offset < 6; offset++) await fixture.put(log, ['x']);
  await fixture.world.run(log.flush());
  removeSegmentFiles(fixture, log, 2);
  const reopened = await fixture.kill();
  expect([reopened.logEndOffset, reopened.losses.range('hole')]).toEqual([6, { from: 3, to: 4 }]);
});

test('an accepted loss is not reported again after tiering is enabled', async () => {
  const { fixture, log: original } = await open({ config: { remoteStorageEnable: false } });
  await fixture.world.run(fixture.store.checkpoint());
  removeSegmentFiles(fixture, original, 2);
  const log = await fixture.kill();
  log.incrementLogStartOffset(log.updateHighWatermark(3), 'DeleteRecords');
  log.reconfigure(Object.assign(fixture.config, { remoteStorageEnable: true }));
  log.tier.setRemote({ ...remote, startOffset: 3 });
  expect((await fixture.restart()).losses.range('hole')).toBeUndefined();
});

test('a loss that an interrupted retention has passed is not reported again after tiering is enabled', async () => {
  for (let step = 0, hasFailed = true; hasFailed; step++) {
    const { fixture, log: original } = await open({ config: { remoteStorageEnable: false } });
    const { world } = fixture;
    await world.run(fixture.store.checkpoint());
    removeSegmentFiles(fixture, original, 2);
    const expiring = await fixture.kill();
    expiring.reconfigure({ ...fixture.config, retentionBytes: 0 });
    let left = step;
    world.disk.fault = (operation) => (operation === 'name' && left-- <= 0 ? 'EIO' : undefined);
    await world.run(expiring.runRetention());
    hasFailed = left < 0;
    world.disk.fault = undefined;
    const log = await fixture.kill();
    const expected = log.logStartOffset < 3 ? { from: 2, to: 3 } : undefined;
    expect(log.losses.range('hole'), `step ${step}`).toEqual(expected);
    log.reconfigure(Object.assign(fixture.config, { remoteStorageEnable: true }));
    log.tier.setRemote({ ...remote, startOffset: log.logStartOffset, endOffset: 5 });
    await world.settle();
    expect((await fixture.kill()).losses.range('hole'), `step ${step}`).toEqual(expected);
  }
});

test('the producer snapshot of an upload that ends inside a segment has no later batch', async () => {
  const { fixture, log } = await open({ config: { segmentBytes: 10_000 } });
  const snapshot = await fixture.world.run(must(log.tier.segmentsBetween(0, 3)[0]).producerSnapshot());
  expect(snapshotEntries(snapshot)?.map(lastSequenceOf).toArray()).toEqual([2]);
});

test('a rebuilt producer snapshot does not repeat the batches of the snapshot that it starts from', async () => {
  const fixture = await LogFixture.open();
  // The large batch creates an index entry, so the scan starts at the second batch.
  for (const [baseSequence, value] of ['x'.repeat(5000), 'x', 'x'].entries())
    await fixture.put(fixture.log(), [value], { producerId: 7, producerEpoch: 0, baseSequence });
  const log = await fixture.restart();
  await fixture.put(log, ['without a producer']);
  log.updateHighWatermark(4);
  const snapshotAt = (end: number) => fixture.world.run(must(log.tier.segmentsBetween(0, end)[0]).producerSnapshot());
  expect(await snapshotAt(4)).toEqual(await snapshotAt(3));
});

test('the total retention deletes nothing after tiering is disabled, until the remote log is discarded', async () => {
  const { fixture, log } = await openWithLocalDeletion();
  log.updateHighWatermark(6);
  log.reconfigure({ ...log.config, remoteStorageEnable: false, retentionBytes: 0 });
  await fixture.world.run(log.runRetention());
  expect(stateOf(log)).toEqual(afterDeletion);
});
