import { BucketError, must } from '@tidelog/core';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

/** Node 1 has the only replica of `intact` and of `__transaction_state`, and node 2 that of `lost`. */
async function startCluster() {
  const cluster = await BackedUpCluster.create(new MemoryBucket(), 2, {
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'min.insync.replicas': 1,
    'log.cleaner.backoff.ms': 10,
  });
  cluster.voters = [1];
  await cluster.start(1);
  const { kafka, bucket } = cluster;
  await kafka.admin.createTopics({ intact: { assignment: [[1]] } });
  const producer = kafka.producer({ transactionalId: 'app' });
  const send = (value: string, from = producer) =>
    from.transaction((transaction) => transaction.send('intact', { value }));
  await send('first');
  await cluster.start(2);
  await kafka.admin.createTopics({ lost: { assignment: [[2]] } });
  const stopUploadsOfNode2 = async (): Promise<void> => {
    await cluster.backedUp();
    bucket.intercept = ({ key }) => {
      if (key.startsWith('tails/2/')) throw new BucketError('denied', key, 'no access');
    };
  };
  const loseNode2 = (): void => {
    cluster.kill(2);
    cluster.loseDisk(2);
    bucket.intercept = undefined;
  };
  return {
    cluster,
    producer,
    send,
    stopUploadsOfNode2,
    loseNode2,
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

test('the log cleaner keeps the commit that a lost partition needs', async () => {
  await using site = await startCluster();
  const { cluster, producer, send } = site;
  const { admin } = cluster.kafka;
  await admin.alterConfig({ topic: '__transaction_state' }, { 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 });
  await producer.transaction(async (transaction) => {
    await transaction.send('lost', { value: 'committed' });
    await site.stopUploadsOfNode2();
  });
  await send('later');
  site.loseNode2();
  // The cleaner would reach the transactions no later than this newer topic.
  const config = { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 };
  await admin.createTopics({ cleaned: { assignment: [[1]], config } });
  for (const value of numbers(0, 3)) {
    await cluster.produce('cleaned', ['key']);
    await eventually(() => cluster.node().broker?.broker.replicas.get('cleaned', 0)?.log?.cleanPoint).toBeGreaterThan(
      Number(value),
    );
  }
  await cluster.start(2);
  expect(await cluster.consume('lost')).toEqual(['committed']);
});

test('a download that is interrupted before its markers ends the open transactions after the restart', async () => {
  await using site = await startCluster();
  const { cluster, producer, send } = site;
  await producer.transaction(async (transaction) => {
    await transaction.send('lost', { value: 'committed' });
    await site.stopUploadsOfNode2();
  });
  await send('later');
  site.loseNode2();
  const { promise: isReadingTail, resolve: onReadingTail } = Promise.withResolvers<void>();
  const { promise: isWatched, resolve: onWatched } = Promise.withResolvers<void>();
  cluster.bucket.intercept = ({ operation, key }) => {
    if (operation !== 'get' || !key.startsWith('tails/2/')) return undefined;
    onReadingTail();
    return isWatched;
  };
  await cluster.start(2);
  await isReadingTail;
  const log = must(cluster.node(2).broker?.broker.replicas.get('lost', 0)?.log);
  const activeProducers = vi.spyOn(log, 'activeProducers').mockImplementation(() => {
    throw new Error('interrupted');
  });
  onWatched();
  await eventually(() => activeProducers.mock.calls).not.toEqual([]);
  cluster.kill(2);
  await cluster.start(2);
  await eventually(() => cluster.consume('lost')).toEqual(['committed']);
});

test('a coordinator that goes back to its backup does not reuse its producer IDs', async () => {
  await using site = await startCluster();
  const { cluster, send } = site;
  await cluster.kafka.admin.alterPartitionReassignments({ __transaction_state: { 0: [2] } });
  await eventually(() => cluster.partition('__transaction_state')?.replicas).toEqual([2]);
  await site.stopUploadsOfNode2();
  for (const value of numbers(0, 5)) await send(value);
  const before = await cluster.kafka.admin.listTransactions();
  site.loseNode2();
  await cluster.start(2);
  await send('restarted', cluster.kafka.producer({ transactionalId: 'app' }));
  expect((await cluster.kafka.admin.listTransactions())[0]?.producerId).not.toBe(must(before[0]).producerId);
  await eventually(() => cluster.consume('intact')).toEqual(['first', ...numbers(0, 5), 'restarted']);
});
