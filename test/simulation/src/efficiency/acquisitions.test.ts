/** Tests that share consumers and queue workers download each record once, and before its lock expires. */
import { hash } from 'node:crypto';
import type { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LinkedCluster, type LinkShape } from './linked-cluster.ts';

const local = { rttMs: 0.2, mbitPerSecond: 10_000 };
const slow = { rttMs: 300, mbitPerSecond: 0.128 };
const proxied = { ...slow, windowBytes: 4_000_000 };

function start(shape: LinkShape) {
  const cluster = new LinkedCluster(1, {
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
  });
  cluster.shape('near', 'n1', local);
  return { cluster, near: cluster.client('near'), far: cluster.client('far'), ...cluster.shape('far', 'n1', shape) };
}

async function fillTopic(kafka: Kafka, values: string[], compression = 'producer'): Promise<void> {
  await kafka.admin.createTopics({ t: { partitions: 1, config: { 'compression.type': compression } } });
  await kafka.admin.alterConfig({ group: 'g' }, { 'share.auto.offset.reset': 'earliest' });
  const records = values.map((value) => ({ value }));
  await kafka.producer().send('t', records);
}

test.for([
  { ...local, concurrency: 4, compression: 'uncompressed' },
  { ...local, concurrency: 4, compression: 'lz4' },
  { ...slow, concurrency: 200, compression: 'uncompressed' },
  { ...slow, concurrency: 200, compression: 'lz4' },
])(
  'a share consumer at $mbitPerSecond Mbit/s downloads each record of large $compression batches once',
  async ({ concurrency, compression, ...shape }) => {
    const { cluster, near, far, back } = start(shape);
    const values = Array.from({ length: 220 }, (_, n) => hash('shake256', `${n}`, { outputLength: 2500 }));
    await cluster.run(() => fillTopic(near, values, compression));
    const received: string[] = [];
    const consumer = far.shareConsumer({ group: 'g', topics: ['t'] });
    await cluster.run(() =>
      consumer.run(
        ({ value }) => {
          if (received.push(String(value)) === values.length) consumer.stop();
        },
        { concurrency },
      ),
    );
    expect(received).toEqual(values);
    expect(back.sentBytes / 1_100_000).toBeLessThan(1.05);
  },
);

test.for([
  { what: 'many jobs', shape: slow, count: 50, bytes: 20_000 },
  { what: 'many jobs through a proxy', shape: proxied, count: 50, bytes: 20_000 },
  { what: 'jobs that each take longer than their lock', shape: slow, count: 2, bytes: 700_000 },
])('a worker downloads $what once at 128 kbit/s', async ({ shape, count, bytes }) => {
  const { cluster, near, far, back } = start(shape);
  const queue = near.queue('jobs');
  await cluster.run(() => Promise.all(Array.from({ length: count }, () => queue.add('x'.repeat(bytes)))));
  const attempts: number[] = [];
  const problems: unknown[] = [];
  const worker = far.queue('jobs').work(() => cluster.sleep(5000), {
    concurrency: 50,
    onCompleted: ({ attempt }) => void attempts.push(attempt),
    onError: (error) => void problems.push(error),
  });
  await cluster.run(async () => {
    for (let waiting = count; attempts.length < count; await cluster.sleep(2000)) {
      problems.push(...worker.health().problems);
      const before = waiting;
      ({ waiting } = must(await queue.describe()));
      expect(waiting, 'no job returns to the queue').toBeLessThanOrEqual(before);
    }
  });
  expect({ problems, attempts }).toEqual({ problems: [], attempts: Array(count).fill(1) });
  expect(back.sentBytes / count / bytes).toBeLessThan(1.05);
});
