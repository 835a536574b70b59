import { connect } from 'node:net';
import { silentLogger, type OpenStream } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, RetryLater, type KafkaOptions } from './index.ts';

const brokers = 'localhost:1';

test('an unknown option is rejected with a suggestion', async () => {
  await using kafka = new Kafka(brokers);
  const consumerWith = (more: object) => () => kafka.consumer({ topics: ['orders'], ...more });
  expect(() => new Kafka({ brokers, ssl: true } as KafkaOptions)).toThrow(
    'Unknown client option "ssl". Did you mean "tls"?',
  );
  expect(consumerWith({ groupId: 'billing' })).toThrow('Did you mean "group"?');
  expect(consumerWith({ sessionTimeout: 1 })).toThrow('Did you mean "sessionTimeoutMs"?');
  expect(consumerWith({ 'auto.offset.reset': 'latest' })).toThrow('Did you mean "from"?');
  expect(consumerWith({ commit: false })).toThrow('Invalid commit false: expected one of processed, manual');
  expect(consumerWith({ groupId: undefined })).not.toThrow();
  expect(() => kafka.producer({ compresion: 'gzip' } as object)).toThrow('Did you mean "compression"?');
  await expect(consumerWith({})().run(() => undefined, { retries: 1 } as object)).rejects.toThrow('mean "attempts"?');
  await expect(kafka.admin.createTopics({ orders: { numPartitions: 3 } as object })).rejects.toThrow('"partitions"?');
});

test.for([
  { type: 'number', value: 100 },
  { type: 'boolean', value: true },
  { type: 'date', value: new Date(0) },
  { type: 'array', value: [] },
  { type: 'null', value: null },
])('options of type $type are rejected', async ({ type, value }) => {
  await using kafka = new Kafka(brokers);
  const queue = kafka.queue('emails');
  const text = `options of type ${type}: expected an object`;
  expect(() => new RetryLater(value as never)).toThrow(`${text} with any of delayMs, at`);
  await expect(queue.setRetention('completed', value as never)).rejects.toThrow(text);
  await expect(queue.reschedule('reminder', value as never)).rejects.toThrow(text);
  await expect(queue.redrive(value as never)).rejects.toThrow(text);
});

test.each([{ retryBackoffMs: -1 }, { retryBackoffMaxMs: NaN }, { requestTimeoutMs: '100' }])(
  'the client rejects the duration %o',
  (option) => {
    expect(() => new Kafka({ brokers: 'localhost:9092', ...option } as KafkaOptions)).toThrow('expected a number');
  },
);

test("a producer's close() fails after closeTimeoutMs", async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const producer = kafka.producer({ closeTimeoutMs: 1, deliveryTimeoutMs: Infinity });
  await producer.send('orders', { value: 'delivered' });
  cluster.kill(1);
  const sent = producer.send('orders', { value: 'lost' }).catch((error: unknown) => error);
  await expect(producer.close()).rejects.toMatchObject({ code: 'TIMED_OUT' });
  expect(await sent).toMatchObject({ code: 'CLOSED' });
});

test('a connection is closed after idleTimeoutMs', async () => {
  await using cluster = await createCluster();
  let isClosed = false;
  const openStream: OpenStream = ({ host, port }, onOpen) =>
    connect({ host, port }, onOpen).once('close', () => (isClosed = true));
  await using kafka = new Kafka({
    brokers: cluster.bootstrap,
    idleTimeoutMs: 20,
    world: createLoopWorld({ openStream }),
  });
  await kafka.admin.listTopics();
  await expect.poll(() => isClosed).toBe(true);
});
