import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test('transform skips the last marker of a partition that could not join a transaction', async () => {
  const cluster = new LinkedCluster(1, {
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
  });
  const kafka = cluster.client('worker');
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: 2 } });
    const producer = kafka.producer({ transactionalId: 'worker' });
    const records = [0, 0, 0, 0, 0, 1].map((partition) => ({ partition, value: '' }));
    await producer.transaction((transaction) => transaction.send('orders', records));
    await cluster.sleep(1000);

    const consumer = kafka.consumer({ group: 'workers', topics: ['orders'], stopAtEnd: true });
    let isExcluded = false;
    // Partition 1 cannot join a transaction while its committed offset is after its position.
    const excludeAtMarker = async (): Promise<void> => {
      if (isExcluded || consumer.lag()[1]?.processed !== 1) return;
      isExcluded = true;
      await consumer.commit([{ topic: 'orders', partition: 1, offset: 2 }]);
    };
    await consumer.transform(producer, excludeAtMarker, { maxMessages: 2 });
    expect(isExcluded).toBe(true);
    expect(consumer.lag()).toMatchObject([{ lag: 0 }, { lag: 0 }]);
  }, 30_000);
});
