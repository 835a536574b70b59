import { silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Kafka } from '../../kafka.ts';
import type { Message } from '../message.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 1 })));
afterAll(async () => await servers[Symbol.asyncDispose]());

const offsetsOf = (messages: readonly Message[]): number[] => messages.map(({ offset }) => offset);

async function filled(kafka: Kafka, topic: string, count: number): Promise<void> {
  await kafka.admin.createTopics({ [topic]: { partitions: 1 } });
  await kafka.producer().send(
    topic,
    Array.from({ length: count }, (_, i) => ({ value: `${i}` })),
  );
}

test('runBatches commits the messages marked as processed and redelivers the rest', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await filled(kafka, 'parts', 10);
  const consumer = kafka.consumer({ group: 'parts', topics: ['parts'], stopAtEnd: true });
  const seen: number[][] = [];
  const run = consumer.runBatches((batch) => {
    seen.push(offsetsOf(batch.messages));
    batch.markProcessed(seen.length === 1 ? 3 : 5);
    if (seen.length === 1) batch.redeliverUnprocessed();
    else throw new Error('enough');
  });
  await expect(run).rejects.toThrow('enough');
  expect(seen).toEqual([
    [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
    [4, 5, 6, 7, 8, 9],
  ]);
  await consumer.commit();
  expect(await kafka.admin.committedOffsets('parts')).toEqual({ parts: { 0: 6 } });
  await consumer.runBatches((batch) => void seen.push(offsetsOf(batch.messages)));
  expect(seen.at(-1)).toEqual([6, 7, 8, 9]);
});

test('a seek makes the current batch stale, and completing it does not move the position', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await filled(kafka, 'stale', 5);
  const consumer = kafka.consumer({ topics: ['stale'], stopAtEnd: true });
  const seen: number[][] = [];
  await consumer.runBatches((batch) => {
    seen.push(offsetsOf(batch.messages));
    expect(batch.isStale).toBe(false);
    if (seen.length > 1) return;
    consumer.seek('stale', 0, 3);
    expect(batch.isStale).toBe(true);
  });
  expect(seen).toEqual([
    [0, 1, 2, 3, 4],
    [3, 4],
  ]);
});

test('commit stores explicit offsets and rejects an unassigned partition', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await filled(kafka, 'exact', 5);
  const consumer = kafka.consumer({ group: 'exact', topics: ['exact'], commit: 'manual' });
  for await (const _ of consumer) break;
  await consumer.commit([{ topic: 'exact', partition: 0, offset: 4, metadata: 'manual commit' }]);
  await expect(consumer.commit([{ topic: 'exact', partition: 7, offset: 4 }])).rejects.toThrow(
    'is not assigned to this consumer',
  );
  await consumer.close();
  expect(await kafka.admin.committedOffsets('exact')).toEqual({ exact: { 0: 4 } });
});

test.each(['leave', 'break', 'throw'])(
  'with a full buffer, the consumer redelivers messages abandoned by %s',
  async (way) => {
    await using kafka = new Kafka(servers.bootstrap);
    await filled(kafka, way, 3);
    const consumer = kafka.consumer({ topics: [way], partitionFetchBytes: 1, stopAtEnd: true });
    if (way === 'break') for await (const _ of consumer.batches({ maxMessages: 1 })) break;
    if (way === 'throw') await expect(consumer.run(() => Promise.reject(new Error('no')))).rejects.toThrow('no');
    const seen: number[] = [];
    let mustLeave = way === 'leave';
    const run = consumer.runBatches(
      (batch) => {
        if (mustLeave) batch.redeliverUnprocessed();
        else seen.push(...offsetsOf(batch.messages));
        mustLeave = false;
      },
      { maxMessages: 1 },
    );
    await expect.poll(() => seen).toEqual([0, 1, 2]);
    await run;
  },
);

test('a retry receives the unprocessed messages although the handler has drained its array', async () => {
  await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
  await filled(kafka, 'drained', 4);
  const seen: number[][] = [];
  await kafka.consumer({ topics: ['drained'], stopAtEnd: true }).runBatches(
    (batch) => {
      if (seen.push(offsetsOf((batch.messages as Message[]).splice(0))) > 1) return;
      batch.markProcessed(0);
      throw new Error('database unavailable');
    },
    { attempts: 2 },
  );
  expect(seen).toEqual([
    [0, 1, 2, 3],
    [1, 2, 3],
  ]);
});

test('the messages of a failed batch are retried in offset order although the handler has reordered them', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  await filled(kafka, 'reordered', 3);
  const consumer = kafka.consumer({ group: 'reordered', topics: ['reordered'] });
  const saved: number[] = [];
  await consumer.runBatches(
    ({ messages }) => {
      if ((messages as Message[]).reverse().length > 1) throw new Error('constraint violation');
      saved.push(...offsetsOf(messages));
      consumer.stop();
    },
    { onFailed: () => undefined },
  );
  await consumer.close();
  expect([saved, await kafka.admin.committedOffsets('reordered')]).toEqual([[0], { reordered: { 0: 1 } }]);
});

test('an outage does not keep a large batch of every partition in memory, and all continue after it', async () => {
  await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger });
  const partitions = 12;
  await kafka.admin.createTopics({ outage: { partitions } });
  const value = Buffer.alloc(8 * 1024 * 1024);
  const producer = kafka.producer({ compression: 'zstd', maxRequestBytes: 2 * value.length });
  for (let partition = 0; partition < partitions; partition++) await producer.send('outage', { partition, value });
  const started = new Set<number>();
  let startedInOutage: number | undefined;
  await kafka.consumer({ topics: ['outage'], stopAtEnd: true }).runBatches(
    ({ partition, attempt }) => {
      started.add(partition);
      if (started.size >= 8 && attempt > 20) startedInOutage ??= started.size;
      if (startedInOutage === undefined) throw new Error('database unavailable');
    },
    { attempts: Infinity, backoff: () => 20 },
  );
  expect([startedInOutage, started.size]).toEqual([8, partitions]);
});
