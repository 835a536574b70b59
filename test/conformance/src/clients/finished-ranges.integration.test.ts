/** Tests a group that moves from a consumer that orders by key to a reader that ignores finished ranges. */
import { Kafka, type Message } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';

const patiently = { timeout: 60_000 };
const billing = { group: 'billing', topics: ['orders'] };
const records = [
  { key: 'stuck', value: 'first' },
  { key: 'alice', value: 'old' },
  { key: 'alice', value: 'new' },
];

const kafkajsOf = (cluster: TestCluster) =>
  new kafkajs.Kafka({ brokers: cluster.bootstrapBrokers, logLevel: kafkajs.logLevel.NOTHING });

/** Finishes every record but the first, and closes the consumer. */
async function leaveRanges(kafka: Kafka, protocol?: 'consumer' | 'classic'): Promise<void> {
  const consumer = kafka.consumer({ ...billing, protocol });
  const finished: number[] = [];
  const running = consumer.run(
    ({ offset }) => (offset === 0 ? Promise.reject(new Error('no price')) : finished.push(offset)),
    { orderBy: 'key', attempts: Infinity },
  );
  await expect.poll(() => finished, patiently).toEqual([1, 2]);
  await Promise.all([consumer.close(), running]);
  const { billing: stored } = await kafka.admin.listConsumerGroupOffsets(['billing']);
  expect(stored?.['orders']?.[0]?.metadata).toMatch(/^finished:/);
}

test.each(['consumer', 'classic'] as const)(
  'with the %s protocol, a key ends at its newest value although kafkajs has repeated only an older one',
  async (protocol) => {
    await using cluster = await createCluster({ topics: { orders: { partitions: 1, records } } });
    await using kafka = new Kafka(cluster.bootstrap);
    await leaveRanges(kafka, protocol);
    const values = new Map([['alice', 'new']]);
    const apply = ({ key, value }: Pick<Message, 'key' | 'value'>): void => void values.set(String(key), String(value));

    const other = kafkajsOf(cluster).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await other.subscribe({ topic: 'orders' });
    await other.run({
      autoCommit: false,
      eachMessage: ({ message }) => Promise.resolve(message.offset === '1' ? apply(message) : undefined),
    });
    await expect.poll(() => values.get('alice'), patiently).toBe('old');
    await other.disconnect();

    await using last = kafka.consumer({ ...billing, protocol, stopAtEnd: true });
    await last.run(apply, { orderBy: 'key' });
    expect(Object.fromEntries(values)).toEqual({ stuck: 'first', alice: 'new' });
  },
);

test.each(['transform', 'kafkajs'])('a transaction of %s commits an offset over finished ranges', async (client) => {
  await using cluster = await createCluster({ topics: { orders: { partitions: 1, records } } });
  await using kafka = new Kafka(cluster.bootstrap);
  await leaveRanges(kafka);
  if (client === 'transform') {
    await using consumer = kafka.consumer({ ...billing, stopAtEnd: true });
    await consumer.transform(kafka.producer({ transactionalId: 'billing' }), () => undefined);
  } else {
    const producer = kafkajsOf(cluster).producer({ transactionalId: 'billing', idempotent: true });
    await producer.connect();
    const transaction = await producer.transaction();
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, offset: '3' }] }];
    await transaction.sendOffsets({ consumerGroupId: 'billing', topics });
    await transaction.commit();
    await producer.disconnect();
  }
  await expect.poll(() => kafka.admin.committedOffsets('billing'), patiently).toEqual({ orders: { 0: 3 } });
});
