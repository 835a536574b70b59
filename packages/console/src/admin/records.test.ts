import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { corruptFirstSegment } from '../testing/corruption.ts';
import { readRecords } from './records.ts';

test('a read by time is empty if no record is that recent, and fails if the lookup fails', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.producer().send(
    'orders',
    [1000, 2000, 3000].map((timestamp) => ({ value: 'a', timestamp })),
  );
  const countFrom = async (time: number): Promise<number> => {
    return (await readRecords(kafka, { topic: 'orders', time, limit: 50 })).records.length;
  };
  expect.soft(await Promise.all([1000.5, -1, -1000, 4000, 1e30].map(countFrom))).toEqual([2, 3, 3, 0, 0]);

  corruptFirstSegment(servers, 'orders-0');
  expect(await countFrom(4000)).toBe(0);
  await expect(countFrom(2000)).rejects.toMatchObject({ code: 'LEADER_NOT_AVAILABLE', retriable: true });
});

test('a page is marked incomplete while a partition has no leader', async () => {
  await using servers = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 3, replicationFactor: 1 } });
  const isComplete = async (): Promise<boolean> =>
    (await readRecords(kafka, { topic: 'orders', limit: 50 })).isComplete;
  await expect.poll(isComplete).toBe(true);
  await servers.stop(3);
  expect(await isComplete()).toBe(false);
});

test('a record with very many headers is returned with the first hundred', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  const headers = Array.from({ length: 50_000 }, () => ['', ''] as const);
  await kafka.producer().send('orders', { value: 'a', headers });
  const [record] = (await readRecords(kafka, { topic: 'orders', limit: 50, text: 'a' })).records;
  expect([record?.headers.length, record?.omittedHeaders]).toEqual([100, 49_900]);
});

test('a page is limited by the decompressed size of its records, including their headers', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  const producer = kafka.producer({ compression: 'zstd' });
  const headers = [['large', Buffer.alloc(900_000)] as const];
  for (let i = 0; i < 30; i++) await producer.send('orders', { value: 'a', headers });
  const { records, isComplete } = await readRecords(kafka, { topic: 'orders', limit: 50 });
  expect(records.length).toBeLessThan(30);
  expect(isComplete).toBe(false);
});
