import { generationKey, MemoryBucket, metadataKey, parseKey, verifyBackup } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, clusterId, eventually } from '../testing/backed-up-cluster.ts';

const changesOf = ({ requests }: MemoryBucket): unknown[] =>
  requests.filter(({ operation }) => operation === 'put' || operation === 'delete');

/** Waits until the cluster has had several opportunities to upload and to collect garbage. */
async function severalChecks({ requests }: MemoryBucket): Promise<void> {
  const checks = (): number => requests.filter(({ key }) => key === 'generations/').length;
  await eventually(checks).toBeGreaterThan(checks() + 1);
}

test('an empty cluster with the same cluster ID leaves the backup of its predecessor untouched', async () => {
  const bucket = new MemoryBucket();
  await using lost = await BackedUpCluster.start(bucket);
  await lost.produce('orders', ['a']);
  await lost.backedUp();
  lost.kill();
  bucket.requests.length = 0;

  await using empty = await BackedUpCluster.create(bucket, 1, { 'remote.gc.delay.ms': 10 });
  await empty.start();
  await empty.produce('orders', ['b']);
  await severalChecks(bucket);
  expect(empty.state).toBe('foreign');
  expect(empty.node().backup?.recoveryPointAgeMs()).toBeGreaterThan(0);
  expect(changesOf(bucket)).toEqual([]);
  expect(empty.lines).toContainEqual(
    expect.objectContaining({ level: 'error', message: expect.stringContaining('run "tidelog restore"') }),
  );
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
  await eventually(() => old.state).toBe('superseded');
  await severalChecks(bucket);
  bucket.requests.length = 0;
  await old.produce('orders', ['a']);
  await severalChecks(bucket);
  expect(changesOf(bucket)).toEqual([]);
});

test('a cluster whose metadata is older than the backup stays outdated until it claims a new generation', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket);
  const offset = (cluster.node().broker?.broker.replicas.image.offset ?? 0) + 10;
  bucket.objects.set(metadataKey({ generation: 1, offset, counter: 0, writer: '00000000' }), Buffer.alloc(0));
  await eventually(() => cluster.state).toBe('outdated');
  await cluster.kafka.admin.createTopics({ 'passes-the-offset': { partitions: 10 } });
  await severalChecks(bucket);
  expect(cluster.node().backup?.ownership.status.message).toContain('remote.storage.claim.generation=2');

  await cluster.stop(1);
  cluster.settings = { 'remote.storage.claim.generation': 2 };
  await cluster.start();
  await eventually(() => cluster.node().backup?.ownership.generation).toBe(2);
});

test('a cluster does not write to a prefix that lacks its claim', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.start(bucket);
  bucket.objects.clear();
  await eventually(() => cluster.state).toBe('missing');
  expect(cluster.node().backup?.ownership.generation).toBeUndefined();
});

/** Node 2 leads the partition throughout, as a broker does when only the controllers are restarted. */
test.each(['missing', 'superseded'])('a cluster that was %s has a whole backup after a new claim', async (state) => {
  const bucket = new MemoryBucket();
  await using cluster = await BackedUpCluster.create(bucket, 2);
  cluster.voters = [1];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2]] } });
  await cluster.produce('orders', ['a']);
  await cluster.backedUp();
  if (state === 'missing') bucket.objects.clear();
  else {
    await using mistaken = await BackedUpCluster.restore(bucket);
    await mistaken.backedUp();
  }
  await eventually(() => cluster.node(2).backup?.ownership.status.state).toBe(state);
  await cluster.produce('orders', ['b']);

  const generation = state === 'missing' ? 2 : 3;
  expect(cluster.node(2).backup?.ownership.status.message).toContain(`remote.storage.claim.generation=${generation}`);
  await cluster.stop(1);
  cluster.settings = { 'remote.storage.claim.generation': generation };
  await cluster.start(1);
  await cluster.backedUp();
  await eventually(() => verifyBackup(bucket)).toMatchObject({
    generation,
    partitions: [{ topic: 'orders', startOffset: 0, endOffset: 2 }],
    damage: [],
  });
});

test('a claim setting that was made in advance does not take the prefix back from a restored cluster', async () => {
  const bucket = new MemoryBucket();
  await using old = await BackedUpCluster.start(bucket, 1, { 'remote.storage.claim.generation': 100 });
  bucket.objects.set(generationKey({ generation: 2, ownerId: clusterId }, Buffer.of(1)), Buffer.alloc(0));
  await eventually(() => old.state).toBe('superseded');
  await severalChecks(bucket);
  expect(old.state).toBe('superseded');
});

test('a node that restarts without remote.storage.url stops and names the setting', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.stop(1);
  cluster.settings = { 'remote.storage.url': undefined };
  await expect(cluster.start()).rejects.toThrow(/UNSUPPORTED_VERSION.*remote\.storage\.url/);
});
