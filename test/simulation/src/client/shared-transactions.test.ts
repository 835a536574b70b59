import type { Transaction } from '@tidelog/client';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test.each([
  { name: 'a ready batch joins the open transaction', seeks: false, expected: 1 },
  { name: 'a batch after a seek waits until its position is committed', seeks: true, expected: 2 },
])('$name', async ({ seeks, expected }) => {
  const cluster = new LinkedCluster(3);
  const kafka = cluster.client('worker');
  const transactions = new Set<Transaction>();
  await cluster.run(async () => {
    await cluster.sleep(5000);
    await kafka.admin.createTopics({ orders: { partitions: 2 } });
    await kafka.producer().send(
      'orders',
      [0, 0, 1, 1].map((partition) => ({ partition, value: '' })),
    );
    await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1, 1: 1 } });
    const consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true, maxFetchWaitMs: 10 });
    await consumer.transform(kafka.producer({ transactionalId: 'billing' }), async ({ partition }, transaction) => {
      if (seeks && transactions.size === 0) consumer.seek('orders', 1 - partition, 0);
      transactions.add(transaction);
      // The other partition is fetched meanwhile.
      await cluster.sleep(50);
    });
  });
  expect(transactions.size).toBe(expected);
});
