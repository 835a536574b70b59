/** Tests restores that skip a lost object with a transaction marker. */
import { must } from '@tidelog/base';
import { MemoryBucket, partitionId, readCheckpoint } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually } from '../testing/backed-up-cluster.ts';

/** Commits a transaction, and returns the key of the tail that has only its marker. */
async function commitInOwnTail(cluster: BackedUpCluster): Promise<string> {
  const log = must(cluster.node().broker?.broker.replicas.get('orders', 0)?.log);
  const producer = cluster.kafka.producer({ transactionalId: 'app' });
  const markerOffset = await producer.transaction(async (transaction) => {
    await transaction.send('orders', { value: 'undecided' });
    await cluster.backedUp();
    return log.logEndOffset;
  });
  await eventually(() => log.highWatermark).toBe(markerOffset + 1);
  await cluster.backedUp();
  const { partitions } = await readCheckpoint(cluster.bucket, must(cluster.keys('checkpoint').at(-1)));
  await producer.transaction((transaction) => transaction.send('orders', { value: 'later' }));
  return must(partitions.get(partitionId(log))?.runs.at(-1)).lastKey;
}

test('a restore logs the aborts of a transaction at a lost tail and of one at the end', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1 } });
  const lost = await commitInOwnTail(cluster);
  await new Promise((resolve, reject) => {
    const producer = cluster.kafka.producer({ transactionalId: 'open', transactionTimeoutMs: 900_000 });
    const stayOpen = () => new Promise(() => undefined);
    producer.transaction((open) => open.send('orders', { value: 'open' }).then(resolve).then(stayOpen)).catch(reject);
  });
  await cluster.backedUp();
  cluster.kill();
  cluster.bucket.objects.delete(lost);
  await using restored = await BackedUpCluster.restore(cluster.bucket, 1, { skipsCorrupt: true });
  expect(await restored.consume('orders')).toEqual(['later']);
  expect(restored.lines.map(({ message }) => message).filter((message) => message.startsWith('aborting'))).toEqual([
    expect.stringContaining('whose outcome no coordinator knows'),
    expect.stringContaining('that has not committed'),
  ]);
});

test('a partition stays offline if a lost tail has fewer offsets than open transactions', async () => {
  await using cluster = await BackedUpCluster.start(new MemoryBucket());
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1 } });
  const lost = await cluster.kafka.producer({ transactionalId: 'spanning' }).transaction(async (transaction) => {
    await transaction.send('orders', { value: 'spans' });
    return commitInOwnTail(cluster);
  });
  await cluster.backedUp();
  cluster.kill();
  cluster.bucket.objects.delete(lost);
  await using restored = await BackedUpCluster.restore(cluster.bucket, 1, { skipsCorrupt: true, promotes: false });
  await eventually(() => JSON.stringify(restored.lines)).toContain('or restore to an earlier time');
  expect(restored.node().broker?.broker.replicas.get('orders', 0)?.role).not.toBe('leader');
});
