import { must } from '@tidelog/base';
import { copyKey, MemoryBucket, parseCheckpointKey, readBackup, verifyBackup } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { BackedUpCluster, eventually, numbers, smallSegments } from '../testing/backed-up-cluster.ts';

const yearMs = 365 * 86_400_000;

/** Node 1 is the controller. Node 2 has the only replica of `orders`, with one segment and a tail in the bucket. */
async function startCluster(): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.create(new MemoryBucket(), 2);
  cluster.voters = [1];
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { assignment: [[2]], config: smallSegments } });
  await cluster.produce('orders', numbers(0, 5));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(4);
  await cluster.backedUp();
  return cluster;
}

const imageOf = (cluster: BackedUpCluster) => must(cluster.node().broker).broker.replicas.image;

/** Deletes an object and its copy. Returns a function that puts them back. */
function lose({ objects }: MemoryBucket, key: string): () => void {
  const lost = [...objects].filter(([one]) => one === key || one === copyKey(key));
  for (const [one] of lost) objects.delete(one);
  return () => lost.forEach(([one, bytes]) => objects.set(one, bytes));
}

/** Stops node 2, so that the rounds are partial. The last consistent checkpoints have a newer image than the others. */
async function stallBackup(cluster: BackedUpCluster): Promise<void> {
  await cluster.kafka.admin.alterConfig({ topic: 'orders' }, { 'retention.ms': yearMs });
  await cluster.backedUp();
  await cluster.stop(2);
  await cluster.awaitRounds(2);
}

test('the garbage collector keeps the checkpoint that a restore falls back to after a lost image', async () => {
  await using cluster = await startCluster();
  const { bucket } = cluster;
  await stallBackup(cluster);
  const lost = must(await readBackup(bucket)).checkpoint;
  lose(bucket, lost.imageKey);
  const { time } = must(await readBackup(bucket)).checkpoint;
  await cluster.stop(1);
  cluster.settings = { ...cluster.settings, 'remote.history.ms': 0, 'remote.gc.delay.ms': 10 };
  await cluster.start(1);
  const isExpired = (key: string): boolean => key < lost.key && parseCheckpointKey(key)?.time !== time;
  await eventually(() => cluster.keys('checkpoint').filter(isExpired)).toEqual([]);
  await cluster.awaitRounds(10);
  expect(await verifyBackup(bucket)).toMatchObject({ time, damage: [] });
});

test('an audit of an intact bucket lists the topics once, and downloads no records or metadata', async () => {
  await using cluster = await startCluster();
  const { requests } = cluster.bucket;
  await cluster.awaitRounds(10);
  requests.length = 0;
  await eventually(() => requests.filter(({ key }) => key === 'topics/').length).toBeGreaterThan(2);
  const reads = requests.filter(({ operation, range }) => operation !== 'put' && range?.length !== 1);
  expect(reads.filter(({ key }) => /^(topics|metadata|tails\/\d+)\/./.test(key))).toEqual([]);
});

test('the audit and verify report an outdated copy of the prefix until it has all objects', async () => {
  await using cluster = await startCluster();
  const { bucket } = cluster;
  const outdated = new Set(bucket.objects.keys());
  await cluster.produce('orders', numbers(5, 9));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(8);
  await cluster.backedUp();
  await cluster.stop(2);
  await cluster.stop(1);
  const newer = [...bucket.objects].filter(([key]) => !outdated.has(key));
  for (const [key] of newer) bucket.objects.delete(key);
  await cluster.start();
  await eventually(() => cluster.node(2).broker?.broker.tiering?.audit.lostObjects).toBe(1);
  await cluster.awaitRounds(10);
  await eventually(async () => must(await verifyBackup(bucket)).damage.length).toBeGreaterThan(0);

  for (const [key, bytes] of newer) if (key.startsWith('topics/')) bucket.objects.set(key, bytes);
  await cluster.backedUp();
  expect(await verifyBackup(bucket)).toMatchObject({ partitions: [{ endOffset: 9 }], damage: [] });
});

test('an outdated copy of the prefix does not shrink the backup of a topic whose uploads are disabled', async () => {
  await using cluster = await startCluster();
  const { bucket } = cluster;
  const outdated = new Set(bucket.objects.keys());
  await cluster.produce('orders', ['5']);
  await cluster.backedUp();
  await cluster.stop(2);
  await cluster.kafka.admin.alterConfig(
    { topic: 'orders' },
    { 'remote.log.copy.disable': true, 'local.retention.bytes': -2 },
  );
  await cluster.awaitRounds(2);
  await cluster.stop(1);
  for (const key of bucket.objects.keys()) if (!outdated.has(key)) bucket.objects.delete(key);
  await cluster.start(1);
  await cluster.awaitRounds(5);
  expect([...imageOf(cluster).remoteTopics.values()]).toMatchObject([{ endOffsets: [6] }]);
  await cluster.start(2);
  await cluster.backedUp();
  expect(await verifyBackup(bucket)).toMatchObject({ partitions: [{ endOffset: 6 }], damage: [] });
});

test('the age metric of a broker with a lost object does not follow the checkpoints', async () => {
  using gaugeOf = vi.spyOn(MetricsRegistry.prototype, 'gaugeOf');
  await using cluster = await startCluster();
  const name = 'tidelog_remote_checkpoint_age_seconds';
  const registries = [...new Set(gaugeOf.mock.contexts as MetricsRegistry[])];
  const ageMs = (): number => 1000 * Math.max(...registries.map((registry) => registry.value(name) ?? 0));
  await eventually(() => cluster.node(2).broker?.broker.replicas.get('orders', 0)?.log?.segments()).toHaveLength(1);
  expect(ageMs()).toBeLessThan(yearMs);
  const putBack = lose(cluster.bucket, must(cluster.keys('segment')[0]));
  await eventually(ageMs).toBeGreaterThan(50 * yearMs);
  putBack();
  await eventually(ageMs).toBeLessThan(yearMs);
});
