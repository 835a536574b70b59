import { Kafka } from '@tidelog/client';
import { allowAll } from '@tidelog/security';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { corruptFirstSegment } from '../testing/corruption.ts';
import { deleteOffsets, resetOffsets } from './group-routes.ts';
import { Viewer } from './viewer.ts';

test('a reset to a time gives the end offset if no record is that recent, and fails if the lookup fails', async () => {
  await using servers = await createCluster({ storage: 'disk' });
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.producer().send(
    'orders',
    [1000, 2000, 3000].map((timestamp) => ({ value: 'a', timestamp })),
  );
  const viewer = new Viewer({ authorizer: allowAll, principal: 'User:ANONYMOUS' }, '127.0.0.1');
  const offsetFor = async (time: number): Promise<number | undefined> => {
    const reset = { topics: ['orders'], to: 'time', time, dryRun: true } as const;
    return (await resetOffsets(kafka, { groupId: 'billing', reset }, viewer))[0]?.after;
  };
  expect.soft(await Promise.all([1000.5, -1, -1000, 4000, 1e30].map(offsetFor))).toEqual([1, 0, 0, 3, 3]);

  corruptFirstSegment(servers, 'orders-0');
  expect(await offsetFor(4000)).toBe(3);
  await expect(offsetFor(2000)).rejects.toMatchObject({
    retriable: true,
    message: expect.stringContaining('orders-0'),
  });
});

test('a shift is rejected and commits nothing if the group has no committed offset for a partition', async () => {
  await using servers = await createCluster({ storage: 'disk' });
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 2 } });
  const records = Array.from({ length: 100 }, (_, i) => ({ value: 'a', partition: i % 2 }));
  await kafka.producer().send('orders', records);
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 30 } });
  const viewer = new Viewer({ authorizer: allowAll, principal: 'User:ANONYMOUS' }, '127.0.0.1');
  const reset = { to: 'shift', shift: -10, dryRun: false } as const;
  await expect(resetOffsets(kafka, { groupId: 'billing', reset }, viewer)).rejects.toMatchObject({
    code: 'INVALID_REQUEST',
    message: expect.stringContaining('orders-1: group billing has no committed offset'),
  });
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 30 } });
});

test('a reset or a deletion of one partition leaves the other offsets unchanged', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 2 }, refunds: { partitions: 2 } });
  await kafka.producer().send(
    'orders',
    [0, 1].map((partition) => ({ value: 'a', partition })),
  );
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: 'earliest', refunds: 'earliest' });
  const viewer = new Viewer({ authorizer: allowAll, principal: 'User:ANONYMOUS' }, '127.0.0.1');
  const skip = (scope: object) =>
    resetOffsets(kafka, { groupId: 'billing', reset: { to: 'shift', shift: 1, dryRun: false, ...scope } }, viewer);
  await expect(skip({ partition: 1 })).rejects.toThrow('requires exactly one topic');
  await expect(skip({ topics: ['orders'], partition: 2 })).rejects.toThrow('has no partition 2');
  await skip({ topics: ['orders'], partition: 1 });
  await deleteOffsets(kafka, { groupId: 'billing', topic: 'refunds', partition: 0 }, viewer);
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 0, 1: 1 }, refunds: { 1: 0 } });
  await deleteOffsets(kafka, { groupId: 'billing', topic: 'orders' }, viewer);
  expect(await kafka.admin.committedOffsets('billing')).toEqual({ refunds: { 1: 0 } });

  await kafka.admin.alterShareGroupOffsets('packers', { orders: { 0: 0, 1: 0 } });
  const ofShareGroup = { groupId: 'packers', topic: 'orders' };
  await expect(deleteOffsets(kafka, { ...ofShareGroup, partition: 0 }, viewer)).rejects.toThrow('for a whole topic');
  await deleteOffsets(kafka, ofShareGroup, viewer);
  expect(await kafka.admin.listShareGroupOffsets(['packers'])).toEqual({ packers: {} });
});
