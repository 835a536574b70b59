import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Kafka, logLevel } from '../index.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 1 })));
afterAll(async () => await servers[Symbol.asyncDispose]());

test('deleteTopicRecords deletes nothing if a partition is missing, and reports failed partitions', async () => {
  const kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const topic = 'deleted';
  await admin.createTopics({ topics: [{ topic, numPartitions: 2 }] });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [0, 0, 1].map((partition) => ({ partition, value: 'v' })) });
  await producer.disconnect();
  const remove = (...places: readonly [partition: number, offset: string][]): Promise<void> => {
    return admin.deleteTopicRecords({
      topic,
      partitions: places.map(([partition, offset]) => ({ partition, offset })),
    });
  };
  const lows = async (): Promise<string[]> => (await admin.fetchTopicOffsets(topic)).map(({ low }) => low);
  const missing = { partition: 2, offset: '1', error: { name: 'KafkaJSBrokerNotFound' } };
  await expect(remove([0, '1'], [2, '1'])).rejects.toMatchObject({
    name: 'KafkaJSDeleteTopicRecordsError',
    partitions: [missing],
  });
  expect(await lows()).toEqual(['0', '0']);
  await expect(remove([0, '1'], [1, '9'])).rejects.toMatchObject({
    name: 'KafkaJSNonRetriableError',
    cause: { name: 'KafkaJSDeleteTopicRecordsError', partitions: [{ partition: 1, offset: '9' }] },
  });
  expect(await lows()).toEqual(['1', '0']);
  await admin.disconnect();
});

test("deleteTopicRecords of a missing topic throws kafkajs's error classes", async () => {
  const retry = { retries: 1 };
  const admin = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING, retry }).admin();
  const request = { topic: 'missing', partitions: [{ partition: 0, offset: '1' }] };
  await admin.connect();
  await expect(admin.deleteTopicRecords(request)).rejects.toMatchObject({
    name: 'KafkaJSTopicMetadataNotLoaded',
    topic: 'missing',
  });
  await admin.listTopics();
  await expect(admin.deleteTopicRecords(request)).rejects.toMatchObject({ name: 'KafkaJSNumberOfRetriesExceeded' });
  await admin.disconnect();
});

test('fetchOffsets with resolveOffsets commits the end offset for a group without offsets', async () => {
  const kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const topic = 'resolved';
  const groupId = 'resolved';
  await admin.createTopics({ topics: [{ topic }] });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'v' }, { value: 'v' }] });
  await producer.disconnect();
  const offsets = async (resolveOffsets: boolean): Promise<unknown> => {
    const found = await admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets });
    return found.flatMap(({ partitions }) => partitions.map(({ offset }) => offset));
  };
  expect([await offsets(false), await offsets(true), await offsets(false)]).toEqual([['-1'], ['2'], ['2']]);
  await admin.disconnect();
});
