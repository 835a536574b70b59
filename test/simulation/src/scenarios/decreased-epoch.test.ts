/** Tests a transactional ID whose latest transactions were lost in a power cut, so that its epoch has decreased. */
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test('a new producer commits after the old one has sent a batch with its lost epoch', async () => {
  const settings = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' };
  const cluster = new LinkedCluster(3, settings);
  const kafka = cluster.client('application');
  const { allNodes } = cluster.sim;
  const old = kafka.producer({ transactionalId: 'shop' });
  const commit = (producer = old): Promise<unknown> =>
    producer.transaction((transaction) => transaction.send('orders', { value: 'order' }));
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: 1, replicationFactor: 3 } });
    await commit();
    await cluster.sleep(1000);
    const restores = allNodes.flatMap(({ volumes }) => volumes.map((volume) => volume.snapshot()));
    for (let count = 0; count < 20; count++) await commit();
    for (const node of allNodes) node.losePower(0);
    for (const restore of restores) restore();
    for (const node of allNodes) node.start();
    await cluster.sleep(30_000);

    await expect(commit()).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
    await commit(kafka.producer({ transactionalId: 'shop' }));
  }, 900_000);
});
