import { double, json, string, topic } from '@tidelog/client';
import { expect, expectTypeOf, test } from 'vitest';
import { createCluster } from './index.ts';

const orders = topic('orders', { key: double, value: json<{ item: string }>() });

test("produce, records and waitForRecords use a typed topic's serdes", async () => {
  await using cluster = await createCluster({ topics: { orders: {} } });
  const waiting = cluster.waitForRecords(orders, { where: ({ value }) => value.item === 'salad' });
  await cluster.produce(orders, [
    { key: 1.5, value: { item: 'pizza' }, headers: { source: 'web' }, timestamp: 7 },
    { key: 2, value: { item: 'salad' } },
  ]);
  expect(await waiting).toMatchObject([{ offset: 1, key: 2 }]);
  const [first] = await cluster.records(orders);
  expectTypeOf(first?.key).toEqualTypeOf<number | undefined>();
  const headers = { source: 'web' };
  expect(first).toEqual({ partition: 0, offset: 0, timestamp: 7, key: 1.5, value: { item: 'pizza' }, headers });
  expect((await cluster.records('orders', { format: 'buffer' }))[0]?.key?.readDoubleBE()).toBe(1.5);
});

test('a record that a serde rejects fails the call at once', async () => {
  await using cluster = await createCluster({ topics: { orders: { records: [{ key: 'not a number', value: {} }] } } });
  const message = 'cannot deserialize the record at offset 0 of orders-0';
  await expect(cluster.records(orders)).rejects.toThrow(message);
  await expect(cluster.waitForRecords(orders)).rejects.toThrow(message);
  await expect(cluster.produce(topic('orders', { value: string }), [{ value: '\ud800' }])).rejects.toThrow('surrogate');
  // @ts-expect-error A typed topic has no format.
  await expect(cluster.waitForRecords(orders, { format: 'json' })).rejects.toThrow('remove the format option');
});
