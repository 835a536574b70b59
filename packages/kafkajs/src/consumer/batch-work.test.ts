import { expect, test } from 'vitest';
import type { Consumer, ConsumerRunConfig, EachBatchPayload, EachMessagePayload } from '../index.ts';
import { orders0, scriptedConsumer } from '../testing/scripted-clients.ts';

type Action<Payload> = (payload: Payload, consumer: Consumer) => unknown;

const fail = (): Promise<void> => Promise.reject(new Error('not yet'));
const stop: Action<unknown> = (_, consumer) => void consumer.stop();
const rewind: Action<unknown> = (_, consumer) => consumer.seek({ ...orders0, offset: '0' });

/** Returns an `eachMessage` handler that runs `action` when it first receives b. */
function onFirstB(consumer: Consumer, action: Action<EachMessagePayload>) {
  const seen: string[] = [];
  const eachMessage = async (payload: EachMessagePayload): Promise<void> => {
    seen.push(String(payload.message.value));
    if (seen.length === 2) await action(payload, consumer);
  };
  return { eachMessage, seen: () => seen.join('') };
}

test.each<[string, string, number, Action<EachMessagePayload>]>([
  ['fails', 'abbc', 3, fail],
  ['seeks to the start', 'ababc', 3, rewind],
  ['pauses', 'ab', 2, ({ pause }) => pause()],
  ['stops the consumer', 'ab', 2, stop],
  ['fails while the consumer stops', 'ab', 1, (_, consumer) => Promise.race([consumer.stop(), fail()])],
])('an eachMessage handler that %s at b receives %s, and commits %i', async (_, expected, committed, action) => {
  const { consumer, committedAtStop } = await scriptedConsumer({ retry: { initialRetryTime: 1 } });
  const { eachMessage, seen } = onFirstB(consumer, action);
  await consumer.run({ eachMessage });
  await expect.poll(seen, { interval: 1 }).toBe(expected);
  expect([await committedAtStop(), seen()]).toEqual([committed, expected]);
});

test.each([
  ['its last retry', new Error('not yet'), 0],
  ['a non-retriable error', new TypeError('a bug'), 5],
])('a consumer that crashes after %s commits only the messages before the failed one', async (_, error, retries) => {
  const { consumer, committedAtStop } = await scriptedConsumer({ retry: { retries } });
  const { eachMessage, seen } = onFirstB(consumer, () => Promise.reject(error));
  const crashed = new Promise((resolve) => void consumer.on(consumer.events.CRASH, resolve));
  await consumer.run({ eachMessage });
  await crashed;
  expect([await committedAtStop(), seen()]).toEqual([1, 'ab']);
});

test.each<[string, number, ConsumerRunConfig, Action<EachBatchPayload>]>([
  ['returns', 3, {}, () => undefined],
  ['fails', 1, {}, fail],
  ['returns after isRunning() was false', 1, {}, ({ isRunning }) => isRunning()],
  ['returns without eachBatchAutoResolve', 1, { eachBatchAutoResolve: false }, () => undefined],
])(
  'an eachBatch handler that resolves the first message and %s during a stop commits %i',
  async (_, committed, config, action) => {
    const { consumer, committedAtStop } = await scriptedConsumer();
    const stopped = Promise.withResolvers<unknown>();
    const eachBatch = async (payload: EachBatchPayload): Promise<void> => {
      payload.resolveOffset('0');
      stopped.resolve(committedAtStop());
      await action(payload, consumer);
    };
    void consumer.run({ ...config, eachBatch });
    expect(await stopped.promise).toBe(committed);
  },
);

test.each<[string, string, ConsumerRunConfig, Action<EachBatchPayload>]>([
  ['fails', 'bc', {}, fail],
  ['returns without eachBatchAutoResolve', 'bc', { eachBatchAutoResolve: false }, () => undefined],
  ['seeks to the start', 'abc', {}, rewind],
])('an eachBatch handler that resolves the first message and %s receives %s next', async (_, next, config, action) => {
  const { consumer } = await scriptedConsumer({ retry: { initialRetryTime: 1 } });
  const batches: string[] = [];
  const eachBatch = async (payload: EachBatchPayload): Promise<void> => {
    batches.push(payload.batch.messages.map(({ value }) => String(value)).join(''));
    if (batches.length > 1) return payload.resolveOffset(payload.batch.lastOffset());
    payload.resolveOffset('0');
    await action(payload, consumer);
  };
  await consumer.run({ ...config, eachBatch });
  await expect.poll(() => batches, { interval: 1 }).toEqual(['abc', next]);
});

test('an eachBatch handler that returns after isStale() was true commits only the resolved messages', async () => {
  const { broker, consumer, committedAtStop } = await scriptedConsumer();
  const ended = new Promise((resolve) => void consumer.on(consumer.events.END_BATCH_PROCESS, resolve));
  const eachBatch = async ({ resolveOffset, isStale }: EachBatchPayload): Promise<void> => {
    resolveOffset('0');
    broker.assign([]);
    await expect.poll(isStale, { interval: 1 }).toBe(true);
  };
  await consumer.run({ eachBatch });
  await ended;
  expect(await committedAtStop()).toBe(1);
});

test('a consumer without a handler commits no message', async () => {
  const { consumer, committedAtStop } = await scriptedConsumer();
  const ended = new Promise((resolve) => void consumer.on(consumer.events.END_BATCH_PROCESS, resolve));
  await consumer.run();
  await ended;
  expect(await committedAtStop()).toBe(0);
});

test('a late resolveOffset does not move a partition that the consumer has lost and regained', async () => {
  const { broker, consumer, committedAtStop } = await scriptedConsumer();
  const payloads: EachBatchPayload[] = [];
  const eachBatch = (payload: EachBatchPayload): Promise<void> => {
    payloads.push(payload);
    payload.pause();
    return Promise.resolve();
  };
  await consumer.run({ eachBatch, eachBatchAutoResolve: false });
  await expect.poll(() => consumer.paused(), { interval: 1 }).toHaveLength(1);
  expect(payloads[0]?.isStale()).toBe(false);
  broker.assign([]);
  await expect.poll(() => consumer.paused(), { interval: 1 }).toHaveLength(0);
  broker.assign([0]);
  await expect.poll(() => consumer.paused(), { interval: 1 }).toHaveLength(1);
  payloads[0]?.resolveOffset('2');
  expect([payloads[0]?.isStale(), await committedAtStop()]).toEqual([true, 0]);
});

test('heartbeat() commits the resolved offsets of a handler whose partition is being revoked', async () => {
  const { broker, consumer } = await scriptedConsumer();
  const committed = Promise.withResolvers<unknown>();
  const eachBatch = async ({ resolveOffset, isStale, heartbeat }: EachBatchPayload): Promise<void> => {
    resolveOffset('1');
    broker.assign([]);
    await expect.poll(isStale, { interval: 1 }).toBe(true);
    await heartbeat();
    committed.resolve(broker.commits.get('orders-0')?.committedOffset);
  };
  await consumer.run({ eachBatch });
  expect(await committed.promise).toBe(2);
});

/** Returns a consumer whose first batch was auto-resolved, and the payloads of its batches. */
async function afterAutoResolve(config: ConsumerRunConfig = {}) {
  const scripted = await scriptedConsumer({ maxWaitTimeInMs: 60_000 });
  const { consumer } = scripted;
  const payloads: EachBatchPayload[] = [];
  const ended = new Promise((resolve) => void consumer.on(consumer.events.END_BATCH_PROCESS, resolve));
  await consumer.run({ ...config, eachBatch: (payload) => Promise.resolve(void payloads.push(payload)) });
  await ended;
  return { ...scripted, payloads };
}

test('a late resolveOffset steps back into an auto-resolved batch even if a new message arrives', async () => {
  const { broker, payloads } = await afterAutoResolve();
  payloads[0]?.resolveOffset('0');
  broker.append('orders-0', 'd');
  await expect.poll(() => payloads[1]?.batch.firstOffset(), { interval: 1 }).toBe('1');
});

test('a handler that resolves back to before its batch receives the earlier messages again', async () => {
  const { broker, consumer } = await scriptedConsumer();
  const firstOffsets: unknown[] = [];
  const eachBatch = ({ batch, resolveOffset }: EachBatchPayload): Promise<void> => {
    if (firstOffsets.push(batch.firstOffset()) === 1) broker.append('orders-0', 'd');
    resolveOffset(firstOffsets.length === 2 ? '0' : batch.lastOffset());
    return Promise.resolve();
  };
  await consumer.run({ eachBatch, eachBatchAutoResolve: false });
  await expect.poll(() => firstOffsets, { interval: 1 }).toEqual(['0', '3', '1']);
});

test('a stop commits a late step back into an auto-resolved batch', async () => {
  const { payloads, committedAtStop } = await afterAutoResolve();
  payloads[0]?.resolveOffset('0');
  expect(await committedAtStop()).toBe(1);
});

test('uncommittedOffsets() reports a late step back into an auto-resolved batch', async () => {
  const { payloads } = await afterAutoResolve({ autoCommit: false });
  payloads[0]?.resolveOffset('0');
  expect(payloads[0]?.uncommittedOffsets().topics[0]?.partitions).toEqual([{ partition: 0, offset: '1' }]);
});

test('a late step back does nothing after a revocation or a stop', async () => {
  const { broker, consumer, payloads, committedAtStop } = await afterAutoResolve();
  broker.assign([]);
  await expect.poll(() => payloads[0]?.isStale(), { interval: 1 }).toBe(true);
  payloads[0]?.resolveOffset('0');
  broker.assign([0]);
  broker.append('orders-0', 'd');
  await expect.poll(() => payloads[1]?.batch.firstOffset(), { interval: 1 }).toBe('3');
  payloads[0]?.resolveOffset('1');
  await consumer.stop();
  payloads[1]?.resolveOffset('0');
  expect([payloads[1]?.isStale(), await committedAtStop()]).toEqual([true, 4]);
});

test('a seek keeps the manual commit of another partition', async () => {
  const { broker, consumer, committedAtStop } = await scriptedConsumer();
  broker.assign([0, 1]);
  await consumer.run({ eachMessage: () => Promise.resolve() });
  await expect.poll(() => broker.commits.get('orders-0')?.committedOffset, { interval: 1 }).toBe(3);
  await consumer.commitOffsets([{ ...orders0, offset: '1' }]);
  consumer.seek({ topic: 'orders', partition: 1, offset: '0' });
  expect(await committedAtStop()).toBe(1);
});

test("the commit after a batch keeps the commit of another partition's running handler", async () => {
  const { broker, consumer } = await scriptedConsumer();
  broker.assign([0, 1]);
  const committed = (name: string) => broker.commits.get(name)?.committedOffset;
  const found = Promise.withResolvers<unknown>();
  const eachBatch = async (payload: EachBatchPayload): Promise<void> => {
    if (payload.batch.partition === 1) return;
    payload.resolveOffset('1');
    await payload.commitOffsetsIfNecessary(payload.uncommittedOffsets());
    broker.append('orders-1', 'x');
    await expect.poll(() => committed('orders-1'), { interval: 1 }).toBe(1);
    found.resolve(committed('orders-0'));
  };
  await consumer.run({ eachBatch, partitionsConsumedConcurrently: 2 });
  expect(await found.promise).toBe(2);
});
