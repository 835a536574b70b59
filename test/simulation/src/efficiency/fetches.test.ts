/** Tests that paused and idle partitions neither delay a consumer nor add to its work. */
import { expect, test } from 'vitest';
import { LinkedCluster } from './linked-cluster.ts';

/** Starts a broker with the topic `orders`, and a reader that records when it sends its fetches. */
async function start(partitions: number) {
  const cluster = new LinkedCluster(1);
  const fetches: number[] = [];
  const reader = cluster.client('reader', {
    requestListener: { onSent: ({ api }) => void (api.name === 'Fetch' && fetches.push(cluster.now)) },
  });
  await cluster.run(() => reader.admin.createTopics({ orders: { partitions } }));
  return { cluster, reader, fetches, producer: cluster.client('writer').producer() };
}

test('a partition that pauses often does not wait for the long poll of an idle one', async () => {
  const { cluster, reader, producer } = await start(2);
  await cluster.run(async () => {
    const records = Array.from({ length: 1000 }, () => ({ partition: 0, value: Buffer.alloc(10_000) }));
    await producer.send('orders', records);
    const consumer = reader.consumer({ topics: ['orders'], maxFetchWaitMs: 5000, stopAtEnd: true });
    const startedAt = cluster.now;
    await consumer.run(({ offset }) => {
      if (offset % 10 !== 0) return;
      consumer.pause('orders', 0);
      void cluster.sleep(20).then(() => consumer.resume('orders', 0));
    });
    expect(cluster.now - startedAt).toBeLessThan(1.2 * 100 * 20);
  });
});

test.for([
  { paused: [], expected: 4 },
  { paused: [0], expected: 4 },
  { paused: [0, 1], expected: 0 },
])('an idle consumer sends only long polls after a long pause of $paused', async ({ paused, expected }) => {
  const { cluster, reader, fetches } = await start(2);
  await cluster.run(async () => {
    const consumer = reader.consumer({ topics: ['orders'], maxFetchWaitMs: 5000 });
    void consumer.run(() => undefined);
    for (const partition of paused) consumer.pause('orders', partition);
    await cluster.sleep(22_000);
    expect(fetches.splice(0).length).toBeLessThan(30);
    await cluster.sleep(20_000);
    expect(fetches).toHaveLength(expected);
  });
});
