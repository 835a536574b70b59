import { Kafka, UnrecoverableError } from '@tidelog/client';
import { createNodeWorld } from '@tidelog/base';
import { allVisible } from '@tidelog/operations';
import { createCluster } from '@tidelog/testing';
import { expect, test, vi } from 'vitest';
import { Traffic } from './traffic.ts';

test('produce throughput is reported by topic, only for topics that the viewer may describe', async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ busy: {}, hidden: {}, idle: {} });
  const traffic = new Traffic(kafka, 20);
  const producer = kafka.producer();
  const seen = async (): Promise<readonly string[]> => {
    await Promise.all(['busy', 'hidden'].map((topic) => producer.send(topic, { value: 'x' })));
    return traffic.read(allVisible).topics.map(({ name }) => name);
  };
  await expect.poll(seen, { timeout: 60_000 }).toEqual(expect.arrayContaining(['busy', 'hidden']));
  const { topics, records, times } = traffic.read({ canDescribe: (_, name) => name !== 'hidden' });
  expect(topics.map(({ name }) => name)).toEqual(['busy']);
  expect(records).toEqual(topics[0]?.recent.length === times.length ? topics[0].recent : expect.any(Array));
  traffic.close();
});

test('consume throughput and lag history are derived from committed offsets', async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ read: {} });
  const traffic = new Traffic(kafka, 20);
  const producer = kafka.producer();
  const value = 'x'.repeat(1000);
  await Promise.all(Array.from({ length: 20 }, () => producer.send('read', { value })));
  await kafka.admin.alterConsumerGroupOffsets('slow', { read: 'earliest' });
  const lags = (): readonly number[] => traffic.groupHistory('slow', allVisible).lag;
  await expect.poll(lags, { timeout: 60_000 }).toContain(20);
  await kafka.admin.alterConsumerGroupOffsets('slow', { read: 'latest' });
  await expect.poll(lags, { timeout: 60_000 }).toContain(0);
  const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
  const bytesPerRecord = (): number => {
    const { recordsRead, bytesRead } = traffic.read(allVisible);
    return sum(bytesRead) / sum(recordsRead);
  };
  await expect.poll(bytesPerRecord, { timeout: 60_000 }).toBeGreaterThan(1000);
  expect(bytesPerRecord()).toBeLessThan(1200);
  traffic.close();
});

test('the first request gets the history that was sampled while the console was not in use', async () => {
  await using cluster = await createCluster();
  const world = createNodeWorld();
  await using kafka = new Kafka({ brokers: cluster.bootstrap, world });
  await kafka.producer().send('orders', { value: 'x' });
  await kafka.admin.alterConsumerGroupOffsets('slow', { orders: 'earliest' });
  const idleMs = 3_600_001;
  const timers = vi.spyOn(world.timers, 'after');
  const traffic = new Traffic(kafka, 20);
  traffic.sampleWhileIdle(idleMs);
  await expect.poll(() => timers.mock.calls.some(([delayMs]) => delayMs === idleMs), { timeout: 60_000 }).toBe(true);
  expect(traffic.read(allVisible).times).toHaveLength(2);
  expect(traffic.groupHistory('slow', allVisible).lag).toEqual([1, 1, 1]);
  // The request ends the idle pause.
  await expect.poll(() => traffic.read(allVisible).times.length, { timeout: 60_000 }).toBeGreaterThan(2);
  traffic.close();
});

test("a queue's history has its own completed jobs and failed attempts", async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  const queue = kafka.queue<string>('emails');
  await queue.addBulk(['good', 'good', 'bad'].map((value) => ({ value })));
  await kafka.queue('idle').add('a');
  const send = ({ value }: { value: string }): void => {
    if (value === 'bad') throw new UnrecoverableError('bounced');
  };
  await using _ = queue.work(send, { onFailed: () => undefined });
  const traffic = new Traffic(kafka, 20);
  const latest = (name: string) => {
    const { completedPerMinute, failedPerMinute } = traffic.queueHistory(name);
    return [completedPerMinute.at(-1), failedPerMinute.at(-1)];
  };
  await expect.poll(() => latest('emails'), { timeout: 60_000 }).toEqual([2, 1]);
  expect(latest('idle')).toEqual([0, 0]);
  traffic.close();
});
