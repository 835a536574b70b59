import { BucketError, must, offsetsTopic } from '@tidelog/base';
import { ErrorCode, RestoreTopic } from '@tidelog/protocol';
import { CheckpointDraft, copyKey, MemoryBucket, readBackup, readHistory, verifyBackup } from '@tidelog/remote';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BackedUpCluster, eventually, numbers, smallSegments } from '../testing/backed-up-cluster.ts';

/** Denies the uploads whose keys have the prefix. The result waits until a whole round has failed. */
function denyUploads(bucket: MemoryBucket, prefix: string): () => Promise<void> {
  let denied = 0;
  bucket.intercept = ({ operation, key }) => {
    if (operation !== 'put' || !key.startsWith(prefix)) return;
    denied++;
    throw new BucketError('denied', key, 'no access');
  };
  // Each round sends its denied request twice.
  return () => eventually(() => denied).toBeGreaterThan(denied + 4);
}

/** Makes an object and its copy unreadable while `when` holds. Listings still have them. */
function loseObject(bucket: MemoryBucket, lostKey: string, when = () => true): void {
  bucket.intercept = ({ operation, key }) => {
    const isLost = key === lostKey || key === copyKey(lostKey);
    if (operation === 'get' && isLost && when()) throw new BucketError('notFound', key, 'lost');
  };
}

/** Returns what the metadata says about the backup of a topic. */
function backupOf(cluster: BackedUpCluster, topic: string) {
  const image = cluster.node().broker?.broker.replicas.image;
  return image?.remoteTopics.get(image.topics.get(topic)?.id ?? '');
}

/** Kills the node, and starts it without the records of one partition of `copy`, and with a working bucket. */
async function restartWithoutLog(cluster: BackedUpCluster, partition = 0): Promise<void> {
  const { path } = must(cluster.node().broker?.broker.replicas.get('copy', partition)?.log?.segments()[0]);
  cluster.kill();
  cluster.disk(1).remove(path);
  cluster.bucket.intercept = undefined;
  await cluster.start();
}

test('a deleted topic comes back on all replicas, and outlasts the history that it came from', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket, 2, { 'remote.gc.delay.ms': 50 });
  const { admin } = cluster.kafka;
  await admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 10));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(8);
  await cluster.backedUp();
  await admin.deleteTopics(['orders']);
  await cluster.backedUp();
  const { deletedTopics } = await readHistory(bucket);
  expect(deletedTopics).toMatchObject([{ topic: 'orders' }]);

  expect(await cluster.restoreTopic('orders')).toBe('');
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  await cluster.produce('orders', ['10']);
  await cluster.backedUp();
  await admin.alterConfig({ broker: null }, { 'remote.history.ms': 0 });
  await eventually(() => cluster.keys('metadata')).toHaveLength(1);
  expect(await cluster.consume('orders')).toEqual(numbers(0, 11));
  expect(await cluster.restoreTopic('orders', { newName: 'late', at: must(deletedTopics[0]).lastSeenAt })).toContain(
    'the history begins at',
  );
  cluster.kill();
  expect(await verifyBackup(bucket, { checksums: true })).toMatchObject({
    partitions: [{ endOffset: 11 }],
    damage: [],
  });
});

test('a topic or the cluster is restored as it was before a wrong retention setting', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'log.initial.task.delay.ms': 0 });
  await cluster.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 6));
  await cluster.backedUp();
  const at = must(await verifyBackup(cluster.bucket)).time;
  await cluster.kafka.admin.alterConfig({ topic: 'orders' }, { 'retention.ms': 1 });
  await eventually(() => cluster.partition('orders')?.remote?.startOffset).toBe(6);
  await cluster.backedUp();

  expect(await cluster.restoreTopic('orders', { at })).toContain('already exists');
  expect(await cluster.restoreTopic('orders', { at, newName: 'orders-old' })).toBe('');
  expect(await cluster.consume('orders-old')).toEqual(numbers(0, 6));
  await using restored = await BackedUpCluster.restore(cluster.bucket, 1, { at, promotes: false });
  expect(await restored.consume('orders')).toEqual(numbers(0, 6));
});

test('an undelete ignores the topic policy, and does not silently omit a partial checkpoint', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket, 1, {
    'topic.policy.allowed.configs': 'retention.ms=1..604800000',
  });
  const { admin } = cluster.kafka;
  await admin.createTopics({ orders: {} });
  await cluster.produce('orders', ['0']);
  await cluster.backedUp();
  const isConsistent = vi.spyOn(CheckpointDraft.prototype, 'isConsistent').mockReturnValue(false);
  onTestFinished(() => isConsistent.mockRestore());
  await cluster.produce('orders', ['1']);
  await eventually(() => verifyBackup(bucket, { acceptsPartial: true })).toMatchObject({
    partitions: [{ endOffset: 2 }],
  });
  await admin.deleteTopics(['orders']);
  await eventually(async () => (await readHistory(bucket)).deletedTopics).toHaveLength(1);
  const { lastSeenAt } = must((await readHistory(bucket)).deletedTopics[0]);
  for (const at of [-1, lastSeenAt]) expect(await cluster.restoreTopic('orders', { at })).toContain('--newest');
  expect(await cluster.restoreTopic('orders', { acceptsPartial: true })).toBe('');
  expect(await cluster.consume('orders')).toEqual(['0', '1']);
});

test('an undelete before the next checkpoint does not choose an earlier topic with the same name', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { bucket, kafka } = cluster;
  const fill = async (value: string): Promise<void> => {
    await kafka.admin.createTopics({ orders: {} });
    await cluster.produce('orders', [value]);
    await cluster.backedUp();
  };
  await fill('earlier');
  await kafka.admin.deleteTopics(['orders']);
  await fill('current');
  bucket.intercept = ({ operation, key }) => {
    if (operation === 'put') throw new BucketError('denied', key, 'no access');
  };
  await kafka.admin.deleteTopics(['orders']);
  expect(await cluster.restoreTopic('orders')).toBe('');
  bucket.intercept = undefined;
  expect(await cluster.consume('orders')).toEqual(['current']);
});

test('the history finds a deleted topic without reading every metadata image', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { bucket, kafka } = cluster;
  await kafka.admin.createTopics({ orders: {} });
  await cluster.backedUp();
  await kafka.admin.deleteTopics(['orders']);
  for (const name of numbers(0, 5)) {
    await kafka.admin.createTopics({ [name]: {} });
    await cluster.backedUp();
  }
  cluster.kill();
  bucket.requests.length = 0;
  expect((await readHistory(bucket)).deletedTopics).toMatchObject([{ topic: 'orders' }]);
  expect(
    bucket.requests.filter(({ operation, key }) => operation === 'get' && key.startsWith('metadata/')),
  ).toHaveLength(2);
});

test('a restored topic whose checkpoint is lost does not start with fewer records', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { bucket } = cluster;
  await cluster.kafka.admin.createTopics({ orders: {} });
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  const { time: at, key: origin } = must(await readBackup(bucket)).checkpoint;
  await cluster.backedUp();
  loseObject(bucket, origin, () => backupOf(cluster, 'copy') !== undefined);
  expect(await cluster.beginTopicRestore('orders', { newName: 'copy', at })).toBe('');
  const count = cluster.keys('checkpoint').length;
  await eventually(() => cluster.keys('checkpoint').length).toBeGreaterThan(count + 2);
  expect(backupOf(cluster, 'copy')?.endOffsets).toEqual([3]);
  bucket.intercept = undefined;
  expect(await cluster.consume('copy')).toEqual(numbers(0, 3));
});

test('a restore reports the unreadable checkpoint that it skips', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { bucket, kafka } = cluster;
  await kafka.admin.createTopics({ orders: {} });
  await cluster.backedUp();
  await cluster.backedUp();
  await kafka.admin.deleteTopics(['orders']);
  await cluster.backedUp();
  const at = must((await readHistory(bucket)).deletedTopics[0]).lastSeenAt;
  const request = { name: 'orders', newName: 'intact', configs: [] };
  expect(await cluster.send(RestoreTopic, request)).toMatchObject({ time: at, skipped: [] });

  const { key: lostKey, imageKey } = must(await readBackup(bucket, { at })).checkpoint;
  loseObject(bucket, lostKey);
  for (const choice of [{ newName: 'last' }, { newName: 'exact', at }, { offsetsOnly: true, at }]) {
    const { time, skipped } = await cluster.send(RestoreTopic, { ...request, ...choice });
    expect(skipped).toEqual([{ key: lostKey, problem: 'the object is missing' }]);
    expect(time).toBeLessThan(at);
  }

  loseObject(bucket, imageKey);
  expect(await cluster.beginTopicRestore('orders')).toContain(`An unreadable checkpoint was skipped: ${imageKey}`);
});

test('a restored topic keeps its origin until a stored checkpoint has the topic', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { bucket } = cluster;
  await cluster.kafka.admin.createTopics({ orders: {} });
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  const roundFailed = denyUploads(bucket, 'checkpoint');
  expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
  expect(await cluster.consume('copy')).toEqual(numbers(0, 3));
  await roundFailed();
  await restartWithoutLog(cluster);
  expect(await cluster.consume('copy')).toEqual(numbers(0, 3));
});

test('the batches of a restored topic do not make new batches of their producer duplicates', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 2, { 'min.insync.replicas': 1 });
  await cluster.kafka.admin.createTopics({ orders: {} });
  await using producer = cluster.kafka.producer();
  for (const value of numbers(0, 3)) await producer.send('orders', { value });
  await cluster.backedUp();
  expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
  await eventually(() => cluster.partition('copy')?.isr).toHaveLength(2);
  expect(await producer.send('copy', { value: '3' })).toMatchObject({ offset: 3 });

  // The follower has built its producer state from the same batches, and the topic no longer has an origin.
  await cluster.backedUp();
  const { leader, replicas } = must(cluster.partition('copy'));
  await cluster.kafka.admin.alterPartitionReassignments({ copy: { 0: replicas.filter((id) => id !== leader) } });
  await eventually(() => cluster.partition('copy')?.replicas).toHaveLength(1);
  expect(await producer.send('copy', { value: '4' })).toMatchObject({ offset: 4 });
  expect(await cluster.consume('copy')).toEqual(numbers(0, 5));
});

test('restoring a topic and promoting a cluster require ALTER on the cluster', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  });
  await cluster.kafka.admin.createAcls([
    {
      principal: 'User:ANONYMOUS',
      operation: 'CLUSTER_ACTION',
      resourceType: 'CLUSTER',
      resourceName: 'kafka-cluster',
    },
  ]);
  await eventually(() => cluster.promote()).toContain('ALTER permission');
  expect(await cluster.restoreTopic('orders')).toContain('ALTER permission');
});

test('a partition that was added to a restored topic does not wait for an origin that lacks it', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.admin.createTopics({ orders: {} });
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  const roundFailed = denyUploads(cluster.bucket, 'checkpoint');
  expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
  await cluster.kafka.admin.createPartitions({ copy: 2 });
  await cluster.produce('copy', ['lost'], 1);
  await roundFailed();
  await restartWithoutLog(cluster, 1);
  await cluster.backedUp();
  expect(await cluster.consume('copy')).toEqual(numbers(0, 3));
});

test('a second download of a topic that still has its origin does not abort a committed transaction', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.admin.createTopics({ orders: {} });
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  const roundFailed = denyUploads(cluster.bucket, 'checkpoints/');
  expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
  await using producer = cluster.kafka.producer({ transactionalId: 'writer' });
  await producer.transaction(async (transaction) => {
    await transaction.send('copy', { value: '3' });
    await roundFailed();
    await denyUploads(cluster.bucket, 'checkpoint')();
  });
  await eventually(() => cluster.consume('copy')).toEqual(numbers(0, 4));
  await restartWithoutLog(cluster);
  expect(await cluster.consume('copy')).toEqual(numbers(0, 4));
});

test('a transaction cannot commit after a topic that still has its origin has lost its records', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.admin.createTopics({ orders: {} });
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  denyUploads(cluster.bucket, 'checkpoint');
  expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
  await using producer = cluster.kafka.producer({ transactionalId: 'writer' });
  const committed = producer.transaction(async (transaction) => {
    await transaction.send('copy', { value: 'lost' });
    await restartWithoutLog(cluster);
    await cluster.consume('copy');
  });
  await expect(committed).rejects.toThrow('was aborted');
  expect(await cluster.consume('copy')).toEqual(numbers(0, 3));
});

test('an archived origin does not stop the backup of the other topics', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  const { time: at } = must(await verifyBackup(cluster.bucket));
  await cluster.backedUp();
  await denyUploads(cluster.bucket, 'checkpoint')();
  expect(await cluster.restoreTopic('orders', { newName: 'copy', at })).toBe('');
  await cluster.consume('copy');
  const origin = must(backupOf(cluster, 'copy')).originKey.slice('checkpoints/'.length);
  cluster.kill();
  cluster.bucket.intercept = ({ operation, key }) => {
    if (operation === 'get' && key.includes(origin)) throw new BucketError('denied', key, 'InvalidObjectState');
  };
  await cluster.start();
  await cluster.produce('orders', ['3']);
  await eventually(() => backupOf(cluster, 'orders')?.endOffsets).toEqual([4]);
});

test('the backup of a restored topic does not shrink in a round that has begun without its origin', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  denyUploads(cluster.bucket, 'checkpoint');
  expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
  await cluster.produce('copy', ['3']);
  const origin = must(backupOf(cluster, 'copy')).originKey.slice('checkpoints/'.length);
  cluster.kill();
  let deniedTails = 0;
  cluster.bucket.intercept = ({ operation, key }) => {
    if (operation === 'get' && key.includes(origin) && deniedTails === 0)
      throw new BucketError('notFound', key, 'lost');
    if (operation !== 'put' || !key.startsWith('tails/')) return;
    deniedTails++;
    throw new BucketError('denied', key, 'no access');
  };
  await cluster.start();
  await eventually(() => deniedTails).toBeGreaterThan(6);
  expect(backupOf(cluster, 'copy')?.endOffsets).toEqual([3]);
});

test('a downloaded topic without new records leads after a restart although its origin is lost', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  const { time: at } = must(await verifyBackup(cluster.bucket));
  await cluster.backedUp();
  denyUploads(cluster.bucket, 'checkpoint');
  expect(await cluster.restoreTopic('orders', { newName: 'copy', at })).toBe('');
  await cluster.consume('copy');
  cluster.kill();
  for (const key of cluster.bucket.objects.keys()) if (key.includes(`-${at}-`)) cluster.bucket.objects.delete(key);
  cluster.bucket.intercept = undefined;
  await cluster.start();
  await eventually(() => backupOf(cluster, 'copy')?.originKey).toBe('');
  expect(backupOf(cluster, 'copy')?.endOffsets).toEqual([3]);
  expect(await cluster.consume('copy')).toEqual(numbers(0, 3));
});

test('a restored topic whose download was interrupted before its markers still commits its transaction', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const replicaOf = (topic: string) => cluster.node().broker?.broker.replicas.get(topic, 0);
  await cluster.kafka.producer({ transactionalId: 'shop' }).transaction(async (transaction) => {
    await transaction.send('orders', { value: 'committing' });
    const error = ErrorCode.NOT_ENOUGH_REPLICAS;
    vi.spyOn(must(replicaOf('orders')), 'append').mockReturnValue({
      kind: 'rejected',
      error,
      detail: '',
      recordErrors: [],
    });
  });
  await cluster.backedUp();
  const { promise: isHeld, resolve: release } = Promise.withResolvers<void>();
  cluster.bucket.intercept = ({ operation }) => (operation === 'get' && replicaOf('copy') ? isHeld : undefined);
  expect(await cluster.beginTopicRestore('orders', { newName: 'copy' })).toBe('');
  await eventually(() => replicaOf('copy')?.log).toBeDefined();
  const log = must(replicaOf('copy')?.log);
  const append = log.append.bind(log);
  vi.spyOn(log, 'append')
    .mockImplementationOnce(append)
    .mockImplementation(() => expect.fail('interrupted'));
  release();
  await eventually(() => JSON.stringify(cluster.lines)).toContain('interrupted');
  expect(log.logEndOffset).toBe(1);
  cluster.bucket.intercept = undefined;
  await cluster.stop(1);
  await cluster.start();
  await cluster.produce('copy', ['after']);
  expect(await cluster.consume('copy')).toEqual(['committing', 'after']);
});

test('group offsets are read from segments and tails, even if that takes longer than one request', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'remote.tail.interval.ms': 1000 });
  const { bucket, kafka } = cluster;
  await kafka.admin.createTopics({ orders: {}, other: {} });
  await cluster.produce('orders', numbers(0, 3));
  await kafka.admin.alterConsumerGroupOffsets('early', { orders: { 0: 1 }, other: { 0: 0 } });
  must(cluster.node().broker?.broker.replicas.get(offsetsTopic, 0)?.log).roll();
  await eventually(() => cluster.partition(offsetsTopic)?.remote?.endOffset).toBeGreaterThan(0);
  await kafka.admin.alterConsumerGroupOffsets('ahead', { orders: { 0: 9 } });
  await cluster.backedUp();
  const { time: at } = must(await verifyBackup(bucket));
  const read = () => cluster.send(RestoreTopic, { name: 'orders', newName: '', configs: [], at, offsetsOnly: true });
  const { promise, resolve } = Promise.withResolvers<void>();
  bucket.intercept = ({ key }) => (key.endsWith('.segment') ? promise : undefined);
  expect((await read()).errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  resolve();
  expect((await read()).groupOffsets).toEqual([
    { groupId: 'early', partition: 0, offset: 1, metadata: '' },
    { groupId: 'ahead', partition: 0, offset: 3, metadata: '' },
  ]);
});
