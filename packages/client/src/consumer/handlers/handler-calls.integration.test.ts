/** Tests for handlers that compute, hang, use their signal, or call `stop`, `close` and `commit` themselves. */
import { once } from 'node:events';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { Kafka, type Consumer, type HandlerContext, type KafkaError } from '../../index.ts';
import { committedOffset, filledTopic } from '../../testing/filled-topic.ts';
import { shareCluster } from '../../testing/shared-cluster.ts';

const settings = { 'group.consumer.heartbeat.interval.ms': 100, 'group.consumer.min.heartbeat.interval.ms': 100 };
const shared = shareCluster({ brokers: 1, settings });

type Read = (consumer: Consumer, handle: (offset: number) => unknown) => Promise<void>;

const ways: Record<string, Read> = {
  run: (consumer, handle) => consumer.run(({ offset }) => handle(offset)),
  runBatches: (consumer, handle) =>
    consumer.runBatches(({ messages }) => handle(messages[0]?.offset ?? -1), { maxMessages: 1 }),
  async loop(consumer, handle) {
    for await (const { offset } of consumer) await handle(offset);
  },
  async batches(consumer, handle) {
    for await (const { messages } of consumer.batches({ maxMessages: 1 })) await handle(messages[0]?.offset ?? -1);
  },
};
const moreWays: Record<string, Read> = {
  byKey: (consumer, handle) => consumer.run(({ offset }) => handle(offset), { orderBy: 'key', concurrency: 50 }),
  unordered: (consumer, handle) => consumer.run(({ offset }) => handle(offset), { orderBy: 'none', concurrency: 50 }),
  async stream(consumer, handle) {
    await once(
      consumer.stream().on('data', ({ offset }: { offset: number }) => handle(offset)),
      'end',
    );
  },
};

test.each(Object.entries({ ...ways, ...moreWays }))(
  '%s yields to the event loop while handlers compute',
  async (way, read) => {
    const topic = `busy-${way}`;
    await shared.kafka.admin.createTopics({ [topic]: {} });
    await shared.kafka.producer().send(
      topic,
      Array.from({ length: 40 }, () => ({ key: 'k', value: 'v' })),
    );
    const world = createNodeWorld();
    let computedMs = 0;
    const clock = { wall: () => world.clock.wall(), monotonic: () => world.clock.monotonic() + computedMs };
    await using kafka = new Kafka({ brokers: shared.servers.bootstrap, world: { ...world, clock } });
    let inThisIteration = 0;
    let most = 0;
    await read(kafka.consumer({ topics: [topic], stopAtEnd: true }), () => {
      computedMs += 10;
      if (inThisIteration++ === 0) setImmediate(() => (inThisIteration = 0));
      most = Math.max(most, inThisIteration);
    });
    expect(computedMs).toBe(400);
    expect(most).toBeLessThanOrEqual(9);
  },
);

test.each(Object.entries(ways))('stop() inside %s ends it after the current message', async (way, read) => {
  const options = await filledTopic(shared.kafka, `stops-${way}`, 5);
  const kafka = new Kafka(shared.servers.bootstrap);
  const consumer = kafka.consumer({ ...options, closeTimeoutMs: Infinity, processingTimeoutMs: Infinity });
  await read(consumer, (offset) => offset === 2 && kafka.stop());
  await kafka.close();
  expect(await committedOffset(shared.kafka, options.group)).toBe(3);
});

test.each(Object.entries(ways))('commit() inside %s excludes the current message', async (way, read) => {
  const { kafka } = shared;
  const options = await filledTopic(kafka, `commits-${way}`, 2);
  await using consumer = kafka.consumer({ ...options, commit: 'manual', stopAtEnd: true });
  await read(consumer, () => consumer.commit());
  expect(await committedOffset(kafka, options.group)).toBe(1);
});

test.each(Object.entries(ways))('close() from elsewhere waits for %s', async (way, read) => {
  const options = await filledTopic(shared.kafka, `waits-${way}`, 3);
  const consumer = shared.kafka.consumer(options);
  const started = Promise.withResolvers<void>();
  const reading = read(consumer, async () => {
    started.resolve();
    for (let requests = 0; requests < 10; requests++) await shared.kafka.admin.listTopics();
  });
  await started.promise;
  await consumer.close();
  await reading;
  expect(await committedOffset(shared.kafka, options.group)).toBe(1);
});

test.each([
  ['consumer', 'run'],
  ['classic', 'loop'],
] as const)('a %s member leaves its group while its %s is stuck, then rejoins', async (protocol, way) => {
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, world: createLoopWorld() });
  const options = await filledTopic(kafka, `stuck-${protocol}`, 3);
  const lost = Promise.withResolvers<void>();
  const released = Promise.withResolvers<void>();
  const seen = new Set<number>();
  const onLost = (): void => lost.resolve();
  const consumer = kafka.consumer({ ...options, protocol, processingTimeoutMs: 40, onLost });
  const reading = ways[way]?.(consumer, (offset) => (seen.add(offset), offset === 1 ? released.promise : undefined));
  await lost.promise;
  expect(consumer.health().problems).toEqual([
    `Processing offset 1 of ${options.group}-0 has exceeded processingTimeoutMs (40 ms)`,
  ]);
  await expect.poll(async () => (await kafka.admin.describeGroup(options.group)).members).toEqual([]);
  expect(await committedOffset(kafka, options.group)).toBe(1);
  released.resolve();
  await expect.poll(() => seen.has(2)).toBe(true);
  await expect.poll(() => consumer.health().problems).toEqual([]);
  await consumer.close();
  await reading;
});

async function untilAborted(_: unknown, { signal }: HandlerContext): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
  signal.throwIfAborted();
}

test('a handler that throws after its timeout has failed, so its message is dead-lettered', async () => {
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger, world: createLoopWorld() });
  const options = await filledTopic(kafka, 'timed-out', 1);
  const errors: unknown[] = [];
  const consumer = kafka.consumer({ ...options, processingTimeoutMs: 40, stopAtEnd: true });
  await consumer.run(untilAborted, { onFailed: (error) => void errors.push(error) });
  expect(errors).toMatchObject([{ code: 'TIMED_OUT' }]);
});

test('a handler that stops because of a revocation or close has not failed', async () => {
  const { kafka } = shared;
  const options = await filledTopic(kafka, 'aborted', 1);
  const consumer = kafka.consumer(options);
  const signals: AbortSignal[] = [];
  const failed: unknown[] = [];
  const run = consumer.run((message, context) => (signals.push(context.signal), untilAborted(message, context)), {
    onFailed: (error) => void failed.push(error),
  });
  await expect.poll(() => signals.length).toBe(1);
  await consumer.subscribe([]);
  await expect.poll(() => consumer.assignment.size).toBe(0);
  await consumer.subscribe(options.topics);
  await expect.poll(() => signals.length).toBe(2);
  await consumer.close();
  await run;
  expect(signals.map(({ reason }) => (reason as KafkaError).code)).toEqual(['REBALANCE_IN_PROGRESS', 'CLOSED']);
  expect([failed, await committedOffset(kafka, 'aborted')]).toEqual([[], 0]);
});

test('run resolves after closeTimeoutMs even if a handler never returns', async () => {
  await using kafka = new Kafka({ brokers: shared.servers.bootstrap, logger: silentLogger });
  const consumer = kafka.consumer({ ...(await filledTopic(kafka, 'abandoned', 1)), closeTimeoutMs: 1 });
  const run = consumer.run(() => (consumer.stop(), new Promise(() => undefined)));
  await expect(run).resolves.toBeUndefined();
});

test('no message is delivered before onAssigned has finished', async () => {
  const { kafka } = shared;
  const options = await filledTopic(kafka, 'assigned', 10);
  const seen: number[] = [];
  const onAssigned = async (): Promise<void> => {
    await expect.poll(() => consumer.lag()[0]?.processed).toBeDefined();
    for (let requests = 0; requests < 10; requests++) await kafka.admin.listTopics();
    consumer.seek('assigned', 0, 8);
  };
  await using consumer: Consumer = kafka.consumer({ ...options, stopAtEnd: true, onAssigned });
  await consumer.run(({ offset }) => void seen.push(offset));
  expect(seen).toEqual([8, 9]);
});
