/** Tests what a replica does about each outcome of recovery (docs/design/storage.md#outcomes-of-recovery). */
import { dirname } from 'node:path';
import { BucketError, Chunks, createNodeWorld, must, Scheduler, type Disk } from '@tidelog/base';
import { DirectoryId } from '@tidelog/metadata';
import { batchesOf, buildBatch, ErrorCode, Fetch } from '@tidelog/protocol';
import { MemoryBucket, verifyBackup } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { BrokerObserver } from '../health/broker-observer.ts';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { BackedUpCluster, clock, eventually, numbers, smallSegments } from '../testing/backed-up-cluster.ts';

/** Each segment has four records. */
const keptOnDisk = { 'internal.segment.bytes': 300 };

const logOf = (cluster: BackedUpCluster) => must(cluster.node().broker?.broker.replicas.get('orders', 0)?.log);
const remoteEndOf = (cluster: BackedUpCluster) => cluster.partition('orders')?.remote?.endOffset ?? 0;

function denyWrites({ bucket }: BackedUpCluster, keys: RegExp): void {
  bucket.intercept = ({ operation, key }) => {
    if (operation !== 'put' || !keys.test(key)) return;
    throw new BucketError('denied', key, 'no access');
  };
}

async function start(config: Record<string, string | number> = keptOnDisk): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[1]], config } });
  return cluster;
}

/** The offsets 0 to 11 are in three segments of the backup, and 12 and 13 in its tails. */
async function startBackedUp(config?: Record<string, string | number>): Promise<BackedUpCluster> {
  const cluster = await start(config);
  await cluster.produce('orders', numbers(0, 14));
  await eventually(() => remoteEndOf(cluster)).toBe(12);
  await cluster.backedUp();
  return cluster;
}

/** Restarts the node without the second segment of `orders`. */
async function loseSegment(cluster: BackedUpCluster, whileStopped?: () => void): Promise<void> {
  const { path } = must(logOf(cluster).segments()[1]);
  await cluster.stop(1);
  cluster.disk(1).remove(path);
  whileStopped?.();
  await cluster.start();
}

test('a log that has everything in its backup leads while the bucket is down', async () => {
  await using cluster = await startBackedUp();
  cluster.kill();
  cluster.bucket.intercept = ({ key }) => {
    throw new BucketError('unavailable', key, 'outage');
  };
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
});

test('a log that is a prefix of its backup appends the rest', async () => {
  await using cluster = await startBackedUp();
  const { path, sizeInBytes } = must(logOf(cluster).segments().at(-1));
  cluster.kill();
  const disk = cluster.disk(1);
  disk.replaceFile(path, disk.readFile(path).subarray(0, sizeInBytes / 2));
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
  expect([logOf(cluster).localLogStartOffset, cluster.strayRecords(1)]).toEqual([0, 0]);
});

test.for(['delete', 'compact'])(
  'a log with a hole and nothing newer than its backup is replaced: %s',
  async (policy) => {
    await using cluster = await startBackedUp({ ...keptOnDisk, 'cleanup.policy': policy });
    await loseSegment(cluster);
    expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
    expect([logOf(cluster).losses.list(), cluster.strayRecords(1)]).toEqual([[], 10]);
  },
);

test.for([false, true])(
  'a repair of the oldest segment keeps a second copy only if an object is lost: %s',
  async (isLost) => {
    await using cluster = await startBackedUp({ ...keptOnDisk, 'cleanup.policy': 'compact' });
    const { path } = must(logOf(cluster).segments()[0]);
    await cluster.stop(1);
    cluster.disk(1).remove(path);
    if (isLost) for (const key of cluster.keys('tail')) cluster.bucket.objects.delete(key);
    await cluster.start();
    await eventually(() => logOf(cluster).losses.list()).toEqual([]);
    if (!isLost) expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
    await eventually(() => cluster.strayRecords(1)).toBe(isLost ? 10 : 0);
  },
);

test.for(['stop', 'kill'] as const)(
  'a log with a hole and newer records stops and uploads nothing: %s',
  async (how) => {
    await using cluster = await startBackedUp();
    denyWrites(cluster, /^(tails|topics)\//);
    await cluster.produce('orders', numbers(14, 22));
    await logOf(cluster).flush();
    const { path } = must(logOf(cluster).segments()[4]);
    await cluster[how](1);
    cluster.disk(1).remove(path);
    cluster.bucket.intercept = undefined;
    await cluster.start();
    await eventually(() => cluster.lines.some(({ message }) => message.includes('offline until'))).toBe(true);
    const stored = cluster.keys('checkpoint').length;
    await eventually(() => cluster.keys('checkpoint').length).toBeGreaterThan(stored);
    expect(await fetchError(cluster, 0)).not.toBe(ErrorCode.NONE);
    expect(logOf(cluster).logEndOffset).toBe(22);
    expect(logOf(cluster).losses.list()).toEqual([{ kind: 'hole', from: 16, to: 20 }]);
    expect(cluster.node().broker?.broker.replicas.image.remoteTopics.get(logOf(cluster).topicId)?.endOffsets).toEqual([
      14,
    ]);
    expect((await verifyBackup(cluster.bucket))?.damage).toEqual([]);
  },
);

test('a log without any segment continues from its backup, although it had newer records', async () => {
  await using cluster = await startBackedUp();
  denyWrites(cluster, /^(tails|topics)\//);
  await cluster.produce('orders', ['14']);
  const segments = logOf(cluster).segments();
  await cluster.stop(1);
  for (const { path } of segments) cluster.disk(1).remove(path);
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
});

test('deleting the oldest segment of a tiered log loses nothing once it is uploaded', async () => {
  await using cluster = await startBackedUp();
  const { path } = must(logOf(cluster).segments()[0]);
  await cluster.stop(1);
  cluster.disk(1).remove(path);
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
  expect([logOf(cluster).localLogStartOffset, cluster.strayRecords(1)]).toEqual([4, 0]);
});

test.each([
  { size: 1, backedUp: 2, uploaded: 0, end: 14 },
  { size: 1, backedUp: 6, uploaded: 4, end: 8 },
  { size: 1, backedUp: 4, uploaded: 4, end: 14, markers: ['local-start.0', 'remote-log.0'] },
  { size: 1, backedUp: 6, uploaded: 4, end: 14, markers: ['local-start.0'] },
  { size: 3, backedUp: 6, uploaded: 4, end: 14 },
])('a log continues without oldest segments that were removed in a bucket outage: %o', async (one) => {
  const { size, backedUp, uploaded, end, markers = [] } = one;
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), size);
  const { ids, bucket } = cluster;
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[...ids]], config: keptOnDisk } });
  await cluster.produce('orders', numbers(0, backedUp));
  if (backedUp === uploaded) logOf(cluster).roll();
  await eventually(() => remoteEndOf(cluster)).toBe(uploaded);
  await cluster.backedUp();
  bucket.intercept = ({ key }) => Promise.reject(new BucketError('denied', key, 'no access'));
  await cluster.produce('orders', numbers(backedUp, end));
  logOf(cluster).roll();
  const logs = ids.map((id) => [id, must(cluster.node(id).store.get('orders', 0))] as const);
  await Promise.all(logs.map(([, log]) => log.flush()));
  cluster.kill();
  for (const [id, log] of logs) for (const { path } of log.segments().slice(0, 2)) cluster.disk(id).remove(path);
  for (const [id, log] of logs) for (const name of markers) cluster.disk(id).remove(`${log.path}/${name}`);
  await cluster.start();
  await cluster.produce('orders', ['new']);
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(size);
  cluster.kill();
  await cluster.start();
  await cluster.produce('orders', ['newer']);
  if (size === 1)
    expect(await fetchError(cluster, 5)).toBe(uploaded > 0 ? ErrorCode.NONE : ErrorCode.OFFSET_OUT_OF_RANGE);

  bucket.intercept = undefined;
  const values = [...numbers(0, uploaded), ...numbers(8, end), 'new', 'newer'];
  expect(await cluster.consume('orders')).toEqual(values);
  // Until the leader commits its new start, a checkpoint can still have the tails of removed records.
  await eventually(() => cluster.partition('orders')?.remote?.startOffset).toBe(uploaded > 0 ? 0 : 8);
  await cluster.backedUp();
  expect(ids.filter((id) => cluster.strayRecords(id) > 0)).toEqual([]);
  cluster.kill();
  expect((await verifyBackup(bucket))?.damage).toEqual([]);
  await using restored = await BackedUpCluster.restore(bucket, size);
  expect(await restored.consume('orders')).toEqual(values);
});

test('a log that starts after its remote end stops instead of dropping the uploaded segments', async () => {
  await using cluster = await start();
  await cluster.produce('orders', numbers(0, 4));
  logOf(cluster).roll();
  await eventually(() => remoteEndOf(cluster)).toBe(4);
  await cluster.backedUp();
  denyWrites(cluster, /^(tails|topics)\//);
  await cluster.produce('orders', numbers(4, 14));
  const { path } = logOf(cluster);
  await cluster.stop(1);
  // The remaining files look like a log that was copied from Kafka, so nothing shows where it began.
  const disk = cluster.disk(1);
  for (const name of disk.list(path)) if (!/(08|12)\.log$|metadata$/.test(name)) disk.remove(`${path}/${name}`);
  disk.remove(`${dirname(path)}/recovery-point-offset-checkpoint`);
  cluster.bucket.intercept = undefined;
  await cluster.start();
  await eventually(() => cluster.lines.some(({ message }) => message.includes('offline until'))).toBe(true);
  expect(await cluster.acceptLoss('orders')).toMatchObject({ losses: [{ from: 4, to: 8 }] });
  expect(await cluster.consume('orders')).toEqual([...numbers(0, 4), ...numbers(8, 14)]);
});

/** Returns the error code of a consumer's fetch from node 1. */
async function fetchError(cluster: BackedUpCluster, fetchOffset: number): Promise<number | undefined> {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }];
  const topics = [{ topicId: logOf(cluster).topicId, partitions }];
  const { responses } = await cluster.send(Fetch, { maxWaitMs: 0, minBytes: 0, topics });
  return responses[0]?.partitions[0]?.errorCode;
}

test.each([
  { name: 'between two others', config: keptOnDisk, localStart: 0 },
  { name: 'at the remote end', config: smallSegments, localStart: 4 },
])('a consumer that fetches from a follower does not skip a lost segment $name', async ({ config, localStart }) => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2, { 'min.insync.replicas': 1 });
  cluster.voters = [2];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2, 1]], config } });
  await cluster.produce('orders', numbers(0, 6));
  await eventually(() => [remoteEndOf(cluster), logOf(cluster).localLogStartOffset]).toEqual([4, localStart]);
  denyWrites(cluster, /\.segment$/);
  await cluster.produce('orders', numbers(6, 14));
  const { path } = must(logOf(cluster).segments()[localStart === 0 ? 1 : 0]);
  const replicas = () => must(cluster.node().broker).broker.replicas;
  // Prolongs the time before the controller allows the follower to replace its log.
  using _delay = vi.spyOn(Object.getPrototypeOf(replicas().degraded), 'shouldReplace').mockReturnValue(false);
  await cluster.stop(1);
  cluster.disk(1).remove(path);
  await cluster.start(1);
  await eventually(() => replicas().get('orders', 0)?.role).toBe('follower');
  expect(await fetchError(cluster, 4)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(await fetchError(cluster, 0)).toBe(ErrorCode.NONE);
  expect(await fetchError(cluster, 8)).toBe(ErrorCode.NONE);
  // Without its oldest segment, the log is not replicated again.
  if (localStart > 0) return expect(logOf(cluster).losses.list()).toEqual([{ kind: 'removed', from: 4, to: 8 }]);
  expect(logOf(cluster).corruption?.message).toContain('has lost committed records');
  await eventually(() => replicas().image.topics.get('orders')?.partitions.get(0)?.isr).toEqual([2]);
});

/** Starts two brokers with a replica of `orders` each, which is neither tiered nor backed up. */
async function startUntiered(policy = 'delete'): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.create(new MemoryBucket(), 2, { 'min.insync.replicas': 1 });
  cluster.voters = [1];
  await cluster.start();
  const config = { ...keptOnDisk, 'cleanup.policy': policy, 'remote.storage.enable': false };
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[1, 2]], config } });
  return cluster;
}

test.for([{ ids: [2] }, { ids: [1, 2] }])(
  'deleting the oldest segment on the stopped brokers $ids moves the log start',
  async ({ ids }) => {
    await using cluster = await startUntiered();
    await cluster.produce('orders', numbers(0, 14));
    const logOn = (id: number) => must(cluster.node(id).broker?.broker.replicas.get('orders', 0)?.log);
    const paths = new Map(ids.map((id) => [id, must(logOn(id).segments()[0]).path]));
    await cluster.stop(2);
    await cluster.stop(1);
    for (const [id, path] of paths) cluster.disk(id).remove(path);
    await cluster.start();
    await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
    await cluster.produce('orders', ['14']);
    expect(await cluster.consume('orders')).toEqual(numbers(ids.includes(1) ? 4 : 0, 15));
    for (const id of ids)
      expect([logOn(id).logStartOffset, logOn(id).losses.list(), cluster.strayRecords(id)]).toEqual([4, [], 0]);
  },
);

const holes = [
  { index: 0, policy: 'compact' },
  { index: 1, policy: 'delete' },
];

test.each(holes)('a follower without tiering replicates its lost segment again: %o', async ({ index, policy }) => {
  await using cluster = await startUntiered(policy);
  await cluster.produce('orders', numbers(0, 14));
  const replica = () => must(cluster.node(2).broker?.broker.replicas.get('orders', 0));
  const { path } = must(replica().log?.segments()[index]);
  await cluster.stop(2);
  cluster.disk(2).remove(path);
  await cluster.start(2);
  await cluster.kafka.admin.alterPartitionReassignments({ orders: { 0: [2] } });
  await eventually(() => replica().role).toBe('leader');
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
  expect(cluster.strayRecords(2)).toBe(index === 0 ? 0 : 10);
});

test('a follower with a hole keeps its log, and is repaired if the leader has lost more', async () => {
  await using cluster = await startUntiered('compact');
  await cluster.produce('orders', numbers(0, 14));
  const oldest = must(cluster.node(2).store.get('orders', 0)?.segments()[0]);
  const segments = logOf(cluster).segments();
  await cluster.stop(2);
  await cluster.stop(1);
  for (const { path } of segments.slice(0, 2)) cluster.disk(1).remove(path);
  cluster.disk(2).remove(oldest.path);
  await cluster.start(1);
  await eventually(() => cluster.partition('orders')).toMatchObject({ leader: 1, elr: [] });
  using stuck = vi.spyOn(must(cluster.node().broker).broker.replicas.degraded, 'onFollowerStuck');
  await cluster.start(2);
  await eventually(() => cluster.partition('orders')?.directories[1]).toBe(DirectoryId.DEGRADED);
  stuck.mockClear();
  await eventually(() => stuck.mock.calls.length).toBeGreaterThan(1);
  await expect(cluster.acceptLoss('orders')).rejects.toThrow('INELIGIBLE_REPLICA');
  await cluster.kafka.admin.alterConfig({ topic: 'orders' }, { 'min.insync.replicas': 2 });
  await eventually(() => cluster.acceptLoss('orders')).toMatchObject({ brokerId: 2, losses: [{ from: 0, to: 4 }] });
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  expect([await cluster.consume('orders'), cluster.strayRecords(1)]).toEqual([numbers(4, 14), 0]);
});

test('a follower keeps the records whose loss was accepted while it was down in a stray directory', async () => {
  await using cluster = await startUntiered('compact');
  await cluster.produce('orders', numbers(0, 14));
  const oldest = must(cluster.node(2).store.get('orders', 0)?.segments()[0]);
  const segments = logOf(cluster).segments();
  await cluster.stop(2);
  await cluster.stop(1);
  for (const { path } of segments.slice(0, 2)) cluster.disk(1).remove(path);
  cluster.disk(2).remove(oldest.path);
  await cluster.start(1);
  await eventually(() => cluster.acceptLoss('orders', 0, { isForced: true })).toMatchObject({ losses: [{ to: 8 }] });
  await cluster.start(2);
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  await eventually(() => cluster.strayRecords(2)).toBe(10);
});

test("a fetch that skips an abort marker does not hide its producer's later records", async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2, { 'min.insync.replicas': 1 });
  cluster.voters = [1];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2, 1]], config: keptOnDisk } });
  await cluster.produce('orders', numbers(0, 6));
  await eventually(() => remoteEndOf(cluster)).toBe(4);
  denyWrites(cluster, /^(tails|topics)\//);
  await cluster.produce('orders', numbers(6, 8));
  const producer = cluster.kafka.producer({ transactionalId: 'checkout' });
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send('orders', { value: '8' });
    throw new Error('out of stock');
  });
  await expect(aborted).rejects.toThrow('out of stock');
  await eventually(() => logOf(cluster).lastStableOffset).toBe(10);
  await cluster.produce('orders', numbers(10, 13));
  await producer.transaction((transaction) => transaction.send('orders', { value: '13' }));
  await eventually(() => logOf(cluster).lastStableOffset).toBe(15);

  // Broker 2 loses the aborted transaction and uploads an empty segment in its place. Broker 1 still has it.
  for (const id of [2, 1]) {
    const segments = must(cluster.node(id).store.get('orders', 0)).segments();
    await cluster.stop(id);
    for (const { path } of segments.slice(0, id + 1)) cluster.disk(id).remove(path);
  }
  await cluster.start();
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  await cluster.kafka.admin.electLeaders('preferred');
  await eventually(() => cluster.partition('orders')?.leader).toBe(2);
  cluster.bucket.intercept = undefined;
  await eventually(() => remoteEndOf(cluster)).toBeGreaterThan(9);
  await cluster.stop(2);
  expect(await cluster.consume('orders')).toContain('13');
});

test.each(holes)('a sole in-sync replica without tiering does not skip a hole: %o', async ({ index, policy }) => {
  await using cluster = await startUntiered(policy);
  await cluster.produce('orders', numbers(0, 14));
  const { path } = must(logOf(cluster).segments()[index]);
  await cluster.stop(2);
  await cluster.stop(1);
  cluster.disk(1).remove(path);
  await cluster.start(1);
  await eventually(() => cluster.node().broker?.broker.replicas.get('orders', 0)?.role).toBe('leader');
  expect(await fetchError(cluster, 4 * index)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  await cluster.start(2);
  await eventually(() => cluster.partition('orders')?.leader).toBe(2);
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
});

test.each(holes)('a tiered log with a hole hands over to an eligible leader replica: %o', async ({ index, policy }) => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2);
  cluster.voters = [1];
  await cluster.start();
  const config = { ...keptOnDisk, 'cleanup.policy': policy, 'min.insync.replicas': 2 };
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[1, 2]], config } });
  await cluster.produce('orders', numbers(0, 14));
  await cluster.backedUp();
  denyWrites(cluster, /^(tails|topics)\//);
  await cluster.produce('orders', ['14']);
  const { path } = must(logOf(cluster).segments()[index]);
  await cluster.stop(2);
  await cluster.stop(1);
  cluster.disk(1).remove(path);
  cluster.bucket.intercept = undefined;
  await cluster.start(1);
  await eventually(() => cluster.partition('orders')).toMatchObject({ leader: 1, isr: [1], elr: [2] });
  await cluster.start(2);
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  expect(await cluster.consume('orders')).toEqual(numbers(0, 15));
});

test('a leader that has reported its hole is healthy after the download', async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2);
  cluster.voters = [1];
  await cluster.start();
  const config = { ...keptOnDisk, 'cleanup.policy': 'compact', 'min.insync.replicas': 2 };
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[1, 2]], config } });
  await cluster.produce('orders', numbers(0, 14));
  await cluster.backedUp();
  for (const id of [2, 1]) {
    const { path } = must(cluster.node(id).store.get('orders', 0)?.segments()[0]);
    await cluster.stop(id);
    cluster.disk(id).remove(path);
  }
  cluster.bucket.intercept = ({ key }) => Promise.reject(new BucketError('denied', key, 'no access'));
  await cluster.start(1);
  await eventually(() => cluster.partition('orders')?.leader).toBe(1);
  logOf(cluster).losses.markCorrupt();
  await cluster.start(2);
  cluster.bucket.intercept = undefined;
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  await eventually(() => cluster.partition('orders')?.directories.includes(DirectoryId.DEGRADED)).toBe(false);
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
  expect([logOf(cluster).corruption, cluster.strayRecords(1), cluster.strayRecords(2)]).toEqual([undefined, 0, 0]);
});

test('the only replica of a partition without tiering skips its lost segment and reports it', async () => {
  await using cluster = await start({ ...keptOnDisk, 'remote.storage.enable': 'false' });
  await cluster.produce('orders', numbers(0, 14));
  await loseSegment(cluster);
  expect(await cluster.consume('orders')).toEqual([...numbers(0, 4), ...numbers(8, 14)]);
  const observer = new BrokerObserver(must(cluster.node().broker).broker, clock, 1000);
  const { corruptReplicas } = await Scheduler.of(createNodeWorld()).run(observer.observePartitions([]));
  expect(corruptReplicas).toEqual(['orders-0']);
});

test('a replica without tiering that is added again sets the only copy of lost records aside', async () => {
  await using cluster = await startUntiered();
  await cluster.produce('orders', numbers(0, 6));
  await cluster.stop(2);
  await cluster.produce('orders', numbers(6, 14));
  await cluster.kafka.admin.alterPartitionReassignments({ orders: { 0: [1] } });
  await cluster.kafka.admin.alterPartitionReassignments({ orders: { 0: [1, 2] } });
  const { path } = must(logOf(cluster).segments()[1]);
  await cluster.stop(1);
  cluster.disk(1).remove(path);
  await cluster.start();
  await eventually(() => cluster.strayRecords(2)).toBe(6);
});

test('the rollback of a sole replica to a snapshot that is newer than its backup is reported', async () => {
  using counter = vi.spyOn(MetricsRegistry.prototype, 'counter');
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2);
  cluster.voters = [1];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2]] } });
  denyWrites(cluster, /^tails\//);
  await cluster.produce('orders', numbers(0, 2));
  const directory = dirname(must(cluster.node(2).broker?.broker.replicas.get('orders', 0)?.log).path);
  await cluster.stop(2);
  const snapshot = new Map(filesIn(cluster.disk(2), directory));
  await cluster.start(2);
  await cluster.produce('orders', numbers(2, 4));
  await cluster.stop(2);
  const isReported = () => cluster.lines.some(({ message }) => message.includes('rollback to a volume snapshot'));
  expect(isReported()).toBe(false);
  cluster.loseDisk(2);
  for (const [path, content] of snapshot) {
    cluster.disk(2).makeDirectory(dirname(path));
    cluster.disk(2).replaceFile(path, content);
  }
  await cluster.start(2);
  expect(await cluster.consume('orders')).toEqual(numbers(0, 2));
  expect(isReported()).toBe(true);
  const name = 'kafka_controller_controllerstats_uncleanleaderelections_total';
  expect(counter.mock.contexts.map((registry) => (registry as MetricsRegistry).value(name))).toContain(1);
});

function* filesIn(disk: Disk, directory: string): Generator<[string, Buffer]> {
  for (const path of disk.list(directory).map((name) => `${directory}/${name}`)) {
    if (disk.stat(path)?.isDirectory === true) yield* filesIn(disk, path);
    else yield [path, disk.readFile(path)];
  }
}

test('an unclean election avoids a replica that returned empty while its dead leader was not yet fenced', async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 4, { 'offsets.topic.replication.factor': 1 });
  cluster.voters = [1];
  await cluster.start();
  const plain = { assignment: [[4, 2, 3]], config: { 'remote.storage.enable': false } };
  await cluster.kafka.admin.createTopics({ plain });
  await cluster.produce('plain', numbers(0, 5));
  cluster.kill();
  cluster.loseDisk(2);
  cluster.loseDisk(4);
  await cluster.start(1);
  await cluster.start(3, 2);
  await cluster.start(4);
  await eventually(() => cluster.partition('plain')?.directories[0]).toBe(DirectoryId.EMPTY);
  await cluster.kafka.admin.electLeaders('unclean');
  await eventually(() => cluster.partition('plain')?.isr).toHaveLength(3);
  expect(await cluster.consume('plain')).toEqual(numbers(0, 5));
}, 60_000);

test.for(['delete', 'compact'])('the only replica downloads a batch with a corrupt base offset: %s', async (policy) => {
  await using cluster = await startBackedUp({ ...keptOnDisk, 'cleanup.policy': policy });
  const { path } = must(logOf(cluster).segments().at(-1));
  cluster.kill();
  const bytes = Buffer.from(cluster.disk(1).readFile(path));
  // Recovery truncates the next batch, so the log still ends where the backup does.
  bytes.writeBigInt64BE(13n, 0);
  cluster.disk(1).replaceFile(path, bytes);
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(0, 14));
  expect([logOf(cluster).logEndOffset, logOf(cluster).corruption]).toEqual([14, undefined]);
});

test('an unclean election avoids an emptied replica whose leader has returned only errors', async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 4, { 'offsets.topic.replication.factor': 1 });
  cluster.voters = [1];
  await cluster.start();
  const config = { 'remote.storage.enable': false, 'min.insync.replicas': 1 };
  await cluster.kafka.admin.createTopics({ plain: { assignment: [[4, 2, 3]], config } });
  await cluster.produce('plain', numbers(0, 5));
  await cluster.stop(3);
  cluster.kill(2);
  cluster.loseDisk(2);
  const leader = must(cluster.node(4).broker?.broker.replicas.get('plain', 0));
  const checkEpoch = vi.spyOn(leader, 'checkEpoch').mockReturnValue(ErrorCode.KAFKA_STORAGE_ERROR);
  await cluster.start(2);
  await eventually(() => checkEpoch.mock.calls.length).toBeGreaterThan(1);
  cluster.kill(4);
  cluster.loseDisk(4);
  await cluster.start(3, 4);
  await eventually(() => cluster.partition('plain')?.directories[0]).toBe(DirectoryId.EMPTY);
  await cluster.kafka.admin.electLeaders('unclean');
  await eventually(() => cluster.partition('plain')?.isr).toHaveLength(3);
  expect(await cluster.consume('plain')).toEqual(numbers(0, 5));
}, 60_000);

test('a follower of a compacted topic fetches an unsynced batch with a corrupt base offset again', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 3);
  const config = { 'cleanup.policy': 'compact', 'remote.storage.enable': 'false' };
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2, 1]], config } });
  await cluster.produce('orders', numbers(0, 4));
  const { path, sizeInBytes } = must(logOf(cluster).segments()[0]);
  cluster.kill(1);
  const intact = Buffer.from(cluster.disk(1).readFile(path));
  const bytes = Buffer.from(intact);
  // Recovery truncates the batches after this one, so the log still ends at offset 4.
  bytes.writeBigInt64BE(3n, sizeInBytes / 4);
  cluster.disk(1).replaceFile(path, bytes);
  await cluster.start(1);
  const readLog = (): Buffer =>
    Buffer.concat(
      logOf(cluster)
        .segments()
        .map((one) => cluster.disk(1).readFile(one.path)),
    );
  await eventually(readLog).toEqual(intact);
  expect(cluster.strayRecords(1)).toBe(0);
});

test('a node does not start with a corrupt base offset in its metadata log', async () => {
  await using cluster = await start();
  const { path } = must(cluster.node().store.get('__cluster_metadata', 0)?.segments().at(-1));
  cluster.kill();
  const bytes = Buffer.from(cluster.disk(1).readFile(path));
  const last = must([...batchesOf(Chunks.of(bytes))].at(-1)).header;
  bytes.writeBigInt64BE(BigInt(last.baseOffset + 2), bytes.length - last.sizeInBytes);
  cluster.disk(1).replaceFile(path, bytes);
  await expect(cluster.start()).rejects.toThrow(`the batch at offset ${last.baseOffset} has a higher base offset`);
});

/** Appends the value 7 at offset 7, as compaction leaves it. */
function appendAfterGap(log: ReturnType<typeof logOf>): void {
  const records = [{ key: Buffer.from('7'), value: Buffer.from('7'), timestamp: clock.wall() }];
  const batch = Chunks.of(buildBatch({ baseOffset: 7, partitionLeaderEpoch: 0, records }));
  log.append(batch, { origin: 'replication', leaderEpoch: 0, wallNow: clock.wall() });
}

test('an in-sync follower whose last batch follows a gap is intact after a kill', async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2);
  cluster.voters = [1];
  await cluster.start();
  const config = { 'cleanup.policy': 'compact', 'remote.storage.enable': 'false' };
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2, 1]], config } });
  await cluster.produce('orders', numbers(0, 3));
  const leaderLog = must(cluster.node(2).broker?.broker.replicas.get('orders', 0)?.log);
  appendAfterGap(leaderLog);
  await eventually(() => logOf(cluster).highWatermark).toBe(8);
  await cluster.stop(2);
  cluster.kill(1);
  await cluster.start(1);
  expect(logOf(cluster)).toMatchObject({ logEndOffset: 8, corruption: undefined });
  expect(logOf(cluster).losses.list()).toEqual([]);
});

test('a follower confirms a last batch after a gap that it has written while it had no leader', async () => {
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 3);
  cluster.voters = [3];
  await cluster.start();
  const config = { 'cleanup.policy': 'compact', 'remote.storage.enable': 'false', 'min.insync.replicas': 1 };
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2, 1]], config } });
  await cluster.produce('orders', numbers(0, 3));
  await cluster.stop(1);
  appendAfterGap(must(cluster.node(2).broker?.broker.replicas.get('orders', 0)?.log));
  await cluster.stop(2);
  await cluster.start(1);
  appendAfterGap(logOf(cluster));
  await cluster.start(2);
  await eventually(() => cluster.partition('orders')?.isr.length).toBe(2);
  expect(logOf(cluster).activeSegmentOffset).toBe(8);
});

test('a downloaded log whose last batch follows a gap is not downloaded again after a kill', async () => {
  await using cluster = await start({ 'cleanup.policy': 'compact' });
  await cluster.produce('orders', numbers(0, 3));
  appendAfterGap(logOf(cluster));
  await eventually(() => logOf(cluster).highWatermark).toBe(8);
  await cluster.backedUp();
  const { path } = must(logOf(cluster).segments()[0]);
  cluster.kill();
  cluster.disk(1).remove(path);
  for (let restarts = 0; restarts < 2; restarts++) {
    await cluster.start();
    expect(await cluster.consume('orders')).toEqual(['0', '1', '2', '7']);
    expect([logOf(cluster).corruption, cluster.strayRecords(1)]).toEqual([undefined, 0]);
    cluster.kill();
  }
});

test('a last batch after a gap in which the backup ends is kept', async () => {
  await using cluster = await start({ 'cleanup.policy': 'compact' });
  await cluster.produce('orders', numbers(0, 5));
  await cluster.backedUp();
  const { path, sizeInBytes } = must(logOf(cluster).segments()[0]);
  denyWrites(cluster, /./);
  appendAfterGap(logOf(cluster));
  await eventually(() => logOf(cluster).highWatermark).toBe(8);
  await cluster.node().store.checkpoint();
  cluster.kill();
  // A follower has this file if its leader has compacted the offsets 3 to 6 during a bucket outage.
  const bytes = cluster.disk(1).readFile(path);
  const compacted = Buffer.concat([bytes.subarray(0, (3 * sizeInBytes) / 5), bytes.subarray(sizeInBytes)]);
  cluster.disk(1).replaceFile(path, compacted);
  cluster.bucket.intercept = undefined;
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(['0', '1', '2', '7']);
});
