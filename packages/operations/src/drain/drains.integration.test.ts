import { Kafka } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Drains } from './drains.ts';

test('Drains reports the progress of reassignments that another process started', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  const { admin } = kafka;
  await admin.createTopics({ orders: { partitions: 2, replicationFactor: 3 } });
  await admin.alterPartitionReassignments({ orders: { 0: [1, 3], 1: [2, 3] } });
  await expect.poll(() => admin.listPartitionReassignments(), { timeout: 30_000 }).toEqual({});
  const drains = new Drains(kafka);
  expect(await drains.read(new Set())).toEqual([]);
  const drained = new Set([3]);
  expect(await drains.read(drained)).toMatchObject([{ nodeId: 3, left: 2, moved: 0, inProgress: 0, reasons: [] }]);
  await admin.alterPartitionReassignments({ orders: { 0: [1, 2], 1: [2, 1] } });
  await expect
    .poll(() => drains.read(drained), { timeout: 30_000 })
    .toMatchObject([{ left: 0, moved: 2, bytes: 0, reasons: [] }]);
});
