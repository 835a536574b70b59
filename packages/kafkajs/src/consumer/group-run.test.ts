import { ErrorCode, ListOffsets, OffsetCommit } from '@tidelog/client';
import { Fetch, settle } from '@tidelog/client/testing/scripted-broker';
import { expect, test } from 'vitest';
import type { ConsumerConfig, ConsumerRunConfig } from '../index.ts';
import { orders0, scriptedConsumer } from '../testing/scripted-clients.ts';

async function setUp(config: Partial<ConsumerConfig> = {}) {
  const fixture = await scriptedConsumer(config);
  let seen = '';
  const run = (options: ConsumerRunConfig = {}, onMessage = (_seen: string): unknown => undefined): Promise<void> =>
    fixture.consumer.run({
      ...options,
      eachMessage: async ({ message }) => {
        seen += String(message.value);
        await onMessage(seen);
      },
    });
  const untilSeen = (expected: string) => expect.poll(() => seen, { interval: 1 }).toBe(expected);
  return { ...fixture, run, untilSeen };
}

test('a consumer without autoCommit commits nothing, even after a seek or when it stops', async () => {
  const { consumer, run, untilSeen, committedAtStop } = await setUp();
  await run({ autoCommit: false });
  await untilSeen('abc');
  consumer.seek({ ...orders0, offset: '2' });
  await untilSeen('abcc');
  expect(await committedAtStop()).toBeUndefined();
});

test('a stop waits for the running handler, and commits its message', async () => {
  const { run, committedAtStop } = await setUp();
  const stopped = Promise.withResolvers<unknown>();
  void run({}, () => {
    stopped.resolve(committedAtStop());
    return settle();
  });
  expect(await stopped.promise).toBe(1);
});

test('commitOffsets stores a lower offset with its metadata, and rejects if that fails', async () => {
  const { broker, consumer, run } = await setUp();
  await run({ autoCommit: false });
  await consumer.commitOffsets([{ ...orders0, offset: '3' }]);
  await consumer.commitOffsets([{ ...orders0, offset: '1', metadata: 'again' }]);
  expect(broker.commits.get('orders-0')).toMatchObject({ committedOffset: 1, metadata: 'again' });
  broker.failNext(OffsetCommit, ErrorCode.GROUP_AUTHORIZATION_FAILED);
  await expect(consumer.commitOffsets([{ ...orders0, offset: '2' }])).rejects.toThrow('GROUP_AUTHORIZATION_FAILED');
});

test('a seek in a partition that is not assigned yet applies once', async () => {
  const { broker, consumer, run, untilSeen } = await setUp();
  broker.append('orders-1', 'x');
  void run();
  consumer.seek({ ...orders0, offset: '2' });
  await untilSeen('c');
  broker.assign([0, 1]);
  await untilSeen('cx');
  broker.append('orders-0', 'd');
  await untilSeen('cxd');
});

test.each([
  { offset: '-2', readUncommitted: false, expected: 'abcxd', isolationLevel: 1 },
  { offset: '-1', readUncommitted: false, expected: 'd', isolationLevel: 1 },
  { offset: '-1', readUncommitted: true, expected: 'd', isolationLevel: 0 },
])('a seek delivers nothing until it has looked up its offset: %j', async ({ offset, expected, ...row }) => {
  const { broker, consumer, run, untilSeen } = await setUp({ readUncommitted: row.readUncommitted });
  broker.commits.set('orders-0', { committedOffset: 3 });
  await run();
  await broker.delayNext(Fetch);
  const lookup = broker.delayNext(ListOffsets, () => {
    broker.append('orders-0', 'x');
    return settle();
  });
  consumer.seek({ ...orders0, offset });
  await lookup;
  await settle();
  broker.append('orders-0', 'd');
  await untilSeen(expected);
  expect(broker.requestsOf(ListOffsets)).toMatchObject([{ isolationLevel: row.isolationLevel }]);
});

test('a seek to the end does not override a later seek', async () => {
  const { consumer, run, untilSeen } = await setUp();
  await run();
  await untilSeen('abc');
  consumer.seek({ ...orders0, offset: '-1' });
  consumer.seek({ ...orders0, offset: '1' });
  await untilSeen('abcbc');
});

test('a consumer that has started at the end and committed nothing skips no message when it restarts', async () => {
  const { broker, consumer, run, untilSeen } = await setUp({ retry: { retries: 0, initialRetryTime: 1 } });
  await consumer.subscribe({ topics: ['orders'], fromBeginning: false });
  void broker.delayNext(Fetch, () => broker.append('orders-0', 'def'));
  await run({ autoCommit: false }, (seen) => seen === 'de' && Promise.reject(new Error('not yet')));
  await untilSeen('deef');
});

test.each([
  [{}, 1],
  [{ readUncommitted: true }, 0],
])('a consumer with %j fetches with isolation level %i', async (config, isolationLevel) => {
  const { broker, run, untilSeen } = await setUp(config);
  await run();
  await untilSeen('abc');
  expect(broker.requestsOf(Fetch)[0]).toMatchObject({ isolationLevel });
});
