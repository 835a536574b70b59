import { BucketError, must } from '@tidelog/core';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

const logOf = (cluster: BackedUpCluster, topic = 'orders') =>
  must(cluster.node(2).broker?.broker.replicas.get(topic, 0)?.log);

/** Node 1 has the transaction coordinator. Node 2 has the only replica of `orders`, with four records per segment. */
async function start(config: Record<string, string | number | boolean> = {}): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.create(new MemoryBucket(), 2, {
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'min.insync.replicas': 1,
    'log.cleaner.backoff.ms': 10,
  });
  cluster.voters = [1];
  await cluster.start(1);
  const { admin } = cluster.kafka;
  await admin.createTopics({ intact: { assignment: [[1]] } });
  await using producer = cluster.kafka.producer({ transactionalId: 'first' });
  await producer.transaction((transaction) => transaction.send('intact', { value: 'first' }));
  await cluster.start(2);
  await admin.createTopics({ orders: { assignment: [[2]], config: { 'internal.segment.bytes': 300, ...config } } });
  await cluster.backedUp();
  cluster.bucket.intercept = ({ key }) => {
    if (/^(tails\/2|topics)\//.test(key)) throw new BucketError('denied', key, 'no access');
  };
  return cluster;
}

/** Restarts node 2 without the segments that have the offsets. */
async function loseSegments(cluster: BackedUpCluster, offsets: number[], how: 'stop' | 'kill' = 'stop'): Promise<void> {
  const segments = logOf(cluster).segments();
  await cluster[how](2);
  for (const offset of offsets)
    cluster.disk(2).remove(must(segments.findLast(({ baseOffset }) => baseOffset <= offset)).path);
  await cluster.start(2);
}

test('a transaction that begins in one lost segment and spans another stays committed', async () => {
  await using cluster = await start();
  await cluster.produce('orders', numbers(0, 5));
  await cluster.kafka.producer({ transactionalId: 'app' }).transaction(async (transaction) => {
    for (const value of numbers(5, 18)) await transaction.send('orders', { key: value, value });
  });
  await eventually(() => logOf(cluster).lastStableOffset).toBe(19);
  await loseSegments(cluster, [5, 13]);
  cluster.bucket.intercept = undefined;
  expect(await cluster.consume('orders')).toEqual([...numbers(0, 4), ...numbers(8, 12), ...numbers(16, 18)]);
});

test('transactions keep their outcomes after a crash if the segment with the recovery point is lost', async () => {
  await using cluster = await start();
  const producer = cluster.kafka.producer({ transactionalId: 'app' });
  await cluster.kafka.producer({ transactionalId: 'other' }).transaction(async (spanning) => {
    await spanning.send('orders', { value: 'spans' });
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send('orders', { value: 'aborted' });
      await cluster.produce('orders', numbers(2, 5));
      throw new Error('abort');
    });
    await expect(aborted).rejects.toThrow('abort');
    await eventually(() => logOf(cluster).highWatermark).toBe(6);
    // The shutdown stores the recovery point.
    await cluster.stop(2);
    await cluster.start(2);
    await cluster.produce('orders', numbers(6, 14));
  });
  await eventually(() => logOf(cluster).lastStableOffset).toBe(15);
  const snapshot = must(logOf(cluster).segments()[2]).path.replace('.log', '.snapshot');
  await eventually(() => cluster.disk(2).stat(snapshot)?.size ?? 0).toBeGreaterThan(0);
  await loseSegments(cluster, [5], 'kill');
  cluster.bucket.intercept = undefined;
  await producer.transaction((transaction) => transaction.send('orders', { value: 'later' }));
  await eventually(() => cluster.consume('orders')).toContain('later');
  expect(await cluster.consume('orders')).toEqual(['spans', ...numbers(2, 4), ...numbers(8, 14), 'later']);
});

const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0 };

test('the log cleaner leaves the gap alone while a rebuild waits for the bucket', async () => {
  await using cluster = await start({ ...compacted, 'min.compaction.lag.ms': 1e9 });
  const { admin } = cluster.kafka;
  await cluster.kafka.producer({ transactionalId: 'app' }).transaction(async (transaction) => {
    await transaction.send('orders', { key: 't', value: 'spans' });
    await cluster.produce('orders', numbers(1, 10));
  });
  await eventually(() => logOf(cluster).lastStableOffset).toBe(11);
  await cluster.produce('orders', numbers(8, 20));
  await admin.alterConfig({ topic: 'orders' }, { 'remote.log.copy.disable': true });
  await loseSegments(cluster, [5]);
  await admin.alterConfig({ topic: 'orders' }, { 'min.compaction.lag.ms': 0 });
  // The cleanings of another log show that the cleaner has had its chance.
  const config = { ...compacted, 'internal.segment.bytes': 300, 'remote.log.copy.disable': true };
  await admin.createTopics({ witness: { assignment: [[2]], config } });
  for (const end of [4, 8]) {
    await cluster.produce('witness', numbers(0, 5));
    await eventually(() => logOf(cluster, 'witness').cleanPoint ?? 0).toBeGreaterThanOrEqual(end);
  }
  cluster.bucket.intercept = undefined;
  await admin.alterConfig({ topic: 'orders' }, { 'remote.log.copy.disable': false });
  expect(await cluster.consume('orders')).toContain('spans');
});

test('the log cleaner passes a gap once the replica leads without a rebuild', async () => {
  await using cluster = await start({ ...compacted, 'min.compaction.lag.ms': 1e9, 'remote.log.copy.disable': true });
  const { admin } = cluster.kafka;
  await cluster.produce('orders', numbers(0, 14));
  await loseSegments(cluster, [5]);
  await admin.alterConfig({ topic: 'orders' }, { 'min.compaction.lag.ms': 0 });
  await admin.alterConfig({ broker: null }, { 'remote.skip.corrupt': true });
  await eventually(() => logOf(cluster).cleanPoint).toBe(12);
});
