import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  CompressionTypes,
  Kafka,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  logLevel,
} from '../index.ts';

let servers: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  servers = await createCluster({ storage: 'disk' });
  kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING });
});
afterAll(async () => await servers[Symbol.asyncDispose]());

test('a committed transaction exposes its records and offsets, and an aborted one does not', async () => {
  const producer = kafka.producer({ transactionalId: 'shop', idempotent: true });
  await producer.connect();
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic: 'stock' }, { topic: 'orders' }] });
  const lost = await producer.transaction();
  await lost.send({ topic: 'stock', messages: [{ value: 'lost' }] });
  await lost.abort();
  const kept = await producer.transaction();
  await expect(producer.transaction()).rejects.toThrow('already has an open transaction');
  await kept.send({ topic: 'stock', messages: [{ value: 'kept' }] });
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, offset: '7', metadata: 'a note' }] }];
  await kept.sendOffsets({ consumerGroupId: 'readers', topics });
  expect(kept.isActive()).toBe(true);
  await kept.commit();
  expect(kept.isActive()).toBe(false);
  await expect(kept.send({ topic: 'stock', messages: [{ value: 'late' }] })).rejects.toThrow(
    'already committed or aborted',
  );
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: 'stock' });
  await consumer.subscribe({ topic: 'stock', fromBeginning: true });
  const seen: string[] = [];
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void seen.push(String(message.value))) });
  await expect.poll(() => seen, { timeout: 30_000 }).toEqual(['kept']);
  await consumer.disconnect();
  expect(await admin.fetchOffsets({ groupId: 'readers', topics: ['orders'] })).toEqual([
    { topic: 'orders', partitions: [{ partition: 0, offset: '7', metadata: 'a note' }] },
  ]);
  await admin.disconnect();
});

test('uses a custom socketFactory and compresses transactional sends', async () => {
  const sockets: Socket[] = [];
  const written = (): number => sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0);
  const proxied = new Kafka({
    brokers: servers.bootstrapBrokers,
    logLevel: logLevel.NOTHING,
    socketFactory: ({ host, port, onConnect }) => {
      const socket = connect({ host, port }, onConnect);
      sockets.push(socket);
      return socket;
    },
  });
  const producer = proxied.producer({ transactionalId: 'packed' });
  await producer.connect();
  const bytesWith = async (compression: CompressionTypes): Promise<number> => {
    const transaction = await producer.transaction();
    const before = written();
    await transaction.send({ topic: 'packed', compression, messages: [{ value: 'x'.repeat(100_000) }] });
    await transaction.commit();
    return written() - before;
  };
  expect(await bytesWith(CompressionTypes.None)).toBeGreaterThan(100_000);
  expect(await bytesWith(CompressionTypes.GZIP)).toBeLessThan(10_000);
  await producer.disconnect();
});

test('half of an emoji is replaced, as in kafkajs', async () => {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'emoji', messages: [{ value: 'a🍕'.slice(0, 2) }] });
  await producer.disconnect();
  expect(await servers.records('emoji')).toMatchObject([{ value: 'a\ufffd' }]);
});

test('errors have the same classes and properties as in kafkajs', async () => {
  const producer = kafka.producer({ retry: { retries: 0 }, allowAutoTopicCreation: false });
  await expect(producer.send({ topic: 'none', messages: [] })).rejects.toThrow('The producer is disconnected');
  await producer.connect();
  const error: unknown = await producer.send({ topic: 'none', messages: [{ value: '' }] }).catch((one: unknown) => one);
  expect(error).toBeInstanceOf(KafkaJSNumberOfRetriesExceeded);
  expect(error).toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION', cause: { name: 'KafkaJSProtocolError', code: 3 } });
  const noValue = { topic: 'none', messages: [{} as { value: string }] };
  await expect(producer.send(noValue)).rejects.toBeInstanceOf(KafkaJSNonRetriableError);
  await producer.disconnect();
  const nowhere = new Kafka({ brokers: ['127.0.0.1:1'], logLevel: logLevel.NOTHING, retry: { retries: 0 } }).producer();
  await expect(nowhere.connect()).rejects.toMatchObject({
    name: 'KafkaJSNumberOfRetriesExceeded',
    cause: { name: 'KafkaJSConnectionError', code: 'ECONNREFUSED', broker: '127.0.0.1:1' },
  });
});

test('emits a REQUEST event for each request until the listener is removed', async () => {
  const producer = kafka.producer();
  const requests: unknown[] = [];
  expect(() => producer.on('CONNECT' as 'producer.connect', () => undefined)).toThrow('producer.events.CONNECT');
  const stop = producer.on(producer.events.REQUEST, ({ type, payload }) => {
    if (payload.apiName === 'Produce') requests.push([type, payload.broker, payload.clientId]);
  });
  await producer.connect();
  await producer.send({ topic: 'listened', messages: [{ value: 'a' }] });
  stop();
  await producer.send({ topic: 'listened', messages: [{ value: 'b' }] });
  expect(requests).toEqual([['producer.network.request', servers.bootstrapBrokers[0], 'kafkajs']]);
  await producer.disconnect();
});

test('send does not call sendBatch, so instrumentation of both sees each message once', async () => {
  const producer = kafka.producer();
  await producer.connect();
  const calls: string[] = [];
  // oxlint-disable-next-line typescript/unbound-method
  const { send, sendBatch } = producer;
  Object.assign(producer, {
    send: (...args: Parameters<typeof send>) => (calls.push('send'), send(...args)),
    sendBatch: (...args: Parameters<typeof sendBatch>) => (calls.push('sendBatch'), sendBatch(...args)),
  });
  await producer.send({ topic: 'wrapped', messages: [{ value: 'a' }] });
  await producer.sendBatch({ topicMessages: [{ topic: 'wrapped', messages: [{ value: 'b' }] }] });
  expect(calls).toEqual(['send', 'sendBatch']);
  await producer.disconnect();
});

test('sends stay in order while the topic metadata is being fetched', async () => {
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic: 'ordered', numPartitions: 1 }] });
  await admin.disconnect();
  const sent: Promise<string | undefined>[] = [];
  const send = (value: string): void => {
    sent.push(producer.send({ topic: 'ordered', messages: [{ value }] }).then(([one]) => one?.baseOffset));
  };
  const producer = kafka.producer({
    createPartitioner: () => (args) => {
      // The partitioner runs right after the Metadata response arrives.
      if (args.message.value === 'first') send('third');
      return 0;
    },
  });
  await producer.connect();
  send('first');
  // Wait until the Metadata request is in flight.
  await new Promise((resolve) => process.nextTick(resolve));
  send('second');
  await sent[0];
  expect(await Promise.all(sent)).toEqual(['0', '1', '2']);
  await producer.disconnect();
});

test('disconnect waits for a first send that is still fetching topic metadata', async () => {
  const producer = kafka.producer();
  await producer.connect();
  const [sent] = await Promise.all([
    producer.send({ topic: 'last', messages: [{ value: 'a' }] }),
    producer.disconnect(),
  ]);
  expect(sent).toMatchObject([{ baseOffset: '0' }]);
});

test('sends with different codecs stay in order and each uses its own codec', async () => {
  const producer = kafka.producer({ idempotent: true, transactionalId: 'mixed' });
  await producer.connect();
  const { None, GZIP } = CompressionTypes;
  const sendAll = async (sender: Pick<typeof producer, 'send'>, topic: string): Promise<void> => {
    const sent = [GZIP, None, GZIP, None].map((compression, i) => {
      return sender.send({ topic, compression, messages: [{ value: `${i}`.repeat(20_000) }] });
    });
    expect.soft((await Promise.all(sent)).map(([one]) => one?.baseOffset)).toEqual(['0', '1', '2', '3']);
    const log = readFileSync(`${servers.directory}/node-1/${topic}-0/${'0'.repeat(20)}.log`);
    expect.soft(['0', '1', '2', '3'].filter((digit) => log.includes(digit.repeat(20_000)))).toEqual(['1', '3']);
  };
  await sendAll(producer, 'mixed');
  const transaction = await producer.transaction();
  await sendAll(transaction, 'mixed-in-transaction');
  await transaction.commit();
  await producer.disconnect();
});

test.each([false, undefined])(
  'a producer requests a producer ID unless idempotent is false: %s',
  async (idempotent) => {
    const producer = kafka.producer(idempotent === undefined ? {} : { idempotent });
    const requests: string[] = [];
    producer.on(producer.events.REQUEST, ({ payload }) => void requests.push(payload.apiName));
    await producer.connect();
    await producer.send({ topic: 'plain', messages: [{ value: 'x' }] });
    await producer.disconnect();
    expect(requests.includes('InitProducerId')).toBe(idempotent !== false);
  },
);

test('only a producer with idempotent: true needs permission to obtain a producer ID', async () => {
  const denial = servers.intercept({ api: 'InitProducerId', error: 'CLUSTER_AUTHORIZATION_FAILED' });
  const plain = kafka.producer();
  const idempotent = kafka.producer({ idempotent: true });
  await Promise.all([plain.connect(), idempotent.connect()]);
  const record = { topic: 'denied', messages: [{ value: 'x' }] };
  const sent = await Promise.all([plain.send(record), plain.send(record)]);
  // The request is repeated once if it was denied before the topic was found.
  const denials = denial.requests.length;
  expect([1, 2]).toContain(denials);
  sent.push(await plain.send(record));
  expect(sent.flat().map(({ baseOffset }) => baseOffset)).toEqual(['0', '1', '2']);
  expect(denial.requests).toHaveLength(denials);
  await expect(idempotent.send(record)).rejects.toMatchObject({ type: 'CLUSTER_AUTHORIZATION_FAILED' });
  denial.remove();
  await Promise.all([plain.disconnect(), idempotent.disconnect()]);
});

test('disconnect aborts an active transaction, and awaits a commit that waits for its sends', async () => {
  const producer = kafka.producer({ transactionalId: 'deployed' });
  const record = (value: string) => ({ topic: 'deploys', messages: [{ value, partition: 0 }] });
  await producer.connect();
  const active = await producer.transaction();
  await active.send(record('aborted'));
  await producer.disconnect();
  expect(active.isActive()).toBe(false);
  await expect(active.send(record('late'))).rejects.toMatchObject({ cause: { code: 'CLOSED' } });
  await expect(active.commit()).rejects.toMatchObject({ cause: { code: 'CLOSED' } });
  await active.abort();

  // Another ID does not fence the first transaction, which would hide these records if it were still open.
  const successor = kafka.producer({ transactionalId: 'successor' });
  await successor.connect();
  const committed = await successor.transaction();
  await Promise.all([committed.send(record('committed')), committed.commit(), successor.disconnect()]);
  expect(await servers.waitForRecords('deploys', { count: 1 })).toMatchObject([{ value: 'committed' }]);
});
