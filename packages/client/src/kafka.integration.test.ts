import { silentLogger, sleep } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Kafka } from './kafka.ts';
import { isApacheKafka, quickShareGroups, sharedTopic, skippingClient } from './testing/share-groups.ts';
import { shareCluster } from './testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1, settings: quickShareGroups });

test.each(['run', 'transform'] as const)(
  'closing the client lets a running %s handler finish producing',
  async (way) => {
    const { kafka, servers } = shared;
    const orders = `orders-${way}`;
    const invoices = `invoices-${way}`;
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

const readers: Record<string, (kafka: Kafka, name: string, handle: () => Promise<void>) => Promise<void>> = {
  consumer: (kafka, name, handle) => kafka.consumer({ topics: [name] }).run(handle),
  shareConsumer: (kafka, name, handle) => kafka.shareConsumer({ group: name, topics: [name] }).run(handle),
  async worker(kafka, name, handle) {
    const queue = kafka.queue(`${name}-jobs`);
    await queue.add('job');
    await queue.work(handle).closed;
  },
};

test.for(Object.entries(readers))(
  'stop() in a slow handler of a %s logs no warning',
  async ([name, read], { skip }) => {
    skip(name === 'worker' && isApacheKafka(shared));
    await sharedTopic(shared.kafka, name, { count: 1 });
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (_: unknown, text: string) => void warnings.push(text) };
    await using kafka = skippingClient({ brokers: shared.servers.bootstrap, logger });
    await read(kafka, name, async () => {
      kafka.stop();
      const working = sleep(kafka.cluster.world, 2000);
      kafka.skip(2000);
      await working;
    });
    expect(warnings.filter((text) => text.includes('close()'))).toEqual([]);
  },
);

test('close() rejects if an earlier stop() could not deliver an enqueued record', async () => {
  await shared.kafka.admin.createTopics({ small: { config: { 'max.message.bytes': 100 } } });
  const logged = Promise.withResolvers<void>();
  const warn = (_: unknown, text: string): void =>
    text === 'closing the client failed' ? logged.resolve() : undefined;
  const kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: { ...silentLogger, warn } });
  kafka.producer().enqueue('small', { value: Buffer.alloc(1000) });
  kafka.stop();
  await logged.promise;
  await expect(kafka.close()).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' });
});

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
