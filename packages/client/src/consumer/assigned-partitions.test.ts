import { Chunks, must } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { topic } from '../serde/topic.ts';
import { AssignedPartitions, defaultBufferLimits } from './assigned-partitions.ts';
import { PartitionBuffer } from './partition-buffer.ts';

function assigned(count: number, maxBufferedBytes = Infinity, now = () => 0): AssignedPartitions {
  const buffers = new AssignedPartitions(now, { ...defaultBufferLimits, maxBufferedBytes });
  buffers.add(Array.from({ length: count }, (_, partition) => new PartitionBuffer(topic('orders'), partition, 0)));
  for (const buffer of buffers.all) buffer.seek(0);
  buffers.take(1);
  return buffers;
}

/** Buffers one batch with records of about 100 bytes. */
function fill(buffers: AssignedPartitions, partition: number, count: number): PartitionBuffer {
  const buffer = must(buffers.get('orders', partition));
  const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.alloc(90), timestamp: 0 }));
  buffer.accept(
    { records: Chunks.of(buildBatch({ records, baseOffset: buffer.position })), abortedTransactions: null },
    { isReadCommitted: false, fetchedBytes: 0, maxBufferedBytes: Infinity },
  );
  return buffer;
}

test('delivery visits no idle partition, and visits a busy one again only when it is offered', () => {
  const buffers = assigned(1000);
  const visited: number[] = [];
  const isFree = ({ partition }: PartitionBuffer): boolean => {
    visited.push(partition);
    return false;
  };
  const busy = fill(buffers, 700, 1);
  for (let i = 0; i < 3; i++) buffers.take(1, isFree);
  expect(visited).toEqual([700]);
  buffers.offer(busy);
  expect(buffers.take(1)?.buffer).toBe(busy);
});

test('partitions with a backlog alternate', () => {
  const buffers = assigned(3);
  for (const partition of [2, 0]) fill(buffers, partition, 1000);
  expect(Array.from({ length: 5 }, () => buffers.take(500)?.buffer.partition)).toEqual([2, 0, 2, 0, undefined]);
});

test('records that arrive while a partition delivers wait until the other partitions have been served', () => {
  const buffers = assigned(2);
  for (const partition of [0, 1]) fill(buffers, partition, 2);
  const takeAndRefill = (): number => fill(buffers, must(buffers.take(1)).buffer.partition, 1).partition;
  expect(Array.from({ length: 6 }, takeAndRefill)).toEqual([0, 0, 1, 1, 0, 0]);
});

test('a slow handler moves to the next partition after a second, and each partition stays in order', () => {
  let now = 0;
  const buffers = assigned(2, Infinity, () => now);
  for (const partition of [0, 1]) fill(buffers, partition, 100);
  const handle = (): string => {
    const { buffer, records } = must(buffers.take(1));
    now += 700;
    return `${buffer.partition}@${records[0].offset}`;
  };
  expect(Array.from({ length: 6 }, handle)).toEqual(['0@0', '0@1', '1@0', '1@1', '0@2', '0@3']);
});

test('a paused partition delivers its buffered records only after it is resumed', () => {
  const buffers = assigned(1);
  const buffer = fill(buffers, 0, 1);
  buffers.setPaused(true, 'orders', 0);
  expect(buffers.take(1)).toBeUndefined();
  buffers.setPaused(false, 'orders', 0);
  expect(buffers.take(1)?.buffer).toBe(buffer);
});

test('a record or a pause changes only its own partition', () => {
  const buffers = assigned(1000);
  const changed = buffers.trackChanges();
  changed.clear();
  fill(buffers, 3, 1);
  buffers.take(10);
  buffers.setPaused(true, 'orders', 5);
  expect(Array.from(changed, ({ partition }) => partition)).toEqual([3, 5]);
});

test('a full budget limits each partition to its share, until a revocation frees the space', () => {
  const buffers = assigned(4, 10_000);
  const all = [fill(buffers, 0, 100), fill(buffers, 1, 20), fill(buffers, 2, 1)] as const;
  expect(all.map((buffer) => buffers.hasSpace(buffer))).toEqual([false, false, true]);
  buffers.remove([all[0]]);
  expect(buffers.hasSpace(all[1])).toBe(true);
});

test('leased records count toward the budget until they are processed', () => {
  const buffers = assigned(1, 1000);
  const buffer = fill(buffers, 0, 20);
  const lease = must(buffers.take(100));
  expect([buffer.bufferedBytes, buffers.hasSpace(buffer)]).toEqual([0, false]);
  lease.markProcessed();
  lease.release();
  expect([buffers.freeBytes, buffers.hasSpace(buffer)]).toEqual([1000, true]);
});

test('a commit considers a partition while its handler runs, and again after a lower offset was committed', () => {
  const buffers = assigned(3);
  for (const { commits } of buffers.all) commits.onCommitted(0);
  const buffer = fill(buffers, 1, 5);
  expect([...buffers.uncommitted]).toEqual([]);
  const lease = must(buffers.take(2));
  expect([...buffers.uncommitted]).toEqual([buffer]);
  lease.markProcessed();
  lease.release();
  buffer.commits.onCommitted(2);
  expect([...buffers.uncommitted]).toEqual([]);
  buffer.commits.onCommitted(1);
  expect([...buffers.uncommitted]).toEqual([buffer]);
  buffers.remove([buffer]);
  expect([...buffers.uncommitted]).toEqual([]);
});

test('a reassigned partition delivers nothing from its former buffer, whose removal has no effect', () => {
  const buffers = assigned(1, 1000);
  const former = fill(buffers, 0, 1);
  const current = new PartitionBuffer(topic('orders'), 0, 0);
  buffers.add([current]);
  buffers.remove([former]);
  former.seek(0);
  expect([buffers.take(1), buffers.has(former), buffers.has(current), buffers.freeBytes]).toEqual([
    undefined,
    false,
    true,
    1000,
  ]);
});

test('the pause of a topic and its exceptions apply to partitions that are assigned later', () => {
  const buffers = assigned(2);
  const readable = () => buffers.all.filter(({ isReadable }) => isReadable).map(({ partition }) => partition);
  buffers.setPaused(true, 'orders', 3);
  buffers.add([3, 4].map((partition) => new PartitionBuffer(topic('orders'), partition, 0)));
  expect(readable()).toEqual([0, 1, 4]);
  buffers.setPaused(true, 'orders');
  for (const partition of [5, 6]) buffers.setPaused(false, 'orders', partition);
  buffers.setPaused(true, 'orders', 6);
  buffers.add([5, 6, 7].map((partition) => new PartitionBuffer(topic('orders'), partition, 0)));
  expect(readable()).toEqual([5]);
});

test.each([
  [1, 0],
  [0, -1],
  [0, 0.5],
])('a seek or commit of partition %i at offset %d is rejected', (partition, offset) => {
  const buffers = assigned(1);
  expect(buffers.getAssigned({ topic: 'orders', partition: 0, offset: 0 })).toBe(buffers.all[0]);
  expect(buffers.of(new Map([['orders', [0, 1]]]))).toEqual(buffers.all);
  expect(() => buffers.getAssigned({ topic: 'orders', partition, offset })).toThrow(
    expect.objectContaining({ code: 'INVALID_ARGUMENT' }),
  );
});

test('a condition for all partitions also checks those before its last failure', () => {
  const buffers = assigned(3);
  expect([2, 1, 9].map((failing) => buffers.every(({ partition }) => partition !== failing))).toEqual([
    false,
    false,
    true,
  ]);
});

test('a partition counts as unprocessed and lagging until a rewind has delivered its last record', () => {
  const buffers = assigned(1);
  const buffer = fill(buffers, 0, 2);
  buffer.fetch.onEndOffset(2);
  for (const offset of [0, 1]) {
    const lease = must(buffers.take(9));
    expect([lease.from, ...buffers.unprocessed, ...buffers.lagging]).toEqual([offset, buffer, buffer]);
    lease.markProcessed(offset);
    lease.release();
    buffers.rewind(buffer);
  }
  expect([...buffers.unprocessed, ...buffers.lagging]).toEqual([]);
});

test('a fetch takes half of the free space, or the guaranteed share of its partitions', () => {
  const buffers = assigned(4, 8000);
  expect([2000, 8000].map((requested) => buffers.fetchLimits(2, requested).maxBytes)).toEqual([3000, 1000]);
  fill(buffers, 0, 100);
  expect(buffers.fetchLimits(2, 0)).toEqual({ maxBytes: 2000, partitionMaxBytes: 1000 });
});

test('a removed partition delivers none of its buffered records, and the fetcher learns of it', () => {
  const buffers = assigned(2);
  const removed = fill(buffers, 0, 1);
  const changed = buffers.trackChanges();
  changed.clear();
  buffers.remove([removed]);
  expect([buffers.take(1), buffers.assignment.get('orders')]).toEqual([undefined, [1]]);
  // The share of the other partition has grown.
  expect(changed).toEqual(new Set([removed, ...buffers.all]));
});

test('a partition is not fetched while it has buffered partitionFetchBytes', () => {
  const buffers = assigned(1);
  expect([1, 11_000].map((count) => buffers.hasSpace(fill(buffers, 0, count)))).toEqual([true, false]);
});

test('once the budget has space again, the fetcher learns of the partitions that it has delayed', () => {
  const buffers = assigned(4, 10_000);
  const large = fill(buffers, 0, 100);
  const heldBack = fill(buffers, 1, 20);
  const changed = buffers.trackChanges();
  changed.clear();
  large.take(1);
  expect(changed).not.toContain(heldBack);
  large.seek(0);
  expect(changed).toEqual(new Set([large, heldBack]));
});

test('a resumed partition wakes the fetcher and the handlers', async () => {
  const buffers = assigned(1);
  buffers.setPaused(true, 'orders');
  await buffers.filled.wait();
  const woken = [buffers.filled.wait(), new Promise<void>((resolve) => (buffers.onFetchable = resolve))];
  buffers.setPaused(false, 'orders');
  await expect(Promise.all(woken)).resolves.toHaveLength(2);
});
