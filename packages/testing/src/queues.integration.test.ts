/** Tests share groups and job queues with the kit's clock, waits and reset. */
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import { createCluster, type TestCluster } from './index.ts';

const connect = (cluster: TestCluster): Kafka =>
  new Kafka({ brokers: cluster.bootstrap, logger: silentLogger, retryBackoffMs: 1 });
const hourMs = 3_600_000;

test('an advance makes delayed jobs and retries due, and a later job is delayed from the new time', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue<string>('jobs', { backoff: () => hourMs });
  const runs: string[] = [];
  await using _ = queue.work(({ value, attempt }) => {
    runs.push(`${value} ${attempt}`);
    if (value === 'flaky' && attempt === 1) throw new Error('try later');
  });
  const runsAfter = async (minutes: number): Promise<string[]> => {
    await cluster.clock.advance({ minutes });
    await cluster.waitForGroup('jobs');
    return runs.splice(0);
  };
  await queue.add('flaky');
  await queue.add('delayed', { delayMs: 2 * hourMs });
  expect(await runsAfter(0)).toEqual(['flaky 1']);
  expect(await runsAfter(60)).toEqual(['flaky 2']);
  expect(await runsAfter(60)).toEqual(['delayed 1']);
  await queue.add('later', { delayMs: hourMs });
  expect(await runsAfter(30)).toEqual([]);
  expect(await runsAfter(30)).toEqual(['later 1']);
});

test('an advance fires each schedule once, and ends the window of a rate limit', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue<string>('jobs');
  for (const _ of [1, 2]) await queue.schedule('hourly', 'report', { everyMs: hourMs, name: 'report' });
  await queue.setLimits({ rate: { max: 1, perMs: hourMs / 2 } });
  const runs: string[] = [];
  queue.work(({ name }) => runs.push(name));
  for (const hours of [1, 24]) {
    await cluster.clock.advance({ hours });
    await cluster.waitForGroup('jobs');
  }
  await queue.unschedule('hourly');
  await queue.add('limited', { name: 'limited' });
  await cluster.clock.advance({ minutes: 10 });
  expect((await queue.describe())?.oldestDueAgeMs).toBeGreaterThanOrEqual(600_000);
  await cluster.clock.advance({ hours: 1 });
  await cluster.waitForGroup('jobs');
  expect(runs).toEqual(['report', 'report', 'limited']);
});

test('a worker continues after a reset', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue('jobs');
  const ran = Promise.withResolvers();
  await queue.work(ran.resolve).ready();
  await cluster.reset();
  await queue.add('job');
  expect(await ran.promise).toMatchObject({ value: 'job' });
});

test('a running job keeps its lock during an advance, and a timeout reports it', async () => {
  await using cluster = await createCluster();
  await using kafka = connect(cluster);
  const queue = kafka.queue<string>('jobs');
  const started = Promise.withResolvers<void>();
  const finished = Promise.withResolvers<void>();
  let runs = 0;
  const handler = async (): Promise<void> => {
    runs++;
    started.resolve();
    await finished.promise;
  };
  await using _ = queue.work(handler, { concurrency: 2 });
  await queue.add('slow');
  await started.promise;
  await cluster.clock.advance({ days: 30 });
  const explanation = () => cluster.waitForGroup('jobs', { timeoutMs: 0 }).then(() => 'resolved', String);
  await expect.poll(explanation, { timeout: 30_000 }).toContain('jobs: 0 waiting, 1 active');
  finished.resolve();
  await cluster.waitForGroup('jobs');
  expect(runs).toBe(1);
});

test('a reset discards the state of share groups', async () => {
  await using cluster = await createCluster({ topics: { t: { records: [{ value: 'a' }] } } });
  for (let round = 0; round < 2; round++) {
    if (round > 0) await cluster.reset();
    await using kafka = connect(cluster);
    await kafka.admin.alterConfig({ group: 'g' }, { 'share.auto.offset.reset': 'earliest' });
    const deliveries: number[] = [];
    void kafka
      .shareConsumer({ group: 'g', topics: ['t'] })
      .run(({ deliveryCount }) => void deliveries.push(deliveryCount));
    await cluster.waitForGroup('g', { members: 1 });
    expect(deliveries).toEqual([1]);
  }
});
