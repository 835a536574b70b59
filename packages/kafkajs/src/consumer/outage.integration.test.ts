import { Kafka as Client, realTime } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import kafkajs from 'kafkajs';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import * as ours from '../index.ts';

const polling = { timeout: 30_000, interval: 10 };
const retry = { retries: 3, initialRetryTime: 20 };
let servers: TestCluster;
let consumer: ours.Consumer;

beforeEach(async () => {
  const settings = { 'offsets.topic.num.partitions': 1 };
  servers = await createCluster({ settings, topics: { t: { partitions: 1 } } });
  await servers.produce('t', [{ value: 'before' }]);
});

afterEach(async () => {
  await consumer.disconnect();
  await servers.close();
});

/** Starts a consumer whose session outlasts the test, and waits until it has committed the first message. */
async function start({ Kafka }: typeof ours, config: Partial<ours.ConsumerConfig> = {}, requestTimeout = 30_000) {
  const brokers = servers.bootstrapBrokers;
  const kafka = new Kafka({ brokers, logLevel: 0, connectionTimeout: 30_000, requestTimeout, retry });
  const times = { sessionTimeout: 600_000, rebalanceTimeout: 600_000, heartbeatInterval: 50, maxWaitTimeInMs: 20 };
  consumer = kafka.consumer({ groupId: 'g', ...times, retry, ...config });
  const events: string[] = [];
  const values: string[] = [];
  await consumer.connect();
  await consumer.subscribe({ topics: ['t'], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });
  await servers.waitForGroup('g');
  for (const name of ['STOP', 'DISCONNECT'] as const) consumer.on(consumer.events[name], () => events.push(name));
  consumer.on(consumer.events.CRASH, ({ payload }) => events.push(`CRASH restart=${payload.restart}`));
  return { events, values };
}

test.each([
  ['kafkajs', kafkajs as unknown as typeof ours],
  ['@tidelog/kafkajs', ours],
])('%s crashes without a broker, and restartOnFailure can prevent the restart', async (_, library) => {
  let isRunning = false;
  const restartOnFailure = () => Promise.resolve(!isRunning);
  const { events } = await start(library, { retry: { ...retry, restartOnFailure } });
  isRunning = true;
  servers.kill(1);
  await expect.poll(() => events, polling).toEqual(['STOP', 'DISCONNECT', 'CRASH restart=false']);
});

test.each(['classic', 'consumer'] as const)(
  'a %s member resumes without waiting for its former session',
  async (groupProtocol) => {
    const { events, values } = await start(ours, { groupProtocol });
    servers.kill(1);
    await expect.poll(() => events.filter((one) => one === 'CRASH restart=true').length, polling).toBeGreaterThan(1);
    await servers.restart(1);
    await servers.produce('t', [{ value: 'after' }]);
    await expect.poll(() => values, polling).toEqual(['before', 'after']);
  },
);

test('a consumer crashes if its group has no coordinator', async () => {
  const { events } = await start(ours, {}, 2000);
  const lookups = servers.intercept({ api: 'FindCoordinator', error: 'COORDINATOR_NOT_AVAILABLE' });
  servers.intercept({ api: 'Heartbeat', error: 'NOT_COORDINATOR', times: 1 });
  await expect.poll(() => events, polling).toContain('CRASH restart=true');
  lookups.remove();
});

test('failed requests cause no crash while a broker responds, even without retries', async () => {
  const { events, values } = await start(ours, { retry: { retries: 0 } });
  const failures = servers.intercept({ api: 'Fetch', disconnect: 'before', times: 3 });
  await expect.poll(() => failures.requests, polling).toHaveLength(3);
  await servers.produce('t', [{ value: 'after' }]);
  await expect.poll(() => values, polling).toEqual(['before', 'after']);
  expect(events).toEqual([]);
});

test.each(['an outage', 'UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS'] as const)(
  'a consumer without a committed offset skips no message after %s',
  async (cause) => {
    const kafka = new ours.Kafka({ brokers: servers.bootstrapBrokers, logLevel: 0, retry });
    const values: string[] = [];
    consumer = kafka.consumer({ groupId: 'g', heartbeatInterval: 50, maxWaitTimeInMs: 20, retry });
    await consumer.subscribe({ topics: ['t'] });
    const fetches = servers.intercept({ api: 'Fetch', topic: 't', delayMs: 1 });
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ message }) => void values.push(String(message.value)),
    });
    await expect.poll(() => fetches.requests, polling).not.toHaveLength(0);
    await servers.produce('t', [{ value: 'first' }]);
    await expect.poll(() => values, polling).toEqual(['first']);
    const lookups = servers.intercept({ api: 'OffsetFetch', error: 'COORDINATOR_LOAD_IN_PROGRESS' });
    if (cause === 'an outage') {
      servers.kill(1);
      await new Promise((resolve) => consumer.on(consumer.events.CRASH, resolve));
      await servers.restart(1);
    } else if (cause === 'REBALANCE_IN_PROGRESS') servers.intercept({ api: 'Heartbeat', error: cause, times: 1 });
    else {
      await using client = new Client(servers.bootstrap);
      const memberIds = (await consumer.describeGroup()).members.map(({ memberId }) => memberId);
      await client.admin.removeMembersFromConsumerGroup('g', { memberIds });
    }
    await expect.poll(() => lookups.requests, polling).not.toHaveLength(0);
    await servers.produce('t', [{ value: 'meanwhile' }]);
    lookups.remove();
    await expect.poll(() => values, polling).toEqual(['first', 'meanwhile']);
  },
);

test('disconnect() abandons the sends that make no progress, although retries remain', async () => {
  const patient = { retries: 1_000_000 };
  await start(ours, { retry: patient });
  const producer = new ours.Kafka({ brokers: servers.bootstrapBrokers, logLevel: 0, retry: patient }).producer();
  const send = (topic: string) => producer.send({ topic, messages: [{ value: 'x' }] });
  await producer.connect();
  await send('t');
  servers.kill(1);
  const outcomes = Promise.allSettled([send('t'), send('unknown')]);
  const disconnected = Promise.all([producer.disconnect(), consumer.disconnect()]);
  const { monotonic } = realTime;
  using _ = vi.spyOn(realTime, 'monotonic').mockImplementation(() => monotonic() + 20_000);
  await disconnected;
  const abandoned = { reason: { cause: { code: 'CLOSED' } } };
  expect(await outcomes).toMatchObject([abandoned, abandoned]);
});
