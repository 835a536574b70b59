import { Chunks } from '@tidelog/core';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { withoutZstd } from '../testing/without-zstd.ts';
import { PartitionBuffer } from './partition-buffer.ts';

test('the buffer detects a leader with an older epoch than its records, unless the topic ID changed', () => {
  const buffer = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  buffer.seek(91, 3);
  const isStale = (leaderEpoch: number, topicId: string): boolean => !buffer.updateLeader({ leaderEpoch }, topicId);
  expect([2, 3, 4, -1].map((epoch) => isStale(epoch, 'one'))).toEqual([true, false, false, false]);
  expect(isStale(0, 'another')).toBe(false);
});

test('a partial batch at the end of a fetch response counts toward the buffered bytes', () => {
  const buffer = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  buffer.seek(0);
  const batch = buildBatch({ records: [{ key: null, value: Buffer.from('one'), timestamp: 1 }] });
  const records = Chunks.of(Buffer.concat([batch, batch.subarray(0, 40)]));
  buffer.accept(
    { records, abortedTransactions: null },
    { isReadCommitted: false, fetchedBytes: 0, maxBufferedBytes: 1000 },
  );
  expect([buffer.bufferedBytes, buffer.position]).toEqual([batch.byteLength + 40, 1]);
  expect(buffer.take(10)?.records).toHaveLength(1);
  expect(buffer.take(10)).toBeUndefined();
  expect(buffer.bufferedBytes).toBe(0);
});

test('records of a slow partition are copied, so that they do not keep whole fetch responses in memory', () => {
  const buffer = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  buffer.seek(0);
  const responses = [0, 1000, 1001].map((fetchedBytes, baseOffset) => {
    const records = [{ key: null, value: Buffer.from('one'), timestamp: 1 }];
    const response = Buffer.concat([buildBatch({ records, baseOffset }), Buffer.alloc(100_000)]);
    const own = Chunks.of(response.subarray(0, -100_000));
    buffer.accept(
      { records: own, abortedTransactions: null },
      { isReadCommitted: false, fetchedBytes, maxBufferedBytes: 1000 },
    );
    return response;
  });
  const taken = buffer.take(10)?.records ?? [];
  expect(taken.map(({ memory }, i) => memory.buffer === responses[i]?.buffer)).toEqual([true, true, false]);
});

test('the buffer rejects a negative position, and rejects fetched records while it has no position', () => {
  const buffer = new PartitionBuffer(topic('orders'), 0, 0);
  const options = { isReadCommitted: false, fetchedBytes: 0, maxBufferedBytes: 1000 };
  expect(() => buffer.seek(-1)).toThrow('must not be negative');
  expect(() => buffer.accept({ records: null, abortedTransactions: null }, options)).toThrow('without a position');
});

test('an auto-commit does not overwrite an explicit commit until the position has moved', () => {
  const buffer = new PartitionBuffer(topic('orders'), 0, 0);
  buffer.seek(3);
  buffer.commits.onRequested(10);
  expect(buffer.nextCommit).toBe(3);
  buffer.commits.onCommitted(10, undefined);
  expect(buffer.nextCommit).toBe(10);
  buffer.seek(5);
  expect(buffer.nextCommit).toBe(5);
});

test('a recreated topic discards the position, epochs and offsets of the old topic', () => {
  const buffer = new PartitionBuffer(topic('orders'), 0, 0);
  buffer.updateLeader({ leaderEpoch: 4 }, 'old');
  buffer.seek(7, 4);
  buffer.commits.onCommitted(7, undefined);
  buffer.fetch.onValidated(4);
  buffer.fetch.onEndOffset(9);
  buffer.fetch.onStopOffset(9);
  buffer.onTopicRecreated('new');
  expect(buffer).toMatchObject({
    topicId: 'new',
    position: undefined,
    positionEpoch: -1,
    commits: { offset: -1 },
    fetch: { validatedEpoch: -1, endOffset: undefined, stopOffset: undefined },
  });
});

test('a failure to decompress a batch skips neither that batch nor the records before it', () => {
  const buffer = new PartitionBuffer(topic('orders'), 0, 0);
  buffer.seek(0);
  const records = [{ key: null, value: Buffer.alloc(1000), timestamp: 1 }];
  const batches = [buildBatch({ records }), buildBatch({ records, baseOffset: 1, codec: 'zstd' })];
  buffer.accept(
    { records: Chunks.of(Buffer.concat(batches)), abortedTransactions: null },
    { isReadCommitted: false, fetchedBytes: 0, maxBufferedBytes: 1000 },
  );
  const take = (): number[] | undefined => buffer.take(10)?.records.map(({ offset }) => offset);
  withoutZstd(() => {
    expect(take()).toEqual([0]);
    expect(take).toThrow('zstd');
  });
  expect(take()).toEqual([1]);
});
