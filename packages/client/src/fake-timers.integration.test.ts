import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Kafka } from './kafka.ts';

test('the client and an in-process cluster work under fake timers', async () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  const { timestamp } = await kafka.producer({ lingerMs: 1 }).send('orders', { value: 'pizza' });
  const seen: string[] = [];
  const consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
  await consumer.run(({ value }) => void seen.push(String(value)));
  expect(seen).toEqual(['pizza']);
  expect(timestamp).toBeGreaterThan(0);
  expect(vi.getTimerCount()).toBe(0);
});
