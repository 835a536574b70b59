/** Changes a node's role, listeners or snapshots while it waits for the disk. */
import { metadataTopicId, must, silentLogger } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import { ErrorCode, Fetch } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { EffectPerformer } from './effect-performer.ts';
import { MetadataLog } from './storage/metadata-log.ts';
import { SnapshotStore } from './storage/snapshot-store.ts';
import { Recorder } from './testing/node-fixture.ts';
import { Quorum, shortTimeouts, staticVoters } from './testing/test-quorum.ts';

/** Returns the leader of epoch 1, with records at the offsets 1 to 3. It keeps only its latest snapshot. */
async function setUp() {
  const quorum = new Quorum(staticVoters(1), { ...shortTimeouts, retentionBytes: 0 });
  const { fixture, world } = await quorum.open(1);
  const { node, store, failures } = fixture;
  await quorum.leader();
  for (const value of ['a', 'b', 'c']) {
    node.append([Buffer.from(value)], { epoch: 1 });
    await quorum.replicatedToAll(value);
  }
  const snapshot = (offset: number) => node.createSnapshot({ offset, epoch: 1 }, [Buffer.from(`below ${offset}`)]);
  return { quorum, node, failures, snapshot, disk: world.disk, log: must(store.get('__cluster_metadata', 0)) };
}

test('a fetch gets no records that were read while the leader epoch changed', async () => {
  const { quorum, node, log } = await setUp();
  const resume = delayNext(log, 'read');
  const partitions = [
    { partition: 0, currentLeaderEpoch: 1, fetchOffset: 1, lastFetchedEpoch: 1, partitionMaxBytes: 1000 },
  ];
  const request = {
    maxWaitMs: 0,
    minBytes: 1,
    topics: [{ topicId: metadataTopicId, partitions }],
    forgottenTopicsData: [],
  };
  const response = node.handlers.fetch(Fetch.request.decode(Fetch.request.encode(request, 17), 17), {
    apiVersion: 17,
    listenerName: 'CONTROLLER',
  });
  await quorum.time.advance(1);
  node.resign({ epoch: 1, reason: 'test' });
  await quorum.leader(1);
  resume();
  expect((await response).responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test.each([
  ['a commit', 1],
  ['the end of its subscription', 0],
])('after %s during the read of a snapshot, a listener receives %d snapshots', async (change, count) => {
  const { quorum, node, disk, snapshot } = await setUp();
  await snapshot(4);
  const resume = delayNext(disk, 'readFileAsync');
  const recorder = new Recorder();
  const unsubscribe = node.subscribe(recorder);
  await quorum.time.advance(1);
  if (change === 'a commit') node.append([Buffer.from('d')], { epoch: 1 });
  else unsubscribe();
  await quorum.time.advance(10);
  resume();
  await quorum.time.advance(10);
  expect(recorder.snapshots).toHaveLength(count);
});

test('a listener receives the next snapshot if retention deletes the one that is being read', async () => {
  const { quorum, node, disk, snapshot, failures } = await setUp();
  await snapshot(2);
  vi.spyOn(disk, 'readFileAsync').mockImplementationOnce((path) => snapshot(4).then(() => disk.readFile(path)));
  const recorder = new Recorder();
  node.subscribe(recorder);
  await quorum.time.advance(10);
  expect([recorder.values, failures]).toEqual([['below 4'], []]);
});

test('a snapshot is rejected while another one is being written', async () => {
  const { snapshot } = await setUp();
  expect(await Promise.all([snapshot(4), snapshot(3)])).toEqual([true, false]);
});

test('a write of quorum-state is not retried after a shutdown', async () => {
  const { quorum, node, disk } = await setUp();
  disk.fault = (_, path) => (path.includes('quorum-state') ? 'ENOSPC' : undefined);
  node.resign({ epoch: 1, reason: 'test' });
  const writes = vi.spyOn(disk, 'replaceFileAsync');
  await quorum.until(() => writes.mock.calls.length > 0);
  await quorum.resultOf(node.shutdown());
  disk.fault = undefined;
  writes.mockClear();
  await quorum.time.advance(2000);
  expect(writes).not.toHaveBeenCalled();
});

test('the appends that were queued after a failed write are dropped', async () => {
  const { quorum, log, disk } = await setUp();
  const lost: number[] = [];
  const ignore = (): void => undefined;
  const metadataLog = new MetadataLog({
    world: quorum.worldOf(1, disk),
    log,
    step: ignore,
    onProgress: ignore,
    onLost: (offset) => void lost.push(offset),
    onOffline: ignore,
  });
  const payload = { kind: 'values', values: [Buffer.from('x')] } as const;
  const append = (offset: number): Promise<void> => {
    metadataLog.append({ baseOffset: offset, lastOffset: offset, epoch: 1, controls: [], payload });
    return log.written();
  };
  disk.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  await append(4);
  disk.fault = undefined;
  await append(5);
  await append(4);
  expect([lost, log.logEndOffset]).toEqual([[4], 5]);
});

test('retention waits for the log to commit the offset of the next snapshot', async () => {
  const { quorum, node, log, snapshot, failures } = await setUp();
  await snapshot(2);
  const resume = delayNext(EffectPerformer.prototype, 'perform');
  node.append([Buffer.from('d')], { epoch: 1 });
  await quorum.time.advance(10);
  await snapshot(5);
  expect([log.highWatermark, log.logStartOffset < 4]).toEqual([4, true]);
  resume();
  await quorum.time.advance(10);
  expect([log.logStartOffset, failures]).toEqual([5, []]);
});

test('retention deletes nothing if a fetched snapshot replaces the log while it reads the file sizes', async () => {
  const { quorum, node, snapshot } = await setUp();
  const messages: string[] = [];
  const { fixture, recorder } = await quorum.open(2, undefined, {
    logger: { ...silentLogger, info: (_, message) => void messages.push(message) },
  });
  await quorum.replicatedToAll('c');
  await fixture.node.createSnapshot({ offset: 2, epoch: 1 }, []);
  const resume = delayNext(SnapshotStore.prototype, 'stat');
  const created = fixture.node.createSnapshot({ offset: 3, epoch: 1 }, []);
  quorum.transport.unreachable.add(9092);
  for (const offset of [5, 6]) {
    node.append([Buffer.from('d')], { epoch: 1 });
    await quorum.time.advance(10);
    await snapshot(offset);
  }
  quorum.transport.unreachable.delete(9092);
  await quorum.until(() => recorder.values.includes('below 6'));
  messages.length = 0;
  resume();
  await created;
  expect([messages, fixture.failures]).toEqual([[], []]);
});

test('a write of quorum-state is not retried after the log directory has failed', async () => {
  const quorum = new Quorum(staticVoters(1, 2));
  for (const id of [1, 2]) await quorum.open(id);
  const { fixture, world, epoch } = await quorum.leader();
  world.disk.fault = (_, path) => (path.includes('quorum-state') ? 'ENOSPC' : undefined);
  const writes = vi.spyOn(world.disk, 'replaceFileAsync');
  fixture.node.resign({ epoch, reason: 'test' });
  await quorum.until(() => writes.mock.calls.length > 0);
  world.disk.fault = (operation) => (operation === 'sync' ? 'EIO' : undefined);
  must(fixture.store.get('__cluster_metadata', 0)).roll();
  writes.mockClear();
  await quorum.time.advance(2000);
  expect([writes.mock.calls.length, fixture.failures]).toEqual([0, []]);
});
