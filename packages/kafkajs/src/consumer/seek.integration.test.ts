import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, logLevel } from '../index.ts';

test('seeks to the beginning of a partition while another partition has no leader', async () => {
  await using servers = await createCluster({ brokers: 3, settings: { 'group.initial.rebalance.delay.ms': '0' } });
  const retry = { retries: 2, initialRetryTime: 50, maxRetryTime: 100 };
  const kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING, retry });
  const admin = kafka.admin();
  const topic = 'orders';
  const replicaAssignment = [1, 3].map((broker, partition) => ({ partition, replicas: [broker] }));
  await admin.createTopics({ topics: [{ topic, replicaAssignment }] });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'pizza', partition: 0 }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const seen: string[] = [];
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void seen.push(String(message.value))) });
  await expect.poll(() => seen).toEqual(['pizza']);
  servers.kill(3);
  const leaderOfOther = async (): Promise<unknown> => {
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    return topics[0]?.partitions[1]?.leader;
  };
  await expect.poll(leaderOfOther).toBe(-1);
  consumer.seek({ topic, partition: 0, offset: '-2' });
  await expect.poll(() => seen).toEqual(['pizza', 'pizza']);
  await Promise.all([consumer.disconnect(), admin.disconnect()]);
});

test('a seek to the end stops at the last stable offset while a transaction is open', async () => {
  await using servers = await createCluster({ brokers: 1, settings: { 'group.initial.rebalance.delay.ms': '0' } });
  const kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING });
  const topic = 'orders';
  const producer = kafka.producer({ transactionalId: topic });
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'before', partition: 0 }] });
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ value: 'open', partition: 0 }] });
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const seen: string[] = [];
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void seen.push(String(message.value))) });
  await expect.poll(() => seen).toEqual(['before']);
  const listed = Promise.withResolvers<void>();
  consumer.on(consumer.events.REQUEST, ({ payload }) => {
    if (payload.apiName === 'ListOffsets') listed.resolve();
  });
  consumer.seek({ topic, partition: 0, offset: '-1' });
  await listed.promise;
  await transaction.commit();
  await producer.send({ topic, messages: [{ value: 'after', partition: 0 }] });
  await expect.poll(() => seen).toContain('after');
  await Promise.all([consumer.disconnect(), producer.disconnect()]);
  expect(seen).toEqual(['before', 'open', 'after']);
});
