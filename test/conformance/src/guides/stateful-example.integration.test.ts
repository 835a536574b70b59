import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { countSales, orders, prices } from '../../../../examples/stateful-processing/sales.ts';

test('the stateful example waits for a lagging table, and sets aside an order without a price', async () => {
  await using cluster = await createCluster({ topics: { [orders.name]: { partitions: 1 } } });
  await using kafka = new Kafka(cluster.bootstrap);
  const table = await kafka.table(prices, { create: true });
  cluster.intercept({ api: 'Fetch', topic: prices.name, delayMs: 1000 });
  // This write completes the fetch that is already waiting, so that the next one is delayed.
  await table.set('pizza', 900);
  const shop = kafka.producer();
  await shop.send(prices, { key: 'soup', value: 500 });
  for (const key of ['soup', 'cake']) await shop.send(orders, { key, value: { quantity: 1 } });
  const consumer = kafka.consumer({ group: 'sales', topics: [orders], stopAtEnd: true });
  await countSales(consumer, kafka.producer({ transactionalId: 'sales' }), table);
  expect(await cluster.waitForRecords('priced-orders', { timeoutMs: 30_000 })).toMatchObject([{ key: 'soup' }]);
  expect(await cluster.waitForRecords('unpriced-orders', { timeoutMs: 30_000 })).toMatchObject([{ key: 'cake' }]);
});
