/** Tests for batching, retries, seeks, subscription changes and group members without partitions. */
import { silentLogger, type LogFields } from '@tidelog/base';
import { OffsetFetch } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { Kafka, routeTo, type Message } from '../index.ts';
import { committedOffset, filledTopic } from '../testing/filled-topic.ts';
import { readValues } from '../testing/read-all.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import { UnassignedWatch } from './group/unassigned-watch.ts';

const shared = shareCluster({ brokers: 1 });
const offsetsOf = (messages: readonly Message[]): number[] => messages.map(({ offset }) => offset);

test('a batch is delivered when it is full or maxWaitMs has passed', async () => {
  const { kafka } = shared;
  const { topics } = await filledTopic(kafka, 'collected', 2);
  await using consumer = kafka.consumer({ topics });
  const full = consumer.batches({ maxMessages: 3, maxWaitMs: Infinity });
  const first = full.next();
  await expect.poll(() => consumer.lag()[0]?.lag).toBe(2);
  await kafka.producer().send('collected', [{ value: '2' }, { value: '3' }]);
  expect(offsetsOf((await first).value?.messages ?? [])).toEqual([0, 1, 2]);
  await full.return();
  consumer.seek('collected', 0, 3);
  for await (const { messages } of consumer.batches({ maxMessages: 3, maxWaitMs: 20 })) {
    expect(offsetsOf(messages)).toEqual([3]);
    break;
  }
});

test('a failed batch is retried, and only its failing message is dead-lettered', async () => {
  const warnings: LogFields[] = [];
  const logger = { ...silentLogger, warn: (fields: LogFields) => void warnings.push(fields) };
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger });
  await kafka.admin.createTopics({ 'poisoned.failed': {} });
  const consumer = kafka.consumer({ ...(await filledTopic(kafka, 'poisoned', 4)), stopAtEnd: true });
  const calls: number[][] = [];
  await consumer.runBatches(
    (batch) => {
      calls.push(offsetsOf(batch.messages));
      batch.markProcessed(0);
      if (offsetsOf(batch.messages).includes(2)) throw new Error('poison');
    },
    { attempts: 2, deadLetter: 'poisoned.failed' },
  );
  await consumer.close();
  expect(calls).toEqual([[0, 1, 2, 3], [1, 2, 3], [1], [2], [3]]);
  expect(await readValues(kafka.cluster, 'poisoned.failed')).toEqual([['2']]);
  expect(await committedOffset(kafka, 'poisoned')).toBe(4);
  // Pino serializes an Error only under the key `err`.
  expect(warnings).toContainEqual(expect.objectContaining({ err: new Error('poison') }));
});

test('retryIf skips the retries of an error', async () => {
  const { topics } = await filledTopic(shared.kafka, 'hopeless', 1);
  await using consumer = shared.kafka.consumer({ topics });
  const handle = (): never => {
    throw new RangeError('hopeless');
  };
  const retryIf = (error: unknown): boolean => !(error instanceof RangeError);
  await expect(consumer.run(handle, { attempts: Infinity, retryIf })).rejects.toThrow('hopeless');
});

test('a message above the default request size can be dead-lettered', async () => {
  const { kafka } = shared;
  const config = { 'max.message.bytes': 2_000_200 };
  await kafka.admin.createTopics({ large: { config }, 'large.failed': { config } });
  await kafka.producer({ maxRequestBytes: 3e6 }).send('large', { value: 'x'.repeat(2e6) });
  await using consumer = kafka.consumer({ topics: ['large'], stopAtEnd: true });
  await consumer.run(({ value }) => Promise.reject(new Error(String(value))), { deadLetter: 'large.failed' });
  expect((await readValues(kafka.cluster, 'large.failed'))[0]?.map(({ length }) => length)).toEqual([2e6]);
});

test('seek moves to a time, the beginning or the end', async () => {
  const { kafka } = shared;
  await using consumer = kafka.consumer({ ...(await filledTopic(kafka, 'sought', 5)), stopAtEnd: true });
  const positions = [new Date(3500), 'earliest', 'latest'] as const;
  const seen: number[] = [];
  await consumer.run(({ offset }) => consumer.seek('sought', 0, positions[seen.push(offset) - 1] ?? 5));
  expect(seen).toEqual([0, 3, 0]);
  expect(() => consumer.seek('sought', 0, new Date(NaN))).toThrow('Invalid position');
});

test.each(['none', 'classic', 'consumer'] as const)(
  'the subscription changes while running (group: %s)',
  async (kind) => {
    const { kafka } = shared;
    const before = `before-${kind}`;
    const after = `after-${kind}`;
    for (const name of [before, after]) await filledTopic(kafka, name, 1);
    const group = kind === 'none' ? {} : { group: before, protocol: kind };
    const consumer = kafka.consumer({ ...group, topics: [before] });
    const seen: string[] = [];
    const run = consumer.run(async ({ topic }) => {
      if (seen.push(topic) === 1) await consumer.subscribe([new RegExp(`^${after}$`)]);
    });
    await expect.poll(() => [seen, [...consumer.assignment.keys()]]).toEqual([[before, after], [after]]);
    await consumer.close();
    await run;
  },
);

test('a member without partitions logs why after a delay, and stops once the group has reached the end', async () => {
  const options = { ...(await filledTopic(shared.kafka, 'spare', 2)), stopAtEnd: true };
  const started = Promise.withResolvers<void>();
  const explained = Promise.withResolvers<string>();
  await using owner = shared.kafka.consumer(options);
  const owning = owner.run(() => (started.resolve(), explained.promise)).then(() => owner.commit());
  await started.promise;
  const world = shared.kafka.cluster.world;
  using check = vi.spyOn(UnassignedWatch.prototype, 'check');
  const checksAtWarning = explained.promise.then(() => check.mock.calls.length);
  const timers = {
    after: (ms: number, act: () => void) => world.timers.after(ms === 1000 ? 20 : ms, act),
    endOfTurn: (act: () => void) => world.timers.endOfTurn(act),
  };
  const logger = { ...silentLogger, warn: (_: unknown, text: string) => explained.resolve(text) };
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger, world: { ...world, timers } });
  await kafka.consumer(options).run(() => undefined);
  expect(await committedOffset(kafka, 'spare')).toBe(2);
  expect(await explained.promise).toContain('waiting for partitions');
  expect(await checksAtWarning).toBeGreaterThan(10);
  await owning;
});

test('commit sends the given leader epoch, and groupMetadata identifies the member', async () => {
  const { kafka } = shared;
  await using consumer = kafka.consumer({
    ...(await filledTopic(kafka, 'epoch', 1)),
    commit: 'manual',
    stopAtEnd: true,
  });
  expect(consumer.groupMetadata).toBeUndefined();
  await consumer.run(() => consumer.commit([{ topic: 'epoch', partition: 0, offset: 1, leaderEpoch: 7 }]));
  const request = { groups: [{ groupId: 'epoch', topics: null }] };
  const { groups } = await kafka.cluster.request(routeTo.groupCoordinator('epoch'), OffsetFetch, request);
  expect(groups[0]?.topics[0]?.partitions).toMatchObject([{ committedLeaderEpoch: 7 }]);
  expect((await kafka.admin.describeGroup('epoch')).members).toMatchObject([consumer.groupMetadata]);
});

test('a consumed message or a copy of it can be sent to a topic with fewer partitions', async () => {
  const { kafka } = shared;
  await kafka.admin.createTopics({ wide: { partitions: 3 }, narrow: { partitions: 1 } });
  const producer = kafka.producer();
  const pairs = [
    ['hop', 'a'],
    ['hop', 'b'],
    ['empty', null],
  ] as const;
  await producer.send('wide', { value: 'x', partition: 2, headers: pairs });
  for await (const message of kafka.consumer({ topics: ['wide'], stopAtEnd: true })) {
    await producer.send('narrow', [message, { ...message, value: 'y' }]);
    await expect(producer.send('narrow', { ...message, partition: 1 })).rejects.toThrow('Invalid partition 1');
  }
  const seen: unknown[] = [];
  for await (const { headers } of kafka.consumer({ topics: ['narrow'], stopAtEnd: true }))
    seen.push([headers.size, headers.get('hop'), headers.getAll('hop'), headers.get('empty'), headers.has('other')]);
  expect(seen).toEqual(Array.from({ length: 2 }, () => [3, 'b', ['a', 'b'], null, false]));
});
