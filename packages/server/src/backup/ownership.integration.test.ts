import { BucketError } from '@tidelog/base';
import type { NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { generationKey, MemoryBucket, parseKey, verifyBackup } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, clock, clusterId, eventually, numbers, smallSegments } from '../testing/backed-up-cluster.ts';

const changesOf = ({ requests }: MemoryBucket): unknown[] =>
  requests.filter(({ operation }) => operation === 'put' || operation === 'delete');

function fatalErrorOf({ lines }: BackedUpCluster): string {
  return lines.find(({ fields }) => String(fields['err']).includes('BackupConflictError'))?.message ?? '';
}

/** Waits until the cluster has had several opportunities to upload and to collect garbage. */
async function severalChecks({ requests }: MemoryBucket): Promise<void> {
  const checks = (): number => requests.filter(({ key }) => key === 'generations/').length;
  await eventually(checks).toBeGreaterThan(checks() + 1);
}

test('an empty cluster stops, names the restore and leaves the backup of its predecessor untouched', async () => {
  const bucket = new MemoryBucket();
  await using lost = await BackedUpCluster.start(bucket);
  await lost.produce('orders', ['a']);
  await lost.backedUp();
  lost.kill();
  bucket.requests.length = 0;

  await using empty = await BackedUpCluster.create(bucket, 1, { 'remote.gc.delay.ms': 10 });
  await empty.start().catch(() => undefined);
  await eventually(() => fatalErrorOf(empty)).toContain('run "tidelog backup restore"');
  expect(changesOf(bucket)).toEqual([]);
});

test('a new cluster with another ID stops although a client has created a topic before the first listing', async () => {
  await using lost = await BackedUpCluster.start(new MemoryBucket());
  lost.kill();
  const { bucket } = lost;
  bucket.intercept = ({ key }) => {
    throw new BucketError('unavailable', key, 'the store is down');
  };
  await using empty = await BackedUpCluster.create(bucket);
  empty.clusterId = 'BBBBBBBBBBBBBBBBBBBBBA';
  await empty.start();
  await empty.kafka.admin.createTopics({ orders: {} });
  bucket.intercept = undefined;
  await eventually(() => fatalErrorOf(empty)).toContain('run "tidelog backup restore"');
});

test('existing topics are backed up once the cluster has its own prefix, unless their configs prevent it', async () => {
  await using other = await BackedUpCluster.start(new MemoryBucket());
  await other.stop(1);
  const { bucket } = other;
  await using cluster = await BackedUpCluster.create(bucket, 1, { 'remote.storage.url': undefined });
  cluster.clusterId = 'BBBBBBBBBBBBBBBBBBBBBA';
  await cluster.start();
  await cluster.kafka.admin.createTopics({
    excluded: { config: { 'remote.storage.enable': false } },
    invalid: { config: { 'retention.ms': 1000, 'local.retention.ms': 2000 } },
    state: { config: { 'cleanup.policy': 'compact' } },
  });
  for (const topic of ['orders', 'state']) await cluster.produce(topic, ['a']);
  await cluster.stop(1);
  cluster.settings = {};
  await cluster.start();
  await severalChecks(bucket);
  expect([cluster.state, fatalErrorOf(cluster)]).toEqual(['foreign', '']);

  bucket.objects.clear();
  await cluster.backedUp();
  expect((await verifyBackup(bucket))?.topicsWithoutBackup).toEqual(['excluded', 'invalid']);
  cluster.kill();
  await using restored = await BackedUpCluster.restore(bucket);
  expect([await restored.consume('orders'), await restored.consume('state')]).toEqual([['a'], ['a']]);
});

test('of two clusters that claim an empty prefix at the same moment, exactly one becomes its owner', async () => {
  const bucket = new MemoryBucket();
  const { promise: bothWrite, resolve } = Promise.withResolvers<void>();
  let claims = 0;
  bucket.intercept = ({ operation, key }) => {
    if (operation !== 'put' || parseKey(key)?.kind !== 'generation') return undefined;
    if (++claims === 2) resolve();
    return bothWrite;
  };
  await using one = await BackedUpCluster.create(bucket);
  await using other = await BackedUpCluster.create(bucket);
  await Promise.all([one.start(), other.start()]);
  await eventually(() => new Set([one.state, other.state])).toEqual(new Set(['foreign', 'owner']));
});

test('a cluster stops writing when a restore has claimed the next generation', async () => {
  const bucket = new MemoryBucket();
  await using old = await BackedUpCluster.start(bucket, 1, { 'remote.gc.delay.ms': 10 });
  bucket.objects.set(generationKey({ generation: 2, ownerId: clusterId }, Buffer.of(1)), Buffer.alloc(0));
  await eventually(() => old.state).toBe('foreign');
  await severalChecks(bucket);
  bucket.requests.length = 0;
  await old.produce('orders', ['a']);
  await severalChecks(bucket);
  expect(changesOf(bucket)).toEqual([]);
});

test('a cluster whose disks are older than the backup stops and names the restore', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket);
  await cluster.stop(1);
  bucket.objects.set(`checkpoints/000001-000001000000-${clock.wall()}-1-consistent`, Buffer.alloc(0));
  await cluster.start().catch(() => undefined);
  await eventually(() => fatalErrorOf(cluster)).toContain('run "tidelog backup restore"');
});

test('a cluster does not write to a prefix that lacks its claim', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket);
  await cluster.stop(1);
  bucket.objects.clear();
  await cluster.start();
  await eventually(() => cluster.state).toBe('foreign');
  expect(await cluster.promote()).toContain('--force');
  expect(cluster.node().backup?.ownership.generation).toBeUndefined();
});

/** Node 2 leads the partition throughout, as a broker does when only the controllers are restarted. */
test.each(['emptied', 'taken'])(
  'a cluster whose prefix was %s has a whole backup after its promotion',
  async (state) => {
    const bucket = new MemoryBucket();
    await using cluster = await BackedUpCluster.create(bucket, 2);
    cluster.voters = [1];
    await cluster.start();
    await cluster.kafka.admin.createTopics({ orders: { assignment: [[2]] } });
    await cluster.produce('orders', ['a']);
    await cluster.backedUp();
    if (state === 'emptied') {
      await cluster.stop(1);
      bucket.objects.clear();
      await cluster.start(1);
    } else {
      await using mistaken = await BackedUpCluster.restore(bucket);
      await mistaken.backedUp();
    }
    await eventually(() => cluster.node(2).backup?.ownership.status.state).toBe('foreign');
    await cluster.produce('orders', ['b']);

    const generation = state === 'emptied' ? 2 : 3;
    expect(cluster.node(2).backup?.ownership.status.message).toContain('tidelog backup promote');
    expect(await cluster.promote({ isForced: true })).toBe('');
    await cluster.backedUp();
    await eventually(() => verifyBackup(bucket)).toMatchObject({
      generation,
      partitions: [{ topic: 'orders', startOffset: 0, endOffset: 2 }],
      damage: [],
    });
  },
);

test('a node that restarts without remote.storage.url stops and names the setting', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.stop(1);
  cluster.settings = { 'remote.storage.url': undefined };
  await expect(cluster.start()).rejects.toThrow(/UNSUPPORTED_VERSION.*remote\.storage\.url/);
});

test('a node reports denied listings although its uploads succeed', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'health.stall.ms': 3000 });
  const stateAfterUpload = async () => {
    await cluster.backedUp();
    const { healthReport } = await cluster.send(DescribeNode, { includeHealthReport: true });
    return (JSON.parse(String(healthReport)) as NodeReport).remote?.bucket;
  };
  cluster.bucket.intercept = ({ operation, key }) => {
    if (operation === 'list') throw new BucketError('denied', key, 'no access');
  };
  await eventually(stateAfterUpload).toBe('denied');
  cluster.bucket.intercept = undefined;
  await eventually(stateAfterUpload).toBe('ok');
});

test.for([
  { operation: 'put', prefix: 'topics/' },
  { operation: 'list', prefix: 'tails/' },
])('a node reports that only $operation requests under $prefix fail', async ({ operation, prefix }) => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'health.stall.ms': 3000 });
  const state = async () => {
    const { healthReport } = await cluster.send(DescribeNode, { includeHealthReport: true });
    return (JSON.parse(String(healthReport)) as NodeReport).remote?.bucket;
  };
  cluster.bucket.intercept = (request) => {
    if (request.operation === operation && request.key.startsWith(prefix))
      throw new BucketError('unavailable', request.key, 'internal error');
  };
  await cluster.kafka.admin.createTopics({ orders: { config: smallSegments } });
  await cluster.produce('orders', numbers(0, 6));
  await eventually(state).toBe('unavailable');
  cluster.bucket.intercept = undefined;
  await eventually(state).toBe('ok');
});

test('a failed listing is retried soon, however long remote.tail.interval.ms is', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, { 'health.stall.ms': 3000 });
  await cluster.stop(1);
  cluster.settings = { ...cluster.settings, 'remote.tail.interval.ms': 3_600_000 };
  cluster.bucket.intercept = ({ key }) => {
    if (key === 'checkpoints/') throw new BucketError('denied', key, 'no access');
  };
  await cluster.start();
  const state = async () => {
    const { healthReport } = await cluster.send(DescribeNode, { includeHealthReport: true });
    return (JSON.parse(String(healthReport)) as NodeReport).remote?.bucket;
  };
  await eventually(state).toBe('denied');
  cluster.bucket.intercept = undefined;
  await eventually(state).toBe('ok');
});
