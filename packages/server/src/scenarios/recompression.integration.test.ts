import { Chunks } from '@tidelog/base';
import { Kafka, routeTo } from '@tidelog/client';
import { buildBatch, ErrorCode, Produce } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('a peak of producers to a recompressing topic is slowed down, and none is disconnected or rejected', async () => {
  // The batches together exceed the memory that the broker grants its connections.
  const producers = 200;
  await using cluster = await createCluster({ brokers: 1, settings: { 'memory.limit.bytes': 512 * 2 ** 20 } });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ events: { partitions: 1, config: { 'compression.type': 'gzip' } } });
  await kafka.producer().send('events', { value: 'first' });
  const value = Buffer.alloc(900_000, 'a typical record, ');
  const records = Chunks.of(buildBatch({ records: [{ key: null, value, timestamp: Date.now() }] }));
  const request = {
    acks: 1,
    timeoutMs: 60_000,
    topicData: [{ name: 'events', partitionData: [{ index: 0, records }] }],
  };
  const produce = async (producer: number): Promise<number | undefined> => {
    const options = { purpose: `producer ${producer}`, maxVersion: 12, requestTimeoutMs: 120_000 };
    const { responses } = await kafka.cluster.requestOnce(routeTo.leader('events', 0), Produce, request, options);
    return responses[0]?.partitionResponses[0]?.errorCode;
  };
  const errorCodes = await Promise.all(Array.from({ length: producers }, (_, producer) => produce(producer)));
  expect(errorCodes).toEqual(Array.from({ length: producers }, () => ErrorCode.NONE));
});
