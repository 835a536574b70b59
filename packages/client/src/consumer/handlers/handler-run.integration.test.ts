import { createNodeWorld, silentLogger, type World } from '@tidelog/base';
import { createCluster } from '@tidelog/testing';
import prometheus from 'prom-client';
import { expect, test } from 'vitest';
import { Kafka } from '../../kafka.ts';
import { json } from '../../serde/serde.ts';
import { topic } from '../../serde/topic.ts';
import type { Message } from '../message.ts';

test('writes failed messages unchanged to the dead-letter topic and continues', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  const values = ['1', 'invalid JSON', '3', '4'];
  await kafka.admin.createTopics({ orders: { partitions: 1 }, failed: { partitions: 1 } });
  await kafka.producer().send(
    'orders',
    values.map((value) => ({ key: 'k', value, headers: { from: 'shop' } })),
  );
  const orders = topic('orders', { value: json<number>() });
  const consumer = kafka.consumer({ group: 'billing', topics: [orders], stopAtEnd: true });
  const handled: number[] = [];
  const reported: number[] = [];
  const handle = ({ value }: { readonly value: number }): void => {
    handled.push(value);
    if (value === 3) throw new Error('order not found');
  };
  const onFailed = (_: unknown, { offset }: { readonly offset: number }): void => void reported.push(offset);
  await consumer.run(handle, { attempts: 2, deadLetter: 'failed', onFailed });
  expect(handled).toEqual([1, 3, 3, 4]);
  expect(reported).toEqual([1, 2]);
  await consumer.close();
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 4 } });

  const failed: object[] = [];
  for await (const { key, value, headers } of kafka.consumer({ topics: ['failed'], stopAtEnd: true })) {
    failed.push({ key: key?.toString(), value: value?.toString(), ...headers.toJSON() });
  }
  const common = { key: 'k', from: 'shop', 'dead-letter-topic': 'orders', 'dead-letter-partition': '0' };
  expect(failed).toMatchObject([
    { ...common, value: 'invalid JSON', 'dead-letter-offset': '1', 'dead-letter-attempts': '1' },
    { ...common, value: '3', 'dead-letter-attempts': '2', 'dead-letter-error': 'order not found' },
  ]);
});

test('a dead letter has the current time, names its group and cause, and is logged and counted', async () => {
  await using cluster = await createCluster({ topics: { orders: { config: { 'retention.ms': -1 } } } });
  const register = new prometheus.Registry();
  const warnings: object[] = [];
  const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) };
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger, metrics: { ...prometheus, register } });
  const startedAt = Date.now();
  await kafka.producer().send('orders', { value: 'old', timestamp: 1000 });
  const err = new Error('long '.repeat(1000), { cause: new Error('ECONNREFUSED') });
  const consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
  await consumer.run(() => Promise.reject(err), { deadLetter: 'failed' });

  const [letter] = await Array.fromAsync(kafka.consumer({ topics: ['failed'], stopAtEnd: true }));
  expect(letter?.timestamp).toBeGreaterThanOrEqual(startedAt);
  expect(letter?.headers.toJSON()).toMatchObject({ 'dead-letter-timestamp': '1000', 'dead-letter-group': 'billing' });
  expect(letter?.headers.get('dead-letter-error')).toContain('ECONNREFUSED');
  expect(warnings).toContainEqual(expect.objectContaining({ deadLetter: 'failed', offset: 0, err }));
  const counter = await register.getSingleMetricAsString('kafka_consumer_dead_letters_total');
  expect(counter).toContain('group="billing",topic="orders"} 1');
});

test('a dead letter keeps the first 100,000 headers and adds its own', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  const headers = Array.from({ length: 100_001 }, (_, i) => [i < 100_000 ? 'a' : 'omitted', ''] as const);
  await kafka.producer().send('orders', { value: 'v', headers });
  const fail = (): void => {
    throw new Error('failed');
  };
  await kafka.consumer({ topics: ['orders'], stopAtEnd: true }).run(fail, { attempts: 1, deadLetter: 'failed' });
  const tails: string[][] = [];
  for await (const message of kafka.consumer({ topics: ['failed'], stopAtEnd: true })) {
    tails.push([...message.headers].slice(99_999, 100_001).map(([name]) => name));
  }
  expect(tails).toEqual([['a', 'dead-letter-topic']]);
});

test('a seek discards queued messages and moves the committed offset back', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 1 } });
  await kafka.producer().send(
    'orders',
    ['a', 'b', 'c', 'd', 'e'].map((value) => ({ key: 'k', value })),
  );
  const consumer = kafka.consumer({ group: 'again', topics: ['orders'] });
  const abort = new AbortController();
  const handled: string[] = [];
  const handle = async ({ value }: Message): Promise<void> => {
    const count = handled.push(value?.toString() ?? '');
    if (count === 1) consumer.seek('orders', 0, 3);
    if (count === 3) {
      await consumer.commit();
      consumer.seek('orders', 0, 0);
    }
    if (count === 5) abort.abort();
  };
  await consumer.run(handle, { orderBy: 'key', concurrency: 2, signal: abort.signal });
  expect(handled).toEqual(['a', 'd', 'e', 'a', 'b']);
  await consumer.close();
  expect(await kafka.admin.committedOffsets('again')).toEqual({ orders: { 0: 2 } });
});

test('run rejects an invalid concurrency', async () => {
  await using kafka = new Kafka('localhost:1');
  const consumer = kafka.consumer({ topics: ['orders'] });
  await expect(consumer.run(() => undefined, { concurrency: 0 })).rejects.toThrow('Invalid concurrency 0');
});

test('close does not wait for a pending retry backoff', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  const world = createNodeWorld();
  let isPause = false;
  const timers: World['timers'] = {
    endOfTurn: (callback) => world.timers.endOfTurn(callback),
    // Make the retry backoff timer never fire.
    after: (ms, callback) => {
      const timer = isPause ? { cancel: () => undefined } : world.timers.after(ms, callback);
      isPause = false;
      return timer;
    },
  };
  await using kafka = new Kafka({ brokers: cluster.bootstrap, world: { ...world, timers } });
  await kafka.producer().send('orders', { value: 'pizza' });
  const consumer = kafka.consumer({ group: 'hasty', topics: ['orders'] });
  const hasFailed = Promise.withResolvers<void>();
  const run = consumer.run(
    () => {
      isPause = true;
      hasFailed.resolve();
      throw new Error('temporary failure');
    },
    { attempts: 2 },
  );
  await hasFailed.promise;
  await consumer.close();
  await run;
  expect(await kafka.admin.committedOffsets('hasty')).toEqual({ orders: { 0: 0 } });
});

test.each(['resume', 'close'])(
  'pausing a partition holds back its messages in the per-key queues until %s',
  async (way) => {
    await using cluster = await createCluster({ brokers: 1 });
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ orders: { partitions: 2 } });
    const producer = kafka.producer();
    // Use more messages than the limit of 1,000 that may wait for an earlier message with the same key.
    const offsets = Array.from({ length: 1100 }, (_, i) => i);
    await producer.send(
      'orders',
      offsets.map(() => ({ key: 'k', value: 'v', partition: 0 })),
    );
    const consumer = kafka.consumer({ group: 'paused', topics: ['orders'], partitions: [0, 1] });
    const handled: [number[], number[]] = [[], []];
    const handle = ({ partition, offset }: Message): void => {
      handled[partition]?.push(offset);
      if (partition === 0 && offset === 0) consumer.pause('orders', 0);
    };
    const run = consumer.run(handle, { orderBy: 'key', concurrency: 2 });
    await expect.poll(() => handled[0].length).toBeGreaterThan(0);
    await producer.send('orders', { value: 'other', partition: 1 });
    await expect.poll(() => handled[1]).toEqual([0]);
    expect(handled[0]).toHaveLength(1);
    if (way === 'resume') {
      consumer.resume('orders', 0);
      await expect.poll(() => handled[0]).toEqual(offsets);
    }
    await consumer.close();
    await run;
    expect(await kafka.admin.committedOffsets('paused')).toEqual({ orders: { 0: handled[0].length, 1: 1 } });
  },
);
