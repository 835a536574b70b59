import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test("a consumer that has closed during an outage does not overwrite its successor's offset", async () => {
  const cluster = new LinkedCluster(1);
  const { network } = cluster.sim;
  const [isolated, connected] = [cluster.client('isolated'), cluster.client('connected')];
  const links = [network.link('isolated', 'n1'), network.link('n1', 'isolated')];
  // With manual assignment, the coordinator cannot fence the consumer.
  const options = { group: 'billing', topics: ['orders'], partitions: [0], commitIntervalMs: 600_000, stopAtEnd: true };
  await cluster.run(async () => {
    await connected.admin.createTopics({ orders: { partitions: 1 } });
    const producer = connected.producer();
    await producer.send('orders', { value: 'first' });
    const consumer = isolated.consumer(options);
    await consumer.run(() => undefined);
    for (const link of links) link.cut();
    // The fetch times out meanwhile, so the final commit starts with a metadata refresh.
    await cluster.sleep(35_000);
    await consumer.close();

    await producer.send('orders', { value: 'second' });
    const successor = connected.consumer(options);
    await successor.run(() => undefined);
    await successor.close();
    for (const link of links) link.heal();
    await cluster.sleep(30_000);
    expect(await connected.admin.committedOffsets('billing')).toEqual({ orders: { 0: 2 } });
  });
});
