import { DeliveryState } from '@tidelog/coordinator';
import { SeededRandom } from '@tidelog/base';
import { newPartition } from '@tidelog/metadata';
import { DeleteRecords, Produce, type Record as LogRecord } from '@tidelog/protocol';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { ShareBroker, type TestQueue } from '../testing/share-broker.ts';
import { acknowledgement } from '../testing/share-member.ts';

let broker: ShareBroker;
beforeAll(async () => void (broker = await ShareBroker.start()));
afterEach(() => broker.disconnectAll());
afterAll(() => broker.stop());

const enabled = { 'errors.deadletterqueue.group.enable': true };
const topicKey = 'errors.deadletterqueue.topic.name';
const copyKey = 'errors.deadletterqueue.copy.record.enable';

/** Creates a queue that copies its dead letters to `dlq.<name>`, and that topic unless `configs` is undefined. */
async function queueWith(configs: Readonly<Record<string, number | boolean>> | undefined, group = {}) {
  const queue = await broker.createQueue();
  const topic = `dlq.${queue.name}`;
  broker.configure('GROUP', queue.name, { [topicKey]: topic, [copyKey]: true, ...group });
  if (configs !== undefined) await broker.createTopic(topic, { configs });
  return { queue, topic };
}

async function reject(queue: TestQueue, lastOffset: number): Promise<void> {
  const member = queue.member('a');
  await member.fetch({ maxRecords: lastOffset + 1 });
  expect(await member.acknowledge(acknowledgement('REJECT', 0, lastOffset))).toBe('NONE');
}

/** Lets retries happen until no record is archiving, and returns the dead letters. */
async function deadLetters(queue: TestQueue): Promise<LogRecord[]> {
  await broker.time.runUntil(
    until(() => queue.stats?.archiving === 0, 'the dead letters'),
    20,
  );
  return broker.records(`dlq.${queue.name}`);
}

function headersOf({ headers }: LogRecord): Record<string, string> {
  return Object.fromEntries(headers.map(({ key, value }) => [String(key).replace('__dlq.errors', ''), String(value)]));
}

function failure(queue: TestQueue, text: string): Promise<void> {
  return broker.time.runUntil(
    until(() => queue.stats?.deadLetterError?.includes(text) === true, text),
    20,
  );
}

test("a dead letter has the record's key, value and headers, and the headers of KIP-1191", async () => {
  const { queue } = await queueWith(enabled);
  const headers = [
    { key: 'trace', value: Buffer.from('t1') },
    { key: '__dlq.errors.offset', value: Buffer.from('from an earlier failure') },
  ];
  await queue.add([{ key: Buffer.from('k'), value: Buffer.from('v'), headers }, {}], { codec: 'lz4' });
  await reject(queue, 0);
  const letters = await deadLetters(queue);
  expect(letters.map((one) => [String(one.key), String(one.value), one.headers.length, headersOf(one)])).toEqual([
    [
      'k',
      'v',
      7,
      {
        trace: 't1',
        '.topic': queue.name,
        '.partition': '0',
        '.offset': '0',
        '.group': queue.name,
        '.delivery.count': '1',
        '.message': 'The record was rejected by a consumer.',
      },
    ],
  ]);
  expect(queue.stats?.startOffset).toBe(1);
});

test('a record that kills every worker becomes a dead letter, which need not have a copy', async () => {
  const { queue } = await queueWith(enabled, { [copyKey]: false, 'share.delivery.count.limit': 2 });
  await queue.add(1);
  for (const id of ['a', 'b']) {
    const worker = queue.member(id);
    await worker.fetch();
    worker.disconnect();
  }
  expect((await deadLetters(queue)).map((letter) => [letter.value, headersOf(letter)['.message']])).toEqual([
    [null, 'The record reached the delivery count limit of 2.'],
  ]);
});

/** Fails the delivery of the queue's first record this many times. */
async function fail(queue: TestQueue, deliveries: number): Promise<void> {
  const member = queue.member('a');
  for (let count = 1; count <= deliveries; count++) {
    expect(await member.fetch()).toMatch(new RegExp(`#${count}$`));
    expect(await member.acknowledge(acknowledgement('RELEASE', 0, 0))).toBe('NONE');
  }
}

test('with only a dead-letter topic, a failing record is finished once it has been copied there', async () => {
  const { queue } = await queueWith(enabled, { [copyKey]: null });
  await queue.add([{ value: Buffer.from('v') }]);
  await fail(queue, 5);
  expect((await deadLetters(queue)).map(({ value }) => String(value))).toEqual(['v']);
});

test.for([{ [topicKey]: null }, { [copyKey]: false }])(
  'with %o, no record reaches the default limit',
  async (group) => {
    const { queue } = await queueWith(enabled, group);
    await queue.add(1);
    await fail(queue, 12);
    expect(queue.stats).toMatchObject({ startOffset: 0, archiving: 0 });
  },
);

test('a failing record is delivered again if its dead-letter topic is removed before it was copied', async () => {
  const { queue } = await queueWith(undefined);
  await queue.add(1);
  await fail(queue, 5);
  await failure(queue, 'the topic does not exist');
  broker.configure('GROUP', queue.name, { [topicKey]: null });
  await broker.time.runUntil(
    until(() => queue.stats?.archiving === 0, 'the record to return'),
    100,
  );
  expect(await queue.member('b').fetch()).toMatch(/#6$/);
});

test('a failing record that cannot be copied is finished only by an explicit limit', async () => {
  const { queue } = await queueWith(enabled);
  await queue.add([{ headers: Array.from({ length: 10_001 }, () => ({ key: 'h', value: null })) }]);
  await fail(queue, 5);
  await failure(queue, 'offset 0 cannot be copied because it has more than 10000 headers');
  broker.configure('GROUP', queue.name, { 'share.delivery.count.limit': 5 });
  expect(await deadLetters(queue)).toHaveLength(1);
});

test('records stay archiving without a lock, also across a leader change, until the topic accepts them', async () => {
  const { queue, topic } = await queueWith(undefined, { 'share.partition.max.record.locks': 100 });
  await queue.add(200);
  await reject(queue, 99);
  await failure(queue, 'the topic does not exist');
  expect((await queue.persisted()).stateBatches).toMatchObject([
    { lastOffset: 99, deliveryState: DeliveryState.ARCHIVING },
  ]);
  await queue.elect();
  expect(await queue.member('b').fetch()).toBe('100-199#1');
  await broker.createTopic(topic);
  await failure(queue, 'needs errors.deadletterqueue.group.enable=true');
  broker.configure('TOPIC', topic, enabled);
  expect(await deadLetters(queue)).toHaveLength(100);
});

test('a topic without the required prefix is not written, and removing the setting archives the records', async () => {
  const { queue } = await queueWith(undefined, { [topicKey]: 'payments' });
  await broker.createTopic('payments', { configs: enabled });
  await queue.add(1);
  await reject(queue, 0);
  await failure(queue, 'errors.deadletterqueue.topic.name.prefix');
  broker.configure('GROUP', queue.name, { [topicKey]: null });
  await broker.time.runUntil(
    until(() => queue.stats?.startOffset === 1, 'the record to be archived'),
    100,
  );
  expect(await broker.records('payments')).toEqual([]);
});

test('a missing topic is created if errors.deadletterqueue.auto.create.topics.enable is set', async () => {
  const key = 'errors.deadletterqueue.auto.create.topics.enable';
  broker.configure('BROKER', '', { [key]: true });
  const { queue, topic } = await queueWith(undefined);
  await queue.add(1);
  await reject(queue, 0);
  const { requestedTopics } = broker.standalone;
  await until(() => requestedTopics.length > 0, 'CreateTopics');
  expect(requestedTopics[0]).toMatchObject({
    name: topic,
    configs: [{ name: Object.keys(enabled)[0], value: 'true' }],
  });
  broker.configure('BROKER', '', { [key]: null });
});

test('KAFKA-20771: dead letters are split or compressed to fit max.message.bytes, or wait for it', async () => {
  const { queue, topic } = await queueWith({ ...enabled, 'max.message.bytes': 2000 });
  const random = new SeededRandom(1);
  const values = [random.bytes(900), random.bytes(900), Buffer.alloc(5000), random.bytes(5000), random.bytes(900)];
  await queue.add(values.map((value) => ({ value })));
  await reject(queue, 4);
  await failure(queue, "offset 3 exceeds the dead-letter topic's max.message.bytes (2000)");
  broker.configure('TOPIC', topic, { 'max.message.bytes': 6000 });
  const letters = await deadLetters(queue);
  expect(letters.map(({ value }) => value?.length)).toEqual([900, 900, 5000, 5000, 900]);
});

test('a highly compressible record is copied if its compressed form fits', async () => {
  const { queue } = await queueWith({ ...enabled, 'max.message.bytes': 2000 });
  await queue.add([{ value: Buffer.alloc(100_000) }], { codec: 'zstd' });
  await reject(queue, 0);
  expect((await deadLetters(queue)).map(({ value }) => value?.length)).toEqual([100_000]);
});

test('no record is copied while large dead letters are in flight', async () => {
  const { queue: large } = await queueWith({ ...enabled, 'max.message.bytes': 40 << 20 });
  const { queue: next } = await queueWith(enabled);
  broker.configure('TOPIC', large.name, { 'max.message.bytes': 40 << 20 });
  await until(() => large.replica.log?.config.maxMessageBytes === 40 << 20, 'the higher limit');
  await large.add([{ value: Buffer.alloc(32 << 20) }], { codec: 'zstd', level: 1 });
  await next.add(1);
  const request = broker.standalone.request.bind(broker.standalone);
  const resumed = Promise.withResolvers<void>();
  let writes = 0;
  using _ = vi.spyOn(broker.standalone, 'request').mockImplementation(async (api, ...rest) => {
    if (api.key === Produce.key && ++writes === 1) await resumed.promise;
    return await request(api, ...rest);
  });
  await reject(large, 0);
  await until(() => writes === 1, 'the first write');
  using read = vi.spyOn(next.replica, 'read');
  await reject(next, 0);
  await broker.time.settle();
  const reads = read.mock.calls.length;
  resumed.resolve();
  expect(reads).toBe(1);
  expect([(await deadLetters(large)).length, (await deadLetters(next)).length]).toEqual([1, 1]);
});

test('KAFKA-20723: a batch is decompressed only up to a limit', async () => {
  const { queue } = await queueWith(enabled);
  const value = Buffer.alloc(1_000_000);
  broker.configure('BROKER', '', { 'max.decompressed.message.bytes': 64_000_000 });
  await until(() => queue.replica.log?.config.maxDecompressedBatchBytes === 64_000_000, 'the higher limit');
  await queue.add([{}, ...Array.from({ length: 34 }, () => ({ value }))], { codec: 'zstd', level: 1 });
  broker.configure('BROKER', '', { 'max.decompressed.message.bytes': null });
  await until(() => queue.replica.log?.config.maxDecompressedBatchBytes !== 64_000_000, 'the default limit');
  await reject(queue, 0);
  expect((await deadLetters(queue)).map((letter) => [letter.value, headersOf(letter)['.message']])).toEqual([
    [null, expect.stringContaining('its batch cannot be decompressed')],
  ]);
});

test('a record that is deleted while it is archiving still gets a dead letter', async () => {
  const { queue, topic } = await queueWith(undefined);
  await queue.add(2);
  await reject(queue, 1);
  const topics = [{ name: queue.name, partitions: [{ partitionIndex: 0, offset: 1 }] }];
  await broker.standalone.request(DeleteRecords, { topics, timeoutMs: 5000 });
  await broker.createTopic(topic, { configs: enabled });
  expect((await deadLetters(queue)).map(({ value }) => value?.toString())).toEqual([undefined, 'job']);
});

test("a dead letter has no timestamp if the topic's leader rejects the writer's clock", async () => {
  const { queue } = await queueWith(enabled);
  await queue.add(1);
  const { standalone, time } = broker;
  const request = standalone.request.bind(standalone);
  const spy = vi.spyOn(standalone, 'request').mockImplementation((api, ...rest) => {
    const skewMs = api.key === Produce.key ? 86_400_000 : 0;
    time.stepWallClock(-skewMs);
    return request(api, ...rest).finally(() => time.stepWallClock(skewMs));
  });
  await reject(queue, 0);
  expect((await deadLetters(queue)).map(({ timestamp }) => timestamp)).toEqual([-1]);
  spy.mockRestore();
});

test('with share.version 1, a rejected record is archived without a dead letter', async () => {
  const { queue, topic } = await queueWith(enabled);
  broker.standalone.commit({ type: 'featureLevel', name: 'share.version', featureLevel: 1 });
  await queue.add(1);
  await reject(queue, 0);
  expect([(await queue.persisted()).startOffset, await broker.records(topic)]).toEqual([1, []]);
  broker.standalone.commit({ type: 'featureLevel', name: 'share.version', featureLevel: 2 });
});

test('a record is kept while its dead letter cannot be committed', async () => {
  const { queue, topic } = await queueWith(undefined);
  const topicId = 'TTTTTTTTTTTTTTTTTTTTTA';
  const partition = { ...newPartition({ topicId, partitionId: 0, replicas: [1, 2] }), isr: [1] };
  broker.standalone.commit({ type: 'topic', name: topic, topicId }, partition);
  broker.configure('TOPIC', topic, { ...enabled, 'min.insync.replicas': 2 });
  await queue.add(1);
  await reject(queue, 0);
  await failure(queue, 'NOT_ENOUGH_REPLICAS');
  expect(queue.stats).toMatchObject({ archiving: 1, startOffset: 0 });
  broker.configure('TOPIC', topic, { 'min.insync.replicas': 1 });
  expect(await deadLetters(queue)).toHaveLength(1);
});
