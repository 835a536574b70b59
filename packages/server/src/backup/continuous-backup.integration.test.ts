import { BucketError, must } from '@tidelog/base';
import { MemoryBucket, parseKey, ReliableBucket, segmentKey, verifyBackup } from '@tidelog/remote';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BackedUpCluster, clock, eventually, numbers, smallSegments } from '../testing/backed-up-cluster.ts';

const mebibyte = 1024 * 1024;

function fail({ key }: { readonly key: string }): never {
  throw new BucketError('unavailable', key, 'the store is down');
}

async function endOf(bucket: MemoryBucket, topic: string): Promise<number | undefined> {
  return (await verifyBackup(bucket, { acceptsPartial: true }))?.partitions.find(
    (partition) => partition.topic === topic,
  )?.endOffset;
}

test('the backup checkpoint ages across a restart during an outage, and tails catch up in bounded parts', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket);
  const ageMs = (): number => must(cluster.node().backup?.checkpointAgeMs());
  await cluster.produce('orders', ['before']);
  await cluster.backedUp();
  bucket.intercept = fail;
  await using producer = cluster.kafka.producer({ compression: 'none' });
  await producer.send(
    'orders',
    Array.from({ length: 38 }, () => ({ value: Buffer.alloc(mebibyte / 2) })),
  );
  const stoppedAt = clock.monotonic();
  await cluster.stop(1);
  await cluster.start();
  const downtimeMs = clock.monotonic() - stoppedAt;
  expect(ageMs()).toBeGreaterThan(downtimeMs);

  bucket.intercept = undefined;
  await cluster.backedUp();
  expect(await endOf(bucket, 'orders')).toBe(39);
  const tails = cluster.keys('tail').map((key) => must(bucket.objects.get(key)));
  expect(Math.max(...tails.map(({ length }) => length))).toBeLessThan(18 * mebibyte);
  expect(tails.filter((tail) => tail.includes('before'))).toHaveLength(1);
});

test('a suspended leader uploads nothing, and delays the backup checkpoint but no other partition', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket);
  await cluster.produce('orders', ['before']);
  await cluster.produce('payments', ['before']);
  await cluster.backedUp();
  bucket.intercept = (request) => {
    if (request.key.startsWith('tails/')) throw new BucketError('denied', request.key, 'no access');
  };
  await cluster.produce('orders', ['pending']);
  const acknowledgedAt = clock.wall();
  // A real stall would have to block this process for broker.session.timeout.ms.
  const { core } = must(cluster.node().broker?.broker.replicas.get('orders', 0));
  const mayServe = vi.spyOn(core, 'mayServe').mockReturnValue(false);
  await cluster.produce('payments', ['pending']);

  bucket.intercept = undefined;
  await eventually(() => endOf(bucket, 'payments')).toBe(2);
  expect(await endOf(bucket, 'orders')).toBe(1);
  expect((await verifyBackup(bucket))?.consistentAt).toBeLessThanOrEqual(acknowledgedAt);

  mayServe.mockRestore();
  await cluster.backedUp();
  expect(await endOf(bucket, 'orders')).toBe(2);
});

test('share group state is pruned only after the bucket has the new snapshots', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket, 1, {
    'share.coordinator.state.topic.prune.interval.ms': 1,
  });
  const { admin } = cluster.kafka;
  const stateLog = () => must(cluster.node().broker?.broker.replicas.get('__share_group_state', 0));
  await cluster.produce('orders', numbers(0, 3));
  bucket.intercept = fail;
  await admin.alterShareGroupOffsets('workers', { orders: { 0: 2 } });
  // The log has the initial snapshot and the one that the pruning has written.
  await eventually(() => stateLog().highWatermark).toBe(2);
  await admin.listShareGroupOffsets(['workers']);
  expect(stateLog().logStartOffset).toBe(0);

  bucket.intercept = undefined;
  await eventually(() => stateLog().logStartOffset).toBe(1);
  await eventually(() => endOf(bucket, '__share_group_state')).toBe(2);
});

test('a controlled shutdown uploads the last records and metadata without waiting for the interval', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.create(bucket, 1, { 'remote.tail.interval.ms': 3_600_000 });
  await cluster.start();
  await eventually(() => cluster.state).toBe('owner');
  await cluster.produce('orders', numbers(0, 3));
  await cluster.stop(1);
  expect(await endOf(bucket, 'orders')).toBe(3);
});

test('garbage collection leaves exactly what a restore needs', async () => {
  const bucket = new MemoryBucket({ pageSize: 4 });
  bucket.objects.set('topics/notes.txt', Buffer.from('of another program'));
  await using cluster = await BackedUpCluster.start(bucket, 1, { 'remote.history.ms': 0, 'remote.gc.delay.ms': 30 });
  const firstCopy = must([...bucket.objects.keys()].find((key) => key.startsWith('checkpoint-copies/')));
  await cluster.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 10));
  await cluster.kafka.admin.deleteRecords({ orders: { 0: 4 } });
  const counts = (): number[] =>
    (['metadata', 'manifest', 'segment'] as const).map((kind) => cluster.keys(kind).length);
  await eventually(() => cluster.partition('orders')?.remote).toMatchObject({ startOffset: 4, endOffset: 8 });
  await eventually(counts).toEqual([1, 1, 1]);
  await eventually(() => cluster.keys('tail').length).toBeLessThanOrEqual(2);
  await eventually(() => bucket.objects.has(firstCopy)).toBe(false);
  await cluster.backedUp();
  cluster.kill();

  expect(bucket.objects.has('topics/notes.txt')).toBe(true);
  expect((await verifyBackup(bucket, { checksums: true }))?.damage).toEqual([]);
  await using restored = await BackedUpCluster.restore(bucket);
  expect(await restored.consume('orders')).toEqual(numbers(4, 10));
});

test('Redpanda #6683: a deleted topic leaves no objects, not even an upload that lands afterward', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket, 1, { 'remote.history.ms': 0, 'remote.gc.delay.ms': 10 });
  await cluster.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 6));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(4);
  const uploaded = must(parseKey(must(cluster.keys('segment')[0])));
  await cluster.kafka.admin.deleteTopics(['orders']);
  const left = (): string[] => [...bucket.objects.keys()].filter((key) => /^(topics|tails)\//.test(key));
  await eventually(left).toEqual([]);

  if (uploaded.kind === 'segment') bucket.objects.set(segmentKey(uploaded, 4, uploaded.stamp), Buffer.alloc(1));
  expect(left()).toHaveLength(1);
  await eventually(left).toEqual([]);
});

test('nothing of a partition is collected while its manifest is corrupt, and verify reports the damage', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket, 1, { 'remote.history.ms': 0, 'remote.gc.delay.ms': 10 });
  bucket.intercept = (request) => (request.key === 'topics/' ? fail(request) : undefined);
  await cluster.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 6));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(4);
  const manifest = must(cluster.partition('orders')?.remote).manifest;
  await cluster.backedUp();
  // The audit would repair a manifest that is overwritten only once.
  bucket.intercept = ({ key }) => {
    if (key.startsWith(manifest)) bucket.objects.set(key, Buffer.from('overwritten'));
  };
  await eventually(() => cluster.lines.some(({ fields }) => fields['key'] === manifest)).toBe(true);
  expect(cluster.keys('segment')).toHaveLength(1);
  expect((await verifyBackup(bucket))?.damage).toMatchObject([{ key: manifest }]);
});

test('a topic with disabled uploads does not keep its tails, which other topics share', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, {
    'remote.history.ms': 0,
    'remote.gc.delay.ms': 10,
  });
  await cluster.kafka.admin.createTopics({ orders: {} });
  await cluster.produce('orders', numbers(0, 2));
  await cluster.backedUp();
  await cluster.kafka.admin.alterConfig({ topic: 'orders' }, { 'remote.log.copy.disable': true });
  await eventually(() => cluster.keys('tail')).toEqual([]);
  expect(cluster.partition('orders')?.remote?.endOffset).toBe(2);
});

test('a leader does not wait for the bucket after tiering was disabled and enabled during an outage', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { admin } = cluster.kafka;
  await admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 10));
  await eventually(() => cluster.node().broker?.broker.replicas.get('orders', 0)?.log?.localLogStartOffset).toBe(8);
  await cluster.backedUp();
  cluster.bucket.intercept = ({ key }) => Promise.reject(new BucketError('unavailable', key, 'no route'));
  await cluster.stop(1);
  await cluster.start();
  await admin.alterConfig(
    { topic: 'orders' },
    { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true },
  );
  await admin.alterConfig({ topic: 'orders' }, { 'remote.storage.enable': true });
  await cluster.stop(1);
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(8, 10));
});

test('a round that began before tiering was disabled does not commit the discarded offsets', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { admin } = cluster.kafka;
  await admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 10));
  await eventually(() => cluster.node().broker?.broker.replicas.get('orders', 0)?.log?.localLogStartOffset).toBe(8);
  await cluster.backedUp();
  const tail = Promise.withResolvers<unknown>();
  const checkpoint = Promise.withResolvers<void>();
  const resumed = Promise.withResolvers<void>();
  cluster.bucket.intercept = ({ operation, key }) => {
    if (operation !== 'put' || parseKey(key)?.kind !== 'tail') return undefined;
    tail.resolve(key);
    return resumed.promise;
  };
  await cluster.produce('orders', ['10']);
  await tail.promise;
  await admin.alterConfig(
    { topic: 'orders' },
    { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true },
  );
  await admin.alterConfig({ topic: 'orders' }, { 'remote.storage.enable': true });
  cluster.bucket.intercept = ({ operation }) => {
    if (operation === 'put') checkpoint.resolve();
    return new Promise(() => undefined);
  };
  resumed.resolve();
  await checkpoint.promise;
  cluster.kill();
  cluster.bucket.intercept = fail;
  await cluster.start();
  expect(await cluster.consume('orders')).toEqual(numbers(8, 11));
});

test('a job is not completed while the backup reads the high watermarks', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const queue = cluster.kafka.queue('jobs');
  await queue.add('job');
  const { queues } = must(cluster.node().broker).broker;
  const hold = queues.holdAcknowledgements.bind(queues);
  const holds = vi.spyOn(queues, 'holdAcknowledgements');
  await cluster.backedUp();
  expect(holds).toHaveBeenCalled();
  // The later rounds must not replace the test's own hold.
  holds.mockReturnValue(() => true);
  await cluster.backedUp();
  const release = hold(60_000);
  const deferred = vi.spyOn(queues, 'afterHold');
  const worker = queue.work(() => undefined);
  await eventually(() => deferred.mock.calls).not.toEqual([]);
  expect(queues.stats()).toMatchObject([{ active: 1 }]);
  expect(release()).toBe(true);
  expect(queues.stats()).toMatchObject([{ active: 0 }]);
  worker.stop();
});

test('the backup and the garbage collector make progress while every twentieth request fails', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, {
    'remote.history.ms': 0,
    'remote.gc.delay.ms': 10,
  });
  let requests = 0;
  cluster.bucket.intercept = (request) => (++requests % 20 === 0 ? fail(request) : undefined);
  await cluster.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 10));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(8);
  await cluster.kafka.admin.deleteTopics(['orders']);
  await eventually(() => [...cluster.keys('segment'), ...cluster.keys('tail')]).toEqual([]);
});

test('tails count toward the copy quota, and verify fails if a segment is archived', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket);
  const put = vi.spyOn(ReliableBucket.prototype, 'put');
  onTestFinished(() => put.mockRestore());
  await cluster.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 10));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(8);
  await cluster.backedUp();
  const tails = put.mock.calls.filter(([key]) => parseKey(key)?.kind === 'tail');
  expect(new Set(tails.map(([, , options]) => options?.isThrottled))).toEqual(new Set([true]));

  // The listing still has an archived object.
  const archived = cluster.keys('segment')[0];
  bucket.intercept = ({ operation, key }) => {
    if (operation === 'get' && key === archived) throw new BucketError('denied', key, 'InvalidObjectState');
  };
  await expect(verifyBackup(bucket)).rejects.toThrow('InvalidObjectState');
});
