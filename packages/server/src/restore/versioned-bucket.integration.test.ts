/** In a versioned bucket, a listing from the start of a prefix can take minutes. Here it never completes. */
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

function stallFullListings(bucket: MemoryBucket): void {
  bucket.intercept = ({ operation, key, after }) =>
    operation === 'list' && key !== 'generations/' && after === undefined ? new Promise(() => undefined) : undefined;
}

async function startWithOrders(bucket: MemoryBucket): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.start(bucket, 1, { 'remote.gc.delay.ms': 200 });
  await cluster.kafka.admin.createTopics({ orders: {} });
  await cluster.produce('orders', numbers(0, 3));
  await cluster.backedUp();
  return cluster;
}

test('checkpoints resume after a restart without a full listing', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await startWithOrders(bucket);
  cluster.kill();
  stallFullListings(bucket);
  await cluster.start();
  await cluster.backedUp();
});

test('a topic is restored without a full listing', async () => {
  const bucket = new MemoryBucket();
  await using cluster = await startWithOrders(bucket);
  const passes = () => bucket.requests.filter(({ key, after }) => key === 'checkpoints/' && after === undefined).length;
  await eventually(passes).toBeGreaterThan(passes() + 1);
  stallFullListings(bucket);
  expect(await cluster.restoreTopic('orders', { newName: 'copy' })).toBe('');
  expect(await cluster.consume('copy')).toEqual(numbers(0, 3));
});

test('a restore needs one full listing, and the start and the promotion need none', async () => {
  const bucket = new MemoryBucket();
  await using original = await startWithOrders(bucket);
  original.kill();
  bucket.intercept = ({ key }) => (key === 'checkpoints/' ? stallFullListings(bucket) : undefined);
  await using restored = await BackedUpCluster.restore(bucket, 1, { promotes: false, isForced: false });
  expect(await restored.consume('orders')).toEqual(numbers(0, 3));
  expect(await restored.promote()).toBe('');
  await restored.backedUp();
});
