/** Tests a group that moves from a consumer that orders by key to kafkajs, which ignores finished ranges, and back. */
import { Kafka, type Message } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';

const patiently = { timeout: 60_000 };
const records = [
  { key: 'stuck', value: 'first' },
  { key: 'alice', value: 'old' },
  { key: 'alice', value: 'new' },
];

test.each(['consumer', 'classic'] as const)(
  'with the %s protocol, a key ends at its newest value although kafkajs has repeated only an older one',
  async (protocol) => {
    await using cluster = await createCluster({ topics: { orders: { partitions: 1, records } } });
    await using kafka = new Kafka(cluster.bootstrap);
    const options = { group: 'billing', topics: ['orders'], protocol };
    const values = new Map<string, string>();
    const apply = ({ key, value }: Pick<Message, 'key' | 'value'>): void => void values.set(String(key), String(value));

    const first = kafka.consumer(options);
    const running = first.run(
      (message) => (String(message.key) === 'stuck' ? Promise.reject(new Error('no price')) : apply(message)),
      { orderBy: 'key', attempts: Infinity },
    );
    await expect.poll(() => values.get('alice'), patiently).toBe('new');
    await Promise.all([first.close(), running]);

    const client = new kafkajs.Kafka({ brokers: cluster.bootstrapBrokers, logLevel: kafkajs.logLevel.NOTHING });
    const other = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await other.subscribe({ topic: 'orders' });
    await other.run({
      autoCommit: false,
      eachMessage: ({ message }) => Promise.resolve(message.offset === '1' ? apply(message) : undefined),
    });
    await expect.poll(() => values.get('alice'), patiently).toBe('old');
    await other.disconnect();

    await using last = kafka.consumer({ ...options, stopAtEnd: true });
    await last.run(apply, { orderBy: 'key' });
    expect(Object.fromEntries(values)).toEqual({ stuck: 'first', alice: 'new' });
  },
);
