import { expect, test } from 'vitest';
import { Batch } from './batch.ts';
import { PartitionQueue } from './partition-queue.ts';

test('the initial buffer size of a batch follows the size of the previous batch, up to 64 KiB', () => {
  const queue = new PartitionQueue('t', 0);
  const expectedAfter = (valueBytes: number): number => {
    const batch = new Batch(0);
    batch.append({ key: null, value: Buffer.alloc(valueBytes), headers: [], timestamp: 0 }, 1_000_000);
    queue.add(batch);
    queue.send(1, undefined);
    queue.settled(batch, { delivered: true });
    return queue.expectedBytes;
  };
  expect(queue.expectedBytes).toBe(0);
  expect(expectedAfter(20_000)).toBeGreaterThan(20_000);
  expect(expectedAfter(10)).toBeLessThan(100);
  expect(expectedAfter(500_000)).toBe(64 * 1024);
});

test('the retry backoff applies only while the leader is unchanged', () => {
  const queue = new PartitionQueue('t', 0);
  const batch = new Batch(0);
  queue.add(batch);
  queue.send(1, undefined);
  queue.failed(batch, 'same', 500);
  expect([1, 2].map((leader) => queue.isBackingOff(leader, 100))).toEqual([true, false]);
  expect(queue.isBackingOff(1, 500)).toBe(false);
});

test('the parts of a split batch are retried in order, even if their requests fail in another order', () => {
  const queue = new PartitionQueue('t', 0);
  const batch = new Batch(0);
  const parts = [new Batch(1), new Batch(2)];
  queue.add(batch);
  queue.split(batch, parts);
  for (const part of parts.map(() => queue.send(1, undefined)).toReversed()) queue.failed(part, 'same', 0);
  expect(queue.batches.map(({ createdAt }) => createdAt)).toEqual([1, 2]);
});

test.each(['in flight', 'retried'])('no batch follows an overtaken batch that is %s', (state) => {
  const queue = new PartitionQueue('t', 0);
  for (let count = 0; count < 5; count++) queue.add(new Batch(0));
  const send = (): Batch => queue.send(1, { producerId: 7, epoch: 0 });
  queue.settled(send(), { delivered: true });
  const earlier = send();
  const later = send();
  if (state === 'retried') queue.failed(earlier, 'same', 0);
  queue.settled(later, { delivered: true });
  if (state === 'retried') send();
  expect(queue.maySend(1, 0)).toBe(false);
  queue.settled(earlier, { delivered: true });
  send();
  expect(queue.maySend(1, 0)).toBe(true);
});
