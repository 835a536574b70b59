import { expect, test } from 'vitest';
import { brokerPort } from '../cluster/settings.ts';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test('a consumer returns to the leader when its read replica has left the ISR (KIP-392)', async () => {
  const cluster = new LinkedCluster(3, { 'replica.lag.time.max.ms': '2000' }, { racks: 3 });
  const fetchedFrom: (number | undefined)[] = [];
  const reader = cluster.client('reader', {
    metadataMaxAgeMs: 5000,
    requestListener: { onSent: ({ api, nodeId }) => void (api.name === 'Fetch' && fetchedFrom.push(nodeId)) },
  });
  const writer = cluster.client('writer');
  await cluster.run(async () => {
    await writer.admin.createTopics({ orders: { assignment: [[1, 2, 3]] } });
    const producer = writer.producer();
    await producer.send('orders', { value: 'before' });
    const messages = reader.consumer({ topics: ['orders'], rack: 'r2' })[Symbol.asyncIterator]();
    await messages.next();
    expect(fetchedFrom.at(-1)).toBe(2);

    cluster.sim.network.link('n1', 'n2').drop(({ port }) => port === brokerPort);
    await producer.send('orders', { value: 'after' });
    expect((await messages.next()).value).toMatchObject({ offset: 1 });
  }, 40_000);
});
