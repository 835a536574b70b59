import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { CompressionTypes, Kafka, logLevel } from './index.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 1 })));
afterAll(async () => await servers[Symbol.asyncDispose]());

const client = (): Kafka => new Kafka({ clientId: 'test', brokers: servers.bootstrapBrokers, logLevel: logLevel.WARN });

test('a produced message reaches eachMessage in the kafkajs format', async () => {
  const kafka = client();
  const producer = kafka.producer();
  await producer.connect();
  const headers = { one: 'a', many: ['b', 'c'] };
  const sent = await producer.send({
    topic: 'plain',
    compression: CompressionTypes.GZIP,
    messages: [{ key: 'k', value: 'v', headers, timestamp: '1234567890123' }, { value: null }],
  });
  const offsets = { baseOffset: '0', logStartOffset: '0' };
  expect(sent).toEqual([{ topicName: 'plain', partition: 0, errorCode: 0, logAppendTime: '-1', ...offsets }]);
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: 'plain' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['plain'], fromBeginning: true });
  const seen: unknown[] = [];
  await new Promise<void>((done) => {
    void consumer.run({
      eachMessage: ({ message }) => {
        seen.push(message);
        if (seen.length === 2) done();
        return Promise.resolve();
      },
    });
  });
  await consumer.disconnect();
  const bytes = (text: string): Buffer => Buffer.from(text);
  expect(seen).toEqual([
    {
      magicByte: 2,
      isControlRecord: false,
      key: bytes('k'),
      value: bytes('v'),
      timestamp: '1234567890123',
      attributes: 0,
      offset: '0',
      headers: { one: bytes('a'), many: [bytes('b'), bytes('c')] },
    },
    {
      magicByte: 2,
      isControlRecord: false,
      key: null,
      value: null,
      timestamp: expect.any(String),
      attributes: 0,
      offset: '1',
      headers: {},
    },
  ]);
});
