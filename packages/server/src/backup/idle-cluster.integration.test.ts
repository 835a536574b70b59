import { BucketError, must } from '@tidelog/base';
import { DescribeNode } from '@tidelog/protocol';
import { copyKey, MemoryBucket, readBackup, readHistory } from '@tidelog/remote';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackedUpCluster, clock, eventually } from '../testing/backed-up-cluster.ts';

const imageOf = (cluster: BackedUpCluster) => must(cluster.node().broker).broker.replicas.image;
const namedKey = (cluster: BackedUpCluster): string => must(imageOf(cluster).remoteCheckpoint).key;

/** Waits until the metadata log stays unchanged for more rounds than there are between two checks of the objects. */
async function untilIdle(cluster: BackedUpCluster): Promise<void> {
  await eventually(async () => {
    const { offset } = imageOf(cluster);
    await cluster.awaitRounds(13);
    return imageOf(cluster).offset - offset;
  }).toBe(0);
}

test.for([1, 3])('the backup of %d idle nodes advances without metadata records, until a change', async (size) => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), size);
  await cluster.produce('orders', ['before']);
  await untilIdle(cluster);
  const idleAt = clock.wall();
  await cluster.backedUp();
  expect((await readBackup(cluster.bucket))?.consistentAt).toBeGreaterThan(idleAt);

  await cluster.produce('orders', ['after']);
  await untilIdle(cluster);
  await cluster.kafka.admin.alterConfig({ topic: 'orders' }, { 'retention.ms': -1 });
  await cluster.backedUp();
  cluster.kill();
  await using restored = await BackedUpCluster.restore(cluster.bucket);
  expect(await restored.consume('orders')).toEqual(['before', 'after']);
  expect(imageOf(restored).configs.topic('orders').get('retention.ms')).toBe('-1');
});

test('during an outage of the bucket, an idle node neither writes metadata nor reports progress', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await untilIdle(cluster);
  const { offset } = imageOf(cluster);
  const failedAt = clock.wall();
  cluster.bucket.intercept = ({ key }) => {
    throw new BucketError('denied', key, 'no access');
  };
  await cluster.awaitRounds(5);
  expect(imageOf(cluster).offset).toBe(offset);
  expect(cluster.node().backup?.consistentAt).toBeLessThanOrEqual(failedAt);
});

test('a record that waits for the bucket causes no metadata records, and is backed up afterward', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.produce('orders', ['before']);
  await cluster.backedUp();
  const tails = new Set<string>();
  cluster.bucket.intercept = ({ key }) => {
    if (key.startsWith('tails/')) tails.add(key);
    throw new BucketError('denied', key, 'no access');
  };
  await cluster.produce('orders', ['during']);
  await eventually(() => tails.size).toBeGreaterThan(3);
  const { offset } = imageOf(cluster);
  await eventually(() => tails.size).toBeGreaterThan(tails.size + 3);
  expect(imageOf(cluster).offset).toBe(offset);
  cluster.bucket.intercept = undefined;
  await cluster.backedUp();
  cluster.kill();
  await using restored = await BackedUpCluster.restore(cluster.bucket);
  expect(await restored.consume('orders')).toEqual(['before', 'during']);
});

test('an offline partition causes neither metadata records nor progress', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 3);
  await cluster.kafka.admin.createTopics({ sole: { partitions: 3, replicationFactor: 1 } });
  await cluster.backedUp();
  await cluster.stop(3);
  const stoppedAt = clock.wall();
  await untilIdle(cluster);
  expect(cluster.node().backup?.consistentAt).toBeLessThanOrEqual(stoppedAt);
  await cluster.start(3);
  await cluster.backedUp();
});

test('the checkpoint that the metadata names is replaced if it is lost, and before it expires', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { objects } = cluster.bucket;
  await untilIdle(cluster);
  for (const key of [namedKey(cluster), copyKey(namedKey(cluster))]) objects.delete(key);
  await eventually(() => objects.has(namedKey(cluster))).toBe(true);

  await cluster.stop(1);
  cluster.settings = { 'remote.history.ms': 0, 'remote.gc.delay.ms': 500 };
  await cluster.start();
  await cluster.backedUp();
  const wasNamed: boolean[] = [];
  cluster.bucket.intercept = ({ operation, key }) =>
    void (operation === 'delete' && wasNamed.push(key === namedKey(cluster)));
  await cluster.awaitRounds(30);
  expect(new Set(wasNamed)).toEqual(new Set([false]));
});

test('the search for deleted topics does not read repeated checkpoints', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await untilIdle(cluster);
  await cluster.stop(1);
  const { requests } = cluster.bucket;
  requests.length = 0;
  await readHistory(cluster.bucket);
  expect(requests.filter(({ key }) => key.startsWith('metadata/'))).toHaveLength(1);
});

test('a node tests its disk after traffic and for a health report, but not while it is idle', async () => {
  // Only a node with an HTTP listener checks its health periodically.
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const settings = { 'remote.storage.url': undefined, 'http.listeners': url, 'health.stall.ms': 1e9 };
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 1, settings);
  await cluster.start();
  await cluster.produce('orders', ['first']);
  const disk = cluster.disk(1);
  const path = `/${disk.list('/')[0]}/.write-test`;
  const isTestedAfter = async (action?: () => Promise<unknown>): Promise<boolean> => {
    await disk.replaceFileAsync(path, Buffer.alloc(0));
    await action?.();
    await eventually(() => clock.monotonic()).toBeGreaterThan(clock.monotonic() + 11_000);
    return disk.readFile(path).length > 0;
  };
  await eventually(() => isTestedAfter()).toBe(false);
  expect(await isTestedAfter(() => cluster.send(DescribeNode, { includeHealthReport: true }))).toBe(true);
  expect(await isTestedAfter(() => cluster.produce('orders', ['second']))).toBe(true);
});
