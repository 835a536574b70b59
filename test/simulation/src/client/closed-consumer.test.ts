import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test("a consumer that has closed during an outage does not overwrite its successor's offset", async () => {
  const cluster = new LinkedCluster(1);
  const { network } = cluster.sim;
  const isolated = cluster.client('isolated');
  const connected = cluster.client('connected');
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

test('an idle transform resolves if its client closes during an outage', async () => {
  const cluster = new LinkedCluster(1, {
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
  });
  const kafka = cluster.client('application');
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: 1 } });
    await kafka.producer().send('orders', { value: 'first' });
    const consumer = kafka.consumer({ group: 'billing', topics: ['orders'] });
    const producer = kafka.producer({ transactionalId: 'billing' });
    const failure = consumer.transform(producer, () => undefined).catch((error: unknown) => error);
    // The consumer commits an idle partition again after ten minutes. That commit starts during the outage.
    await cluster.sleep(597_000);
    expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 1 } });
    cluster.sim.network.link('application', 'n1').cut();
    await cluster.sleep(6000);
    await kafka.close();
    expect(await failure).toBeUndefined();
  }, 900_000);
});
