/** Runs the same programs with kafkajs and with this package, so that kafkajs confirms every expectation. */
import { createCluster, type TestCluster } from '@tidelog/testing';
import kafkajs from 'kafkajs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import * as ours from './index.ts';

let servers: TestCluster;
beforeAll(async () => {
  const settings = { 'auto.create.topics.enable': false, 'offsets.topic.num.partitions': 1 };
  servers = await createCluster({ settings });
});
afterAll(async () => await servers.close());

const polling = { timeout: 30_000, interval: 10 };
const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 100 };
const values = (count: number, value = 'x'): ours.Message[] => Array.from({ length: count }, () => ({ value }));
let nextName = 0;

async function failureOf(call: Promise<unknown>): Promise<string> {
  const error = await call.then(
    () => new Error('the call succeeded'),
    (thrown: unknown) => thrown,
  );
  const { name, type, cause } = error as ours.KafkaJSProtocolError;
  return `${name} ${(cause as ours.KafkaJSProtocolError | undefined)?.type ?? type}`;
}

/** Creates a topic and connected clients, which are disconnected when the test ends. */
async function setUp(library: typeof ours, topicConfig: Partial<ours.ITopicConfig> = {}) {
  const topic = `topic-${nextName++}`;
  const config = { brokers: servers.bootstrapBrokers, logLevel: library.logLevel.NOTHING, connectionTimeout: 30_000 };
  const kafka = new library.Kafka({ ...config, retry });
  const connected = async <Client extends Pick<ours.Admin, 'connect' | 'disconnect'>>(client: Client) => {
    onTestFinished(() => client.disconnect());
    await client.connect();
    return client;
  };
  const admin = await connected(kafka.admin());
  await admin.createTopics({ topics: [{ topic, ...topicConfig }], waitForLeaders: false });
  await expect.poll(() => admin.listTopics(), polling).toContain(topic);
  return {
    topic,
    admin,
    connected,
    kafka,
    producer: await connected(kafka.producer()),
    newConsumer: (more: Partial<ours.ConsumerConfig> = {}) =>
      connected(kafka.consumer({ groupId: topic, maxWaitTimeInMs: 20, retry, ...more })),
    ends: async () => (await admin.fetchTopicOffsets(topic)).map(({ high }) => high),
    committed: async () => {
      const [found] = await admin.fetchOffsets({ groupId: topic, topics: [topic] });
      return found?.partitions.map(({ offset }) => offset);
    },
  };
}

function nextEvent(consumer: ours.Consumer, name: ours.ValueOf<ours.ConsumerEvents>): Promise<unknown> {
  return new Promise((resolve) => void consumer.on(name, ({ payload }) => resolve(payload)));
}

const libraries = [
  ['kafkajs', kafkajs as unknown as typeof ours],
  ['@tidelog/kafkajs', ours],
] as const;

describe.each(libraries)('the producer and admin client of %s', (_, library) => {
  test('a send with a message that is too large writes nothing, and concurrent sends succeed', async () => {
    const configEntries = [{ name: 'max.message.bytes', value: '100000' }];
    const { topic, producer, ends } = await setUp(library, { configEntries });
    const send = (messages: ours.Message[]) => producer.send({ topic, messages });
    const large = [{ value: 'a' }, { value: Buffer.alloc(200_000) }, { value: 'c' }];
    const [, failure] = await Promise.all([send(values(2)), failureOf(send(large)), send(values(3))]);
    expect(failure).toBe('KafkaJSProtocolError MESSAGE_TOO_LARGE');
    expect(await ends()).toEqual(['5']);
  });

  test('an invalid record fails only its own send', async () => {
    const configEntries = [{ name: 'cleanup.policy', value: 'compact' }];
    const { topic, producer, ends } = await setUp(library, { configEntries });
    const send = (...keys: (string | null)[]) => {
      return producer.send({ topic, messages: keys.map((key) => ({ key, value: 'x' })) });
    };
    const [, failure] = await Promise.all([send('a'), failureOf(send('b', null)), send('c')]);
    expect(failure).toBe('KafkaJSProtocolError INVALID_RECORD');
    expect(await ends()).toEqual(['2']);
  });

  test('a send with an invalid topic or timestamp writes nothing', async () => {
    const { topic, producer, ends } = await setUp(library);
    await producer.send({ topic, messages: values(1) });
    const topicMessages = [topic, 'in valid'].map((name) => ({ topic: name, messages: values(1) }));
    expect(await failureOf(producer.sendBatch({ topicMessages }))).toBe(
      'KafkaJSNonRetriableError INVALID_TOPIC_EXCEPTION',
    );
    const messages = [{ value: 'a' }, { value: 'b', timestamp: 'noon' }];
    await expect(producer.send({ topic, messages })).rejects.toThrow();
    await producer.send({ topic, messages: values(1) });
    expect(await ends()).toEqual(['2']);
  });

  test('a missing topic and a fenced transaction are reported as KafkaJSProtocolError', async () => {
    const { topic, admin, kafka, connected, newConsumer } = await setUp(library);
    const consumer = await newConsumer({ allowAutoTopicCreation: false });
    const failures = await Promise.all([
      failureOf(admin.fetchTopicMetadata({ topics: ['missing'] })),
      failureOf(admin.fetchOffsets({ groupId: topic, topics: ['missing'] })),
      failureOf(consumer.subscribe({ topic: 'missing' })),
    ]);
    expect(failures).toEqual(failures.map(() => 'KafkaJSProtocolError UNKNOWN_TOPIC_OR_PARTITION'));
    const begin = async () => await (await connected(kafka.producer({ transactionalId: topic }))).transaction();
    const fenced = await begin();
    await fenced.send({ topic, messages: values(1) });
    await (await begin()).abort();
    expect(await failureOf(fenced.commit())).toMatch(/^KafkaJSProtocolError /);
  });

  test('a brokers function is called again if its first result is unreachable', async () => {
    const results = [['127.0.0.1:1'], servers.bootstrapBrokers];
    const brokers = (): string[] => results.shift() ?? [];
    const forever = { retries: Infinity, initialRetryTime: 0 };
    const producer = new library.Kafka({ brokers, retry: forever, logLevel: library.logLevel.NOTHING }).producer();
    await producer.connect();
    await producer.disconnect();
    expect(results).toEqual([]);
  });
});

describe.each(libraries)('the consumer of %s', (_, library) => {
  test.each([[[]], [[/^no-such-/]]])('joins its group and reports fetches if subscribed to %s', async (topics) => {
    const consumer = await (await setUp(library)).newConsumer();
    if (topics.length > 0) await consumer.subscribe({ topics });
    const events = Promise.all([nextEvent(consumer, 'consumer.group_join'), nextEvent(consumer, 'consumer.fetch')]);
    await consumer.run({ eachMessage: () => Promise.resolve() });
    expect(await events).toMatchObject([{ memberAssignment: {} }, { numberOfBatches: 0 }]);
  });

  test('two FETCH_START events without a batch between them mean that the topic was read to its end', async () => {
    const { topic, producer, newConsumer } = await setUp(library);
    for (let i = 0; i < 6; i++) await producer.send({ topic, messages: values(5, 'x'.repeat(1000)) });
    const consumer = await newConsumer({ maxBytesPerPartition: 12_000 });
    await consumer.subscribe({ topic, fromBeginning: true });
    const state = { handled: 0, hadBatch: true };
    const ended = Promise.withResolvers<number>();
    consumer.on('consumer.end_batch_process', () => void (state.hadBatch = true));
    consumer.on('consumer.fetch_start', () => {
      if (!state.hadBatch) ended.resolve(state.handled);
      state.hadBatch = false;
    });
    await consumer.run({
      // oxlint-disable-next-line no-restricted-globals -- This makes the handler slow. Slower is harmless.
      eachMessage: () => new Promise((done) => setTimeout(done, 2)).then(() => void state.handled++),
    });
    expect(await ended.promise).toBe(30);
  });

  test('the last batch of a transactional topic has no lag', async () => {
    const { topic, kafka, connected, newConsumer, ends } = await setUp(library);
    const producer = await connected(kafka.producer({ transactionalId: topic }));
    for (let i = 0; i < 2; i++) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: values(1) });
      await transaction.commit();
    }
    await expect.poll(ends, polling).toEqual(['4']);
    const consumer = await newConsumer({ readUncommitted: true });
    await consumer.subscribe({ topic, fromBeginning: true });
    const ended = nextEvent(consumer, 'consumer.end_batch_process');
    await consumer.run({ eachMessage: () => Promise.resolve() });
    expect(await ended).toMatchObject({ batchSize: 2, highWatermark: '4', lastOffset: '3', offsetLag: '0' });
  });

  test('commitOffsets also commits partitions that are not assigned', async () => {
    const { topic, newConsumer, committed } = await setUp(library, { numPartitions: 2 });
    const onlyFirst: ours.PartitionAssigner = (config) => ({
      ...library.PartitionAssigners.roundRobin(config),
      assign: ({ members }) => {
        const share = { version: 0, assignment: { [topic]: [0] } };
        const memberAssignment = library.AssignerProtocol.MemberAssignment.encode(share);
        return Promise.resolve(members.map(({ memberId }) => ({ memberId, memberAssignment })));
      },
    });
    const consumer = await newConsumer({ partitionAssigners: [onlyFirst] });
    await consumer.subscribe({ topic });
    await consumer.run({ autoCommit: false, eachMessage: () => Promise.resolve() });
    await consumer.commitOffsets([0, 1].map((partition) => ({ topic, partition, offset: '0' })));
    expect(await committed()).toEqual(['0', '0']);
  });

  test("an assigner's cluster provides metadata, offsets and the coordinator", async () => {
    const { topic, producer, newConsumer } = await setUp(library);
    await producer.send({ topic, messages: values(2) });
    const created = Promise.withResolvers<ours.Cluster>();
    const assigner: ours.PartitionAssigner = (config) => {
      created.resolve(config.cluster);
      return library.PartitionAssigners.roundRobin(config);
    };
    const consumer = await newConsumer({ partitionAssigners: [assigner] });
    await consumer.subscribe({ topic });
    await consumer.run();
    const cluster = await created.promise;
    expect(await cluster.fetchTopicsOffset([{ topic, partitions: [{ partition: 0 }], fromBeginning: false }])).toEqual([
      { topic, partitions: [{ partition: 0, offset: '2' }] },
    ]);
    expect(await cluster.findGroupCoordinatorMetadata({ groupId: topic })).toMatchObject({
      coordinator: { nodeId: 1 },
    });
    expect((await cluster.metadata()).topicMetadata.map((one) => one.topic)).toContain(topic);
  });

  test('a crash stops and disconnects the consumer before it restarts', async () => {
    const { topic, producer, newConsumer } = await setUp(library);
    await producer.send({ topic, messages: values(1) });
    const consumer = await newConsumer({ retry: { ...retry, retries: 0 } });
    await consumer.subscribe({ topic, fromBeginning: true });
    const seen: string[] = [];
    const { CONNECT, STOP, DISCONNECT, CRASH } = consumer.events;
    for (const name of [CONNECT, STOP, DISCONNECT, CRASH]) consumer.on(name, () => void seen.push(name));
    const handled = Promise.withResolvers<void>();
    let calls = 0;
    await consumer.run({
      eachMessage: () => (calls++ === 0 ? Promise.reject(new Error('not yet')) : Promise.resolve(handled.resolve())),
    });
    await handled.promise;
    expect(seen.slice(-5)).toEqual([CONNECT, STOP, DISCONNECT, CRASH, CONNECT]);
  });

  test('a pause ends when the consumer stops, and methods work without their object', async () => {
    const { topic, newConsumer } = await setUp(library);
    // oxlint-disable-next-line typescript/unbound-method
    const { subscribe, run, pause, paused, stop } = { ...(await newConsumer()) };
    await subscribe({ topic });
    await run();
    pause([{ topic }]);
    expect(paused()).toEqual([{ topic, partitions: [0] }]);
    await stop();
    await run();
    expect(paused()).toEqual([]);
  });
});
