import { BucketError, must } from '@tidelog/core';
import { MemoryBucket, readCheckpoint } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

const logOf = (cluster: BackedUpCluster, topic = 'orders') =>
  must(cluster.node(2).broker?.broker.replicas.get(topic, 0)?.log);

/** Node 1 has the transaction coordinator. The others have `orders`, with four records per segment. Node 2 leads. */
async function start(config: Record<string, string | number | boolean> = {}, size = 2): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.create(new MemoryBucket(), size, {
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
  const replicas = cluster.ids.slice(1);
  await cluster.start(...replicas);
  await admin.createTopics({
    orders: { assignment: [replicas], config: { 'internal.segment.bytes': 300, ...config } },
  });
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

test('a follower that ends inside a gap does not miss an abort if markers fill the whole gap', async () => {
  await using cluster = await start({ 'internal.segment.bytes': 100_000 }, 3);
  const producer = cluster.kafka.producer({ transactionalId: 'app' });
  const roll = () => eventually(() => (logOf(cluster).tier.roll(), logOf(cluster).tier.activeSegmentOffset));
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send('orders', { value: 'aborted' });
    await cluster.kafka.producer({ transactionalId: 'other' }).transaction(async (other) => {
      await other.send('orders', { value: 'other' });
      await roll().toBe(2);
    });
    await eventually(() => logOf(cluster).highWatermark).toBe(3);
    await cluster.stop(3);
    throw new Error('abort');
  });
  await expect(aborted).rejects.toThrow('abort');
  await eventually(() => logOf(cluster).lastStableOffset).toBe(4);
  await roll().toBe(4);
  await cluster.produce('orders', ['after']);
  // The download writes the two markers in the opposite order.
  await loseSegments(cluster, [2]);
  cluster.bucket.intercept = undefined;
  await producer.transaction((transaction) => transaction.send('orders', { value: 'committed' }));
  await cluster.start(3);
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(2);
  await cluster.stop(2);
  expect(await cluster.consume('orders')).toEqual(['other', 'after', 'committed']);
});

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

/** Resumes the uploads of a compacted log that has lost a segment before its first backup, and lets it rebuild. */
async function acceptFirstRebuild({ kafka: { admin }, lines }: BackedUpCluster): Promise<void> {
  await admin.alterConfig({ topic: 'orders' }, { 'remote.log.copy.disable': false });
  await eventually(() => lines.some(({ message }) => message.includes('deleted keys can return'))).toBe(true);
  await admin.alterConfig({ broker: null }, { 'remote.skip.corrupt': true });
}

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
  await acceptFirstRebuild(cluster);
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

test('transactions keep their outcomes if the producer snapshot after the gap is lost too', async () => {
  await using cluster = await start();
  const [spanning, committed, aborted] = ['a', 'b', 'c'].map((id) => cluster.kafka.producer({ transactionalId: id }));
  await must(spanning).transaction(async (outer) => {
    await outer.send('orders', { value: 'spans' });
    await must(committed).transaction(async (middle) => {
      await middle.send('orders', { value: 'committed' });
      const inner = must(aborted).transaction(async (transaction) => {
        await transaction.send('orders', { value: 'aborted' });
        await cluster.produce('orders', numbers(3, 5));
        throw new Error('abort');
      });
      await expect(inner).rejects.toThrow('abort');
    });
    await eventually(() => logOf(cluster).highWatermark).toBe(7);
    await cluster.produce('orders', numbers(7, 10));
  });
  await must(aborted).transaction((transaction) => transaction.send('orders', { value: 'later' }));
  await eventually(() => logOf(cluster).lastStableOffset).toBe(13);
  const [, lost, next] = logOf(cluster).segments();
  await cluster.stop(2);
  for (const path of [must(lost).path, must(next).path.replace('.log', '.snapshot')]) cluster.disk(2).remove(path);
  cluster.bucket.intercept = undefined;
  await cluster.start(2);
  const kept = ['spans', 'committed', 'aborted', '3']
    .slice(0, must(lost).baseOffset)
    .filter((one) => one !== 'aborted');
  expect(await cluster.consume('orders')).toEqual([...kept, ...numbers(must(next).baseOffset, 10), 'later']);
});

test('a cleaned transaction stays committed after a gap, even without its coordinator', async () => {
  await using cluster = await start({ ...compacted, 'min.compaction.lag.ms': 1e9, 'remote.log.copy.disable': true });
  await cluster.kafka.producer({ transactionalId: 'app' }).transaction(async (transaction) => {
    await transaction.send('orders', { key: 't', value: 'spans' });
    await cluster.produce('orders', numbers(1, 10));
  });
  await cluster.produce('orders', numbers(11, 18));
  await cluster.kafka.admin.alterConfig({ topic: 'orders' }, { 'min.compaction.lag.ms': 0 });
  await eventually(() => logOf(cluster).cleanPoint ?? 0).toBeGreaterThan(12);
  await loseSegments(cluster, [5]);
  cluster.bucket.intercept = ({ key }) => {
    if (key.startsWith('topics/')) throw new BucketError('denied', key, 'no access');
  };
  await acceptFirstRebuild(cluster);
  expect(await cluster.consume('orders')).toContain('spans');
  await cluster.backedUp();
  cluster.kill();
  cluster.bucket.intercept = undefined;
  await using restored = await BackedUpCluster.restore(cluster.bucket, 1, { skipsCorrupt: true });
  expect(await restored.consume('orders')).toContain('spans');
});

test.each([
  { commits: false, isLast: false },
  { commits: true, isLast: false },
  { commits: true, isLast: true },
])('a restore keeps all outcomes if a tail with only a marker is lost: %o', async ({ commits, isLast }) => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  const { kafka, bucket } = cluster;
  await kafka.admin.createTopics({ orders: { partitions: 1 } });
  const { topicId } = must(cluster.node().broker?.broker.replicas.get('orders', 0));
  const lastTail = async (): Promise<string> => {
    await cluster.backedUp();
    const { partitions } = await readCheckpoint(bucket, must(cluster.keys('checkpoint').at(-1)));
    return must([...partitions.values()].find((entry) => entry.topicId === topicId)?.runs.at(-1)).lastKey;
  };
  const producer = kafka.producer({ transactionalId: 'ended' });
  let lost = '';
  const endInOwnTail = async (markerOffset: number): Promise<void> => {
    const ended = producer.transaction(async (transaction) => {
      await transaction.send('orders', { value: 'ended' });
      await cluster.backedUp();
      if (!commits) throw new Error('abort');
    });
    await ended.catch(() => undefined);
    await eventually(() => cluster.node().broker?.broker.replicas.get('orders', 0)?.log?.highWatermark).toBe(
      markerOffset + 1,
    );
    lost = await lastTail();
  };
  if (isLast) await endInOwnTail(1);
  else {
    await kafka.producer({ transactionalId: 'spanning' }).transaction(async (transaction) => {
      await transaction.send('orders', { value: 'spans' });
      await endInOwnTail(2);
    });
    await producer.transaction((transaction) => transaction.send('orders', { value: 'later' }));
    await cluster.backedUp();
  }
  cluster.kill();
  bucket.objects.delete(lost);
  await using restored = await BackedUpCluster.restore(bucket, 1, { skipsCorrupt: true });
  const ended = commits ? ['ended'] : [];
  expect(await restored.consume('orders')).toEqual(isLast ? ended : ['spans', ...ended, 'later']);
});

test('a restore keeps all outcomes if the tail after an uploaded backlog is lost', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, {
    'remote.compacted.upload.interval.ms': 1,
  });
  const { kafka, bucket } = cluster;
  const config = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': 1e9, 'internal.segment.bytes': 400 };
  await kafka.admin.createTopics({ orders: { partitions: 1, config } });
  const log = must(cluster.node().broker?.broker.replicas.get('orders', 0)?.log);
  await cluster.backedUp();
  bucket.intercept = ({ operation, key }) => {
    if (operation === 'put' && key.startsWith('tails/')) throw new BucketError('denied', key, 'no access');
  };
  const [committing, aborting] = ['a', 'b'].map((id) => kafka.producer({ transactionalId: id }));
  await must(committing).transaction(async (outer) => {
    await outer.send('orders', { key: 'a', value: 'committed' });
    const inner = must(aborting).transaction(async (transaction) => {
      await transaction.send('orders', { key: 'b', value: 'aborted' });
      await cluster.produce('orders', numbers(2, 6));
      throw new Error('abort');
    });
    await expect(inner).rejects.toThrow('abort');
  });
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(5);
  await eventually(() => log.highWatermark).toBe(8);
  bucket.intercept = undefined;
  await cluster.backedUp();
  await must(aborting).transaction((transaction) => transaction.send('orders', { key: 'c', value: 'later' }));
  await cluster.backedUp();
  cluster.kill();
  const { partitions } = await readCheckpoint(bucket, must(cluster.keys('checkpoint').at(-1)));
  const { firstKey } = must([...partitions.values()].find(({ topicId }) => topicId === log.topicId)?.runs[0]);
  bucket.objects.delete(firstKey);
  await using restored = await BackedUpCluster.restore(bucket, 1, { skipsCorrupt: true });
  expect(await restored.consume('orders')).toEqual(['committed', ...numbers(2, 5), 'later']);
});

test('a restore keeps all outcomes if a segment of a compacted topic is lost', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket(), 1, {
    'remote.compacted.upload.interval.ms': 1,
  });
  const { kafka, bucket } = cluster;
  const config = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': 1e9, 'internal.segment.bytes': 100 };
  await kafka.admin.createTopics({ orders: { partitions: 1, config } });
  const log = must(cluster.node().broker?.broker.replicas.get('orders', 0)?.log);
  const producer = kafka.producer({ transactionalId: 'app' });
  await kafka.producer({ transactionalId: 'spanning' }).transaction(async (spanning) => {
    await spanning.send('orders', { key: 'a', value: 'spans' });
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send('orders', { key: 'b', value: 'aborted' });
      throw new Error('abort');
    });
    await expect(aborted).rejects.toThrow('abort');
    await eventually(() => log.highWatermark).toBe(3);
  });
  await producer.transaction((transaction) => transaction.send('orders', { key: 'c', value: 'later' }));
  await eventually(() => cluster.partition('orders')?.remote?.endOffset).toBe(5);
  await cluster.backedUp();
  cluster.kill();
  const segments = cluster.keys('segment').filter((key) => key.includes(log.topicId));
  expect(segments).toHaveLength(5);
  bucket.objects.delete(must(segments[2]));
  await using restored = await BackedUpCluster.restore(bucket, 1, { skipsCorrupt: true });
  expect(await restored.consume('orders')).toEqual(['spans', 'later']);
});
