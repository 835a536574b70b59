import { expect, test } from 'vitest';
import { Kafka } from './kafka.ts';
import { shareCluster } from './testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1 });

test.each(['run', 'transform'] as const)(
  'closing the client lets a running %s handler finish producing',
  async (way) => {
    const { kafka, servers } = shared;
    const [orders, invoices] = [`orders-${way}`, `invoices-${way}`];
    await kafka.admin.createTopics({ [orders]: {}, [invoices]: {} });
    await kafka.producer().send(orders, { value: 'pizza' });
    const shop = new Kafka(servers.bootstrap);
    const consumer = shop.consumer({ group: way, topics: [orders] });
    const producer = shop.producer(way === 'transform' ? { transactionalId: way } : {});
    const begun = Promise.withResolvers<void>();
    const closing = Promise.withResolvers<void>();
    const handle = async (send: () => Promise<unknown>): Promise<void> => {
      begun.resolve();
      await closing.promise;
      await send();
    };
    const invoice = { value: 'one pizza' };
    const work =
      way === 'run'
        ? consumer.run(() => handle(() => producer.send(invoices, invoice)))
        : consumer.transform(producer, (_, transaction) => handle(() => transaction.send(invoices, invoice)));
    await begun.promise;
    const closed = shop.close();
    closing.resolve();
    await Promise.all([work, closed]);
    expect(await kafka.admin.committedOffsets(way)).toEqual({ [orders]: { 0: 1 } });
  },
);

test('the constructor accepts an array of bootstrap addresses', async () => {
  await using kafka = new Kafka(shared.servers.bootstrapBrokers);
  expect(await kafka.producer().send('from-array', { value: 'a' })).toMatchObject({ offset: 0 });
});

test.each([[[{ topic: 'orders' }]], [{ name: 'orders' }], ['orders', [0]], ['orders', '0'], ['orders', -1]])(
  'pause, resume and seek reject arguments that name no topic or partition: %j %j',
  async (...args) => {
    await using consumer = shared.kafka.consumer({ topics: ['orders'] });
    const [topic, partition] = args as unknown as [string, number];
    expect(() => consumer.pause(topic, partition)).toThrow('Invalid arguments for pause()');
    expect(() => consumer.resume(topic, partition)).toThrow('Invalid arguments for resume()');
    expect(() => consumer.seek(topic, partition, 0)).toThrow('Invalid arguments for seek()');
  },
);
