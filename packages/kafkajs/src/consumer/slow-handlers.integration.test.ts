/** Tests for handlers that compute, hang or outlive their group membership. */
import { Kafka as Client } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Kafka, logLevel, type Consumer, type ConsumerConfig } from '../index.ts';

let servers: TestCluster;
let client: Client;
let kafka: Kafka;
beforeAll(async () => {
  servers = await createCluster({ settings: { 'group.min.session.timeout.ms': 1 } });
  client = new Client(servers.bootstrap);
  kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING });
});
afterAll(async () => {
  await client.close();
  await servers[Symbol.asyncDispose]();
});

async function consumerOf(topic: string, count: number, config: Partial<ConsumerConfig> = {}): Promise<Consumer> {
  await client.producer().send(
    topic,
    Array.from({ length: count }, () => ({ value: 'x' })),
  );
  const consumer = kafka.consumer({ groupId: topic, ...config });
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  onTestFinished(() => consumer.disconnect());
  return consumer;
}

test('the consumer yields to the event loop between messages that only compute', async () => {
  const consumer = await consumerOf('busy', 20);
  const cell = new Int32Array(new SharedArrayBuffer(4));
  let handled = 0;
  let inThisIteration = 0;
  let most = 0;
  const eachMessage = (): Promise<void> => {
    Atomics.wait(cell, 0, 0, 5);
    if (inThisIteration++ === 0) setImmediate(() => (inThisIteration = 0));
    most = Math.max(most, inThisIteration);
    handled++;
    return Promise.resolve();
  };
  await consumer.run({ eachMessage });
  await expect.poll(() => handled).toBe(20);
  expect(most).toBeLessThanOrEqual(9);
});

test('a member leaves its group while its handler is stuck', async () => {
  const consumer = await consumerOf('stuck', 1, { sessionTimeout: 300, rebalanceTimeout: 300, heartbeatInterval: 50 });
  const started = Promise.withResolvers<void>();
  const released = Promise.withResolvers<void>();
  await consumer.run({ eachMessage: () => (started.resolve(), released.promise) });
  await started.promise;
  await expect.poll(async () => (await client.admin.describeGroup('stuck')).members).toEqual([]);
  released.resolve();
});

test('commitOffsetsIfNecessary does not commit unresolved messages', async () => {
  const consumer = await consumerOf('resolved', 3);
  const committed = Promise.withResolvers<unknown>();
  await consumer.run({
    autoCommit: false,
    autoCommitThreshold: 1,
    async eachBatch({ resolveOffset, commitOffsetsIfNecessary }) {
      resolveOffset('0');
      await commitOffsetsIfNecessary();
      committed.resolve(await client.admin.committedOffsets('resolved'));
    },
  });
  expect(await committed.promise).toEqual({ resolved: { 0: 1 } });
});

test('sendOffsets is rejected for a member that was removed from its group', async () => {
  const consumer = await consumerOf('zombie', 1, { sessionTimeout: 600_000, heartbeatInterval: 500_000 });
  const started = Promise.withResolvers<void>();
  await consumer.run({ autoCommit: false, eachMessage: () => Promise.resolve(started.resolve()) });
  await started.promise;
  await client.admin.removeMembersFromConsumerGroup('zombie');
  const producer = kafka.producer({ transactionalId: 'zombie', idempotent: true });
  await producer.connect();
  const transaction = await producer.transaction();
  const topics = [{ topic: 'zombie', partitions: [{ partition: 0, offset: '1' }] }];
  await expect(transaction.sendOffsets({ consumerGroupId: 'zombie', topics })).rejects.toThrow('UNKNOWN_MEMBER_ID');
  await transaction.abort();
  await producer.disconnect();
});

test('a handler that pauses before it throws uses up no retry, and gets its message again', async () => {
  const consumer = await consumerOf('backpressure', 1, { retry: { retries: 0, initialRetryTime: 1 } });
  const events: string[] = [];
  consumer.on(consumer.events.CRASH, () => events.push('crash'));
  await consumer.run({
    eachMessage: ({ message, pause }) => {
      events.push(message.offset);
      if (events.length > 1) return Promise.resolve();
      setImmediate(pause());
      return Promise.reject(new Error('the database is busy'));
    },
  });
  await expect.poll(() => events.length).toBeGreaterThan(1);
  expect(events).toEqual(['0', '0']);
});

test.each(['classic', 'consumer'] as const)(
  'sendOffsets is rejected in a handler whose partition another member of this process has taken over (%s)',
  async (groupProtocol) => {
    const topic = `replaced-${groupProtocol}`;
    const timeouts = { sessionTimeout: 300, rebalanceTimeout: 300, heartbeatInterval: 50 };
    const stuck = await consumerOf(topic, 1, { groupProtocol, ...timeouts });
    const producer = kafka.producer({ transactionalId: topic, idempotent: true });
    await producer.connect();
    onTestFinished(() => producer.disconnect());
    const started = Promise.withResolvers<void>();
    const takenOver = Promise.withResolvers<void>();
    const outcome = Promise.withResolvers<unknown>();
    const eachMessage = async (): Promise<void> => {
      started.resolve();
      await takenOver.promise;
      const transaction = await producer.transaction();
      const topics = [{ topic, partitions: [{ partition: 0, offset: '1' }] }];
      const error = await transaction
        .sendOffsets({ consumerGroupId: topic, topics })
        .catch((thrown: unknown) => thrown);
      await transaction.abort();
      outcome.resolve(error);
    };
    await stuck.run({ autoCommit: false, eachMessage });
    await started.promise;
    await expect.poll(async () => (await client.admin.describeGroup(topic)).members).toEqual([]);
    const successor = await consumerOf(topic, 1, { groupProtocol });
    await successor.run({ autoCommit: false, eachMessage: () => Promise.resolve(takenOver.resolve()) });
    expect(String(await outcome.promise)).toContain('UNKNOWN_MEMBER_ID');
  },
);

test.each([
  ['classic', { api: 'Heartbeat', error: 'ILLEGAL_GENERATION' }],
  ['consumer', { api: 'ConsumerGroupHeartbeat', error: 'FENCED_MEMBER_EPOCH' }],
] as const)(
  'a transaction aborts if its handler has lost the partition and regained it (%s)',
  async (groupProtocol, fencing) => {
    const topic = `regained-${groupProtocol}`;
    const consumer = await consumerOf(topic, 1, { groupProtocol, heartbeatInterval: 50 });
    const producer = kafka.producer({ transactionalId: topic, idempotent: true });
    await producer.connect();
    onTestFinished(() => producer.disconnect());
    const outcomes: string[] = [];
    const loseAndRegain = async (): Promise<void> => {
      using lookups = servers.intercept({ api: 'OffsetFetch', group: topic, delayMs: 0 });
      servers.intercept({ ...fencing, group: topic, times: 1 });
      await expect.poll(() => lookups.requests).not.toEqual([]);
    };
    const eachMessage = async (): Promise<void> => {
      if (outcomes.length === 0) await loseAndRegain();
      const transaction = await producer.transaction();
      const topics = [{ topic, partitions: [{ partition: 0, offset: '1' }] }];
      // The transaction must abort even if the application ignores this error.
      await transaction.sendOffsets({ consumerGroupId: topic, topics }).catch(() => undefined);
      outcomes.push(await transaction.commit().then(() => 'committed', String));
    };
    await consumer.run({ autoCommit: false, eachMessage });
    await expect.poll(() => outcomes).toEqual([expect.stringContaining(`lost ${topic}-0`), 'committed']);
  },
);

test('a transaction commits if the generation changes while its member keeps the partition', async () => {
  const topic = 'retained';
  const consumer = await consumerOf(topic, 1, { groupProtocol: 'cooperative' });
  const producer = kafka.producer({ transactionalId: topic, idempotent: true });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  using rejected = servers.intercept({ api: 'TxnOffsetCommit', group: topic, error: 'ILLEGAL_GENERATION', times: 2 });
  const outcome = Promise.withResolvers<void>();
  const commit = async (): Promise<void> => {
    const transaction = await producer.transaction();
    const topics = [{ topic, partitions: [{ partition: 0, offset: '1' }] }];
    await transaction.sendOffsets({ consumerGroupId: topic, topics }).catch(() => undefined);
    await transaction.commit();
  };
  await consumer.run({ autoCommit: false, eachMessage: () => commit().then(outcome.resolve, outcome.reject) });
  await outcome.promise;
  expect(rejected.requests).toHaveLength(2);
});
