import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  AssignerProtocol,
  Kafka,
  logLevel,
  type Consumer,
  type ConsumerConfig,
  type ConsumerRunConfig,
  type EachMessagePayload,
  type PartitionAssigner,
} from '../index.ts';

let servers: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  servers = await createCluster({ brokers: 1, settings: { 'group.initial.rebalance.delay.ms': '0' } });
  const retry = { initialRetryTime: 10, maxRetryTime: 50 };
  kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING, retry });
});
afterAll(async () => await servers[Symbol.asyncDispose]());

async function filled(topic: string, count: number, numPartitions = 1): Promise<void> {
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic, numPartitions }] });
  await admin.disconnect();
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: Array.from({ length: count }, (_, i) => ({ value: `${i}` })) });
  await producer.disconnect();
}

async function consumerOf(topic: string, config: Partial<ConsumerConfig> = {}): Promise<Consumer> {
  const consumer = kafka.consumer({ groupId: topic, ...config });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  return consumer;
}

/** Runs the consumer until `isDone` returns true, then disconnects it. */
async function runUntil(consumer: Consumer, isDone: () => boolean, config: ConsumerRunConfig): Promise<void> {
  await consumer.run(config);
  await expect.poll(isDone, { timeout: 30_000 }).toBe(true);
  await consumer.disconnect();
}

test('the consumer retries a failed message before it continues with the rest of the batch', async () => {
  await filled('fails', 3);
  const seen: string[] = [];
  const consumer = await consumerOf('fails');
  await runUntil(consumer, () => seen.length === 5, {
    eachMessage: ({ message }) => {
      seen.push(message.offset);
      return seen.length < 4 && message.offset === '1' ? Promise.reject(new Error('not yet')) : Promise.resolve();
    },
  });
  expect(seen).toEqual(['0', '1', '1', '1', '2']);
});

test('the consumer crashes after the last retry, and restarts unless the error is non-retriable', async () => {
  await filled('crashes', 2);
  const consumer = await consumerOf('crashes', { retry: { retries: 1, initialRetryTime: 10 } });
  const crashes: [string, boolean][] = [];
  consumer.on(consumer.events.CRASH, ({ payload }) => void crashes.push([payload.error.name, payload.restart]));
  await consumer.run({
    eachMessage: () => {
      throw crashes.length === 0 ? new Error('transient failure') : new TypeError('programming error');
    },
  });
  await expect
    .poll(() => crashes, { timeout: 30_000 })
    .toEqual([
      ['KafkaJSNumberOfRetriesExceeded', true],
      ['KafkaJSNonRetriableError', false],
    ]);
  expect(() => consumer.pause([{ topic: 'crashes' }])).toThrow('call run() first');
});

test.each(['eachMessage', 'eachBatch'])('other partitions continue during the backoff of %s', async (topic) => {
  await filled(topic, 0, 2);
  const consumer = await consumerOf(topic, { retry: { initialRetryTime: 3_600_000, maxRetryTime: 3_600_000 } });
  const seen: number[] = [];
  consumer.on(consumer.events.START_BATCH_PROCESS, ({ payload }) => void seen.push(payload.partition));
  await consumer.run({ [topic]: () => (seen.at(-1) === 0 ? Promise.reject(new Error('bad')) : Promise.resolve()) });
  for (const [index, partition] of [0, 1, 1].entries()) {
    await servers.produce(topic, [{ partition, value: 'x' }]);
    await expect.poll(() => seen).toHaveLength(index + 1);
    // The backoff is not one of the application's pauses.
    expect(consumer.paused()).toEqual([]);
    consumer.resume([{ topic }]);
  }
  await consumer.disconnect();
  expect(seen).toEqual([0, 1, 1]);
});

test('only consecutive failures of one message count toward a crash', async () => {
  const topic = 'flaky';
  await filled(topic, 2);
  const retry = { retries: 1, restartOnFailure: () => Promise.resolve(false) };
  const consumer = await consumerOf(topic, { retry, maxWaitTimeInMs: 5 });
  const seen: string[] = [];
  await runUntil(consumer, () => seen.length === 6, {
    eachMessage: async ({ message }) => {
      if (seen.push(message.offset) % 2 === 1) throw new Error('first attempt');
      if (seen.length === 4) consumer.seek({ topic, partition: 0, offset: '1' });
    },
  });
  expect(seen).toEqual(['0', '0', '1', '1', '1', '1']);
});

test('a partition paused by its handler resumes at the same message', async () => {
  await filled('paused', 3);
  const seen: string[] = [];
  const consumer = await consumerOf('paused');
  await runUntil(consumer, () => seen.length === 4, {
    eachMessage: ({ message, pause }) => {
      seen.push(message.offset);
      if (seen.length !== 2) return Promise.resolve();
      const resume = pause();
      expect(consumer.paused()).toEqual([{ topic: 'paused', partitions: [0] }]);
      // oxlint-disable-next-line no-restricted-globals -- The handler has failed by then, whatever the delay.
      setTimeout(resume, 50);
      return Promise.reject(new Error('too many requests'));
    },
  });
  expect(seen).toEqual(['0', '1', '1', '2']);
});

test('eachBatch redelivers the messages that it did not resolve', async () => {
  await filled('batches', 6);
  const batches: string[][] = [];
  const consumer = await consumerOf('batches');
  const commits: unknown[] = [];
  consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) => void commits.push(payload.topics));
  await runUntil(consumer, () => batches.length === 2, {
    eachBatchAutoResolve: false,
    eachBatch: async ({ batch, resolveOffset, commitOffsetsIfNecessary, uncommittedOffsets }) => {
      batches.push(batch.messages.map(({ offset }) => offset));
      expect(batch.highWatermark).toBe('6');
      if (batches.length > 1) return resolveOffset(batch.lastOffset());
      resolveOffset('3');
      const uncommitted = uncommittedOffsets();
      expect(uncommitted).toEqual({ topics: [{ topic: 'batches', partitions: [{ partition: 0, offset: '4' }] }] });
      await commitOffsetsIfNecessary(uncommitted);
      expect(uncommittedOffsets()).toEqual({ topics: [] });
    },
  });
  expect(batches).toEqual([
    ['0', '1', '2', '3', '4', '5'],
    ['4', '5'],
  ]);
  expect(commits).toContainEqual([{ topic: 'batches', partitions: [{ partition: 0, offset: '4' }] }]);
});

test('unlike kafkajs, the consumer commits its starting offset although no message was resolved', async () => {
  await filled('unresolved', 1);
  let hasBatch = false;
  const eachBatch = async (): Promise<void> => void (hasBatch = true);
  await runUntil(await consumerOf('unresolved'), () => hasBatch, { eachBatchAutoResolve: false, eachBatch });
  const admin = kafka.admin();
  const offsets = await admin.fetchOffsets({ groupId: 'unresolved', topics: ['unresolved'] });
  await admin.disconnect();
  expect(offsets).toMatchObject([{ partitions: [{ offset: '0' }] }]);
});

test('seek moves to a given offset and to the beginning of the partition', async () => {
  await filled('seeks', 5);
  const seen: string[] = [];
  const consumer = await consumerOf('seeks');
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void seen.push(message.offset)) });
  await expect.poll(() => seen.length, { timeout: 30_000 }).toBe(5);
  consumer.seek({ topic: 'seeks', partition: 0, offset: '3' });
  await expect.poll(() => seen.length, { timeout: 30_000 }).toBe(7);
  consumer.seek({ topic: 'seeks', partition: 0, offset: '-2' });
  await expect.poll(() => seen.length, { timeout: 30_000 }).toBe(12);
  expect(seen.slice(5)).toEqual(['3', '4', '0', '1', '2', '3', '4']);
  await consumer.disconnect();
});

test('a custom assigner assigns the partitions and exchanges user data', async () => {
  await filled('own', 0, 3);
  const userData = Buffer.from('from the member');
  const received: Buffer[] = [];
  const allToOne: PartitionAssigner = ({ cluster }) => ({
    name: 'AllToOne',
    version: 1,
    protocol: ({ topics }) => {
      return { name: 'AllToOne', metadata: AssignerProtocol.MemberMetadata.encode({ version: 1, topics, userData }) };
    },
    assign: ({ members, topics }) => {
      const [topic = ''] = topics;
      for (const { memberMetadata } of members) {
        received.push(AssignerProtocol.MemberMetadata.decode(memberMetadata)?.userData ?? Buffer.alloc(0));
      }
      const assignment = { [topic]: cluster.findTopicPartitionMetadata(topic).map(({ partitionId }) => partitionId) };
      const memberAssignment = AssignerProtocol.MemberAssignment.encode({ version: 1, assignment, userData });
      return Promise.resolve([{ memberId: members[0]?.memberId ?? '', memberAssignment }]);
    },
  });
  const consumer = await consumerOf('own', { partitionAssigners: [allToOne] });
  const joined = new Promise((done) => void consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => done(payload)));
  await consumer.run({ eachMessage: () => Promise.resolve() });
  expect(await joined).toMatchObject({
    groupId: 'own',
    groupProtocol: 'AllToOne',
    isLeader: true,
    memberAssignment: { own: [0, 1, 2] },
  });
  expect(received).toEqual([userData]);
  const { members, state } = await consumer.describeGroup();
  expect(state).toBe('Stable');
  expect(AssignerProtocol.MemberAssignment.decode(members[0]?.memberAssignment ?? Buffer.alloc(0))).toEqual({
    version: 1,
    assignment: { own: [0, 1, 2] },
    userData,
  });
  await consumer.disconnect();
});

test.each(['cooperative', 'consumer'] as const)('consumes, commits and resumes with groupProtocol %s', async (kind) => {
  await filled(kind, 3);
  const seen: string[] = [];
  const eachMessage = ({ message }: EachMessagePayload): Promise<void> =>
    Promise.resolve(void seen.push(message.offset));
  await runUntil(await consumerOf(kind, { groupProtocol: kind }), () => seen.length === 3, { eachMessage });
  await filled(kind, 2);
  await runUntil(await consumerOf(kind, { groupProtocol: kind }), () => seen.length === 5, { eachMessage });
  expect(seen).toEqual(['0', '1', '2', '3', '4']);
});

test('run resolves for a KIP-848 member whose pattern matches no topic', async () => {
  const consumer = kafka.consumer({ groupId: 'nothing', groupProtocol: 'consumer' });
  await consumer.subscribe({ topics: [/^no-such-/] });
  await expect(consumer.run({ eachMessage: () => Promise.resolve() })).resolves.toBeUndefined();
  await consumer.disconnect();
});

test('as in kafkajs, uncommittedOffsets lists a position below an explicit commit', async () => {
  await filled('ahead', 1);
  const consumer = await consumerOf('ahead');
  let uncommitted: unknown;
  await runUntil(consumer, () => uncommitted !== undefined, {
    eachBatch: async (payload) => {
      await consumer.commitOffsets([{ topic: 'ahead', partition: 0, offset: '1' }]);
      uncommitted = payload.uncommittedOffsets();
    },
  });
  expect(uncommitted).toEqual({ topics: [{ topic: 'ahead', partitions: [{ partition: 0, offset: '0' }] }] });
});

test('run without a handler leaves all messages unprocessed', async () => {
  await filled('unhandled', 3);
  const consumer = await consumerOf('unhandled');
  let batches = 0;
  consumer.on(consumer.events.END_BATCH_PROCESS, () => void batches++);
  await runUntil(consumer, () => batches > 0, {});
  const admin = kafka.admin();
  const offsets = await admin.fetchOffsets({ groupId: 'unhandled', topics: ['unhandled'] });
  await admin.disconnect();
  expect(offsets).toMatchObject([{ partitions: [{ offset: '0' }] }]);
});

test('a handler that fails after resolving its whole batch is not retried with an empty one', async () => {
  await filled('resolved', 3);
  const consumer = await consumerOf('resolved');
  const lastOffsets: string[] = [];
  await runUntil(consumer, () => lastOffsets.length === 2, {
    eachBatch: async ({ batch, resolveOffset }) => {
      resolveOffset(batch.lastOffset());
      if (lastOffsets.push(batch.lastOffset()) > 1) return;
      await filled('resolved', 1);
      throw new Error('too late');
    },
  });
  expect(lastOffsets).toEqual(['2', '3']);
});

test('a pending seek to the end does not override a later seek', async () => {
  const topic = 'overtaken';
  await filled(topic, 3);
  const consumer = await consumerOf(topic);
  const seen: string[] = [];
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void seen.push(message.offset)) });
  await expect.poll(() => seen).toHaveLength(3);
  let hasResponse = false;
  consumer.on(consumer.events.REQUEST, ({ payload }) => void (hasResponse ||= payload.apiName === 'ListOffsets'));
  consumer.pause([{ topic }]);
  for (const offset of ['-1', '1']) consumer.seek({ topic, partition: 0, offset });
  await expect.poll(() => hasResponse).toBe(true);
  consumer.resume([{ topic }]);
  await expect.poll(() => seen.slice(3)).toEqual(['1', '2']);
  await consumer.disconnect();
});

test('a transaction commit includes sends that were not awaited', async () => {
  const topic = 'unawaited';
  await filled(topic, 1);
  const producer = kafka.producer({ transactionalId: topic });
  await producer.connect();
  const transaction = await producer.transaction();
  const ends = await Promise.allSettled([
    transaction.send({ topic, messages: [{ value: 'a' }] }),
    transaction.commit(),
  ]);
  await producer.disconnect();
  expect(ends.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled']);
  const seen: string[] = [];
  await runUntil(await consumerOf(topic), () => seen.includes('a'), {
    eachMessage: ({ message }) => Promise.resolve(void seen.push(String(message.value))),
  });
});
