/** Tests what tiering sets on a log through `LogTier`. `log-tier.backup.test.ts` tests that the log obeys. */
import { Broker } from '@tidelog/broker';
import { until, VirtualBroker } from '@tidelog/broker/testing';
import { Chunks, must, transactionTopic, zeroUuid } from '@tidelog/base';
import { RemoteOwnerState } from '@tidelog/metadata';
import { buildBatch, readBatchHeader } from '@tidelog/protocol';
import { Manifests, MemoryBucket } from '@tidelog/remote';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addTiering } from './remote-log-manager.ts';
import { producer, TieredCluster, topicId, type TieredClusterOptions } from './testing/tiered-cluster.ts';

const backup = {
  type: 'remoteTopic',
  topicId,
  startOffsets: [0],
  endOffsets: [0],
  lastEpochs: [0],
  originKey: '',
  originTopicId: zeroUuid,
  originEpoch: 0,
  inheritedOffsets: [],
  restoredOffsets: [],
  discardedOffsets: [],
} as const;

async function start(options: TieredClusterOptions): Promise<TieredCluster> {
  const cluster = await TieredCluster.start(options);
  onTestFinished(() => cluster.nodes.stop());
  return cluster;
}

test('a batch with the sequence of an inherited record is not a duplicate', async () => {
  const cluster = await start({ replicas: [1] });
  const batch = buildBatch({ records: [{ key: null, value: null, timestamp: 1 }], ...producer, baseSequence: 0 });
  const header = must(readBatchHeader(Chunks.of(batch)));
  await cluster.append(batch);
  expect(cluster.log(1).isDuplicate(header)).toBe(true);
  cluster.nodes.controller.commit({ ...backup, inheritedOffsets: [1] });
  await cluster.change({ leader: 1 });
  expect(cluster.log(1).isDuplicate(header)).toBe(false);
});

test("each replica follows the backup's end offset without another assignment", async () => {
  const cluster = await start({ replicas: [1, 2], topic: { 'internal.segment.bytes': 1000 } });
  await cluster.put('a=1 b=1');
  const shares = (): number[] => [1, 2].map((id) => cluster.log(id).tier.remoteBytes / cluster.log(id).sizeInBytes);
  expect(shares()).toEqual([0, 0]);
  cluster.nodes.controller.commit({ ...backup, endOffsets: [1] });
  await expect.poll(shares).toEqual([0.5, 0.5]);
});

test.for([1, 2])('an interrupted download does not resume after broker %i has become the leader', async (leader) => {
  const cluster = await start({ replicas: [1, 2] });
  await cluster.put('a=1');
  const { tier } = cluster.log(2);
  tier.markDownload('partialDownload');
  cluster.nodes.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, leader: -1 });
  await until(() => cluster.nodes.isSettled, 'the partition to go offline');
  expect(tier.markers.partialDownload).toBe(true);
  await cluster.change({ leader });
  expect(tier.markers.partialDownload).toBe(false);
});

test('an elected replica that lacks backed-up records leaves the leadership to another in-sync replica', async () => {
  const cluster = await start({ replicas: [1, 2] });
  await cluster.put('a=1');
  const markCorrupt = vi.spyOn(cluster.log(2).losses, 'markCorrupt');
  const election = { type: 'partitionChange', topicId, partitionId: 0, leader: 2 } as const;
  cluster.nodes.controller.commit({ ...backup, endOffsets: [5] }, election);
  await expect.poll(() => markCorrupt).toHaveBeenCalled();
  expect(cluster.replica(2).role).not.toBe('leader');
});

test('after remote.log.copy.disable, the records in tails are still sealed and uploaded', async () => {
  const topic = { 'internal.segment.bytes': 1000, 'remote.log.copy.disable': true };
  const cluster = await start({ replicas: [1], topic });
  await cluster.put('a=1');
  cluster.nodes.controller.commit({ ...backup, endOffsets: [1] });
  await cluster.uploadedTo(1);
  expect(await cluster.remoteRecords()).toBe('a=1');
});

test("the leader's waiting fetches learn that the total retention has moved the log start", async () => {
  const cluster = await start({ replicas: [1] });
  await cluster.put('a=1 b=1 c=1');
  await cluster.uploadedTo(2);
  const replica = cluster.replica(1);
  const starts: number[] = [];
  vi.spyOn(replica, 'onLogStartMoved').mockImplementation(() => void starts.push(replica.logStartOffset));
  cluster.configure({ 'retention.bytes': 1 });
  await cluster.runRetention(1);
  expect(starts).toContain(2);
});

test('an elected replica applies the committed log start, although its high watermark lags', async () => {
  const cluster = await start({ replicas: [1, 2] });
  const log = cluster.log(2);
  const lag = vi.spyOn(log, 'updateHighWatermark').mockImplementation(vi.fn());
  await cluster.put('a=1 b=1 c=1');
  await cluster.uploadedTo(2);
  const { nodes, pointer } = cluster;
  await nodes.stopBroker(1);
  nodes.controller.commit({ type: 'remotePointer', topicId, partitionId: 0, ...pointer, startOffset: 2 });
  await until(() => log.tier.remote?.startOffset === 2, 'the pointer');
  lag.mockRestore();
  expect([log.highWatermark, log.logStartOffset]).toEqual([0, 0]);
  await cluster.change({ leader: 2 });
  expect([log.highWatermark, log.logStartOffset]).toEqual([2, 2]);
});

test('a restored cluster applies no total retention until it is promoted', async () => {
  const cluster = await start({ replicas: [1] });
  await cluster.put('a=1 b=1 c=1');
  await cluster.uploadedTo(2);
  const owner = { type: 'remoteOwner', generation: 1, ownerId: zeroUuid } as const;
  cluster.nodes.controller.commit({ ...owner, state: RemoteOwnerState.READ_ONLY });
  cluster.configure({ 'retention.bytes': 1 });
  await cluster.runRetention(1);
  expect(cluster.pointer.startOffset).toBe(0);
  cluster.nodes.controller.commit({ ...owner, state: RemoteOwnerState.OWNER });
  await cluster.runRetention(1);
  expect(cluster.pointer.startOffset).toBe(2);
});

test('the transaction log keeps the outcomes from a minute before the newest consistent checkpoint', async () => {
  const bucket = new MemoryBucket();
  const storage = { bucket, manifests: new Manifests(bucket), ownership: { generation: undefined } };
  const virtual = await VirtualBroker.start(undefined, (options) => {
    const broker = new Broker(options);
    addTiering(broker, { ...options, storage });
    return broker;
  });
  const spyOn = async (topic: string) =>
    vi.spyOn(must((await virtual.createTopic(topic)).log).tier.backup, 'cleanOnlyBefore');
  const ofTransactions = await spyOn(transactionTopic);
  const ofOrders = await spyOn('orders');
  await virtual.time.advance(60_000);
  expect(ofTransactions).toHaveBeenLastCalledWith(Infinity);
  virtual.standalone.commit({ type: 'remoteCheckpoint', sequence: 1, key: '', consistentAt: 100_000 });
  await virtual.time.advance(60_000);
  expect(ofTransactions).toHaveBeenLastCalledWith(40_000);
  expect(ofOrders).not.toHaveBeenCalled();
});

test('an elected replica that has lost its end is marked before the bucket responds', async () => {
  const cluster = await start({ replicas: [1] });
  await cluster.put('a=1');
  const nextFailure = cluster.failRequests();
  cluster.nodes.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, leader: -1 });
  await until(() => cluster.nodes.isSettled, 'the partition to go offline');
  cluster.nodes.controller.commit(
    { ...backup, endOffsets: [5] },
    { type: 'remoteCheckpoint', sequence: 1, key: 'checkpoints/1', consistentAt: 0 },
    { type: 'partitionChange', topicId, partitionId: 0, leader: 1 },
  );
  await nextFailure();
  expect(cluster.log(1).tier.markers.lostEnd).toBe(true);
});

test.for([
  { originEpoch: 1, lostEnd: false },
  { originEpoch: 0, lostEnd: true },
])('a restored log is marked only if the backup is newer than its origin: %j', async ({ originEpoch, lostEnd }) => {
  const cluster = await start({ replicas: [1], topic: { 'cleanup.policy': 'compact' } });
  await cluster.change({ leader: 1 });
  await cluster.put('a=1 b=1 c=1');
  await cluster.uploadedTo(2);
  (await cluster.nodes.stopBroker(1)).removeFiles();
  const withoutTails = { startOffsets: [], endOffsets: [], lastEpochs: [] };
  cluster.nodes.controller.commit({ ...backup, ...withoutTails, originKey: 'checkpoints/1', originEpoch });
  const nextFailure = cluster.failRequests(({ key }) => key.endsWith('.segment'));
  await cluster.nodes.startBroker(1);
  await nextFailure();
  expect(cluster.log(1).tier.markers.lostEnd).toBe(lostEnd);
});
