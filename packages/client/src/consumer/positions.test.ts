import { until } from '@tidelog/net/testing';
import { ErrorCode, Fetch, ListOffsets, OffsetFetch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ScriptedBroker } from '../testing/scripted-broker.ts';
import type { ConsumerOptions } from './options.ts';

async function start(options: Pick<ConsumerOptions, 'from' | 'outOfRange' | 'isolation'> = {}) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', 'abc');
  const consumer = broker.kafka.consumer({ group: 'billing', topics: ['orders'], ...options });
  const batches = consumer.batches();
  /** Returns the letters of the next batch. */
  const next = async (): Promise<string | undefined> => {
    const { value: batch } = await batches.next();
    return batch?.messages.map(({ value }) => String(value)).join('');
  };
  const positioned = () => until(() => consumer.lag()[0]?.processed !== undefined);
  return { broker, consumer, next, positioned };
}

test.each([
  { api: OffsetFetch, error: 'NONE' },
  { api: OffsetFetch, error: 'STALE_MEMBER_EPOCH' },
  { api: OffsetFetch, error: 'COORDINATOR_LOAD_IN_PROGRESS' },
  { api: Fetch, error: 'NOT_LEADER_OR_FOLLOWER' },
] as const)('a member begins at the committed offset after $error from $api.name', async ({ api, error }) => {
  const { broker, next } = await start();
  broker.commits.set('orders-0', { committedOffset: 1 });
  broker.failNext(api, ErrorCode[error]);
  expect(await next()).toBe('bc');
});

test('a committed offset of 0 takes precedence over `from`', async () => {
  const { broker, next } = await start({ from: 'latest' });
  broker.commits.set('orders-0', { committedOffset: 0 });
  expect(await next()).toBe('abc');
});

test.each([
  { api: OffsetFetch, code: 'GROUP_AUTHORIZATION_FAILED' },
  { api: Fetch, code: 'TOPIC_AUTHORIZATION_FAILED' },
] as const)('$code stops the consumer', async ({ api, code }) => {
  const { broker, next } = await start();
  broker.failNext(api, ErrorCode[code]);
  await expect(next()).rejects.toMatchObject({ code });
});

test.each([
  { isolation: undefined, isolationLevel: 1 },
  { isolation: 'read_uncommitted', isolationLevel: 0 },
] as const)('with isolation $isolation, requests have level $isolationLevel', async ({ isolation, isolationLevel }) => {
  const { broker, next } = await start({ isolation });
  await next();
  const requests = [broker.requestsOf(ListOffsets)[0], broker.requestsOf(Fetch)[0]];
  expect(requests).toMatchObject([{ isolationLevel }, { isolationLevel }]);
});

test.each([OffsetFetch, ListOffsets, Fetch])('a late $name response does not undo a seek', async (api) => {
  const { broker, consumer, next } = await start();
  broker.commits.set('orders-0', { committedOffset: api === ListOffsets ? -1 : 0 });
  void broker.delayNext(api, () => consumer.seek('orders', 0, 2));
  expect(await next()).toBe('c');
});

test('a seek to `earliest` ignores the committed offset', async () => {
  const { broker, consumer, next } = await start();
  broker.commits.set('orders-0', { committedOffset: 2 });
  expect(await next()).toBe('c');
  consumer.seek('orders', 0, 'earliest');
  expect(await next()).toBe('abc');
});

test('an offset out of range is reset according to `from`', async () => {
  const { broker, next } = await start();
  broker.commits.set('orders-0', { committedOffset: 9 });
  expect(await next()).toBe('abc');
});

test('an offset out of range stops the consumer if `outOfRange` says so', async () => {
  const { broker, next } = await start({ outOfRange: 'error' });
  broker.commits.set('orders-0', { committedOffset: 9 });
  await expect(next()).rejects.toMatchObject({ code: 'OFFSET_OUT_OF_RANGE' });
});

test('after a truncation, the consumer reads the records that have replaced the lost ones', async () => {
  const { broker, next } = await start();
  await next();
  broker.truncate('orders-0', 1);
  broker.append('orders-0', 'xyz');
  expect(await next()).toBe('xyz');
});

test('a recreated topic is read from its beginning, even with `from` set to `latest`', async () => {
  const { broker, next, positioned } = await start({ from: 'latest' });
  const letters = next();
  await positioned();
  broker.recreate('orders');
  broker.append('orders-0', 'xyz');
  await broker.kafka.cluster.metadata.refresh(['orders']);
  expect(await letters).toBe('xyz');
});
