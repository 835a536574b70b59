import { Chunks } from '@tidelog/core';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { PartitionBuffer } from './partition-buffer.ts';

test('detects a leader with an older epoch than the fetched records, unless the topic ID changed', () => {
  const feed = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  feed.seek(91, 3);
  const isBehind = (leaderEpoch: number, topicId: string): boolean => feed.isAheadOf({ leaderEpoch }, topicId);
  expect([2, 3, 4, -1].map((epoch) => isBehind(epoch, 'one'))).toEqual([true, false, false, false]);
  expect(isBehind(0, 'another')).toBe(false);
});

test('a partial batch at the end of a fetch response counts toward the buffered bytes', () => {
  const feed = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  feed.seek(0);
  const batch = buildBatch({ records: [{ key: null, value: Buffer.from('one'), timestamp: 1 }] });
  const records = Chunks.of(Buffer.concat([batch, batch.subarray(0, 40)]));
  feed.accept(
    { records, abortedTransactions: null },
    { isReadCommitted: false, fetchedBytes: 0, maxBufferedBytes: 1000 },
  );
  expect([feed.bufferedBytes, feed.position]).toEqual([batch.byteLength + 40, 1]);
  expect(feed.take(10)?.records).toHaveLength(1);
  expect(feed.take(10)).toBeUndefined();
  expect(feed.bufferedBytes).toBe(0);
});

test('copies records for a slow partition so that they do not retain whole fetch responses', () => {
  const feed = new PartitionBuffer(topic('orders', { value: string }), 0, 0);
  feed.seek(0);
  const answers = [0, 1000, 1001].map((fetchedBytes, baseOffset) => {
    const records = [{ key: null, value: Buffer.from('one'), timestamp: 1 }];
    const answer = Buffer.concat([buildBatch({ records, baseOffset }), Buffer.alloc(100_000)]);
    const own = Chunks.of(answer.subarray(0, -100_000));
    feed.accept(
      { records: own, abortedTransactions: null },
      { isReadCommitted: false, fetchedBytes, maxBufferedBytes: 1000 },
    );
    return answer;
  });
  const taken = feed.take(10)?.records ?? [];
  expect(taken.map(({ memory }, i) => memory.buffer === answers[i]?.buffer)).toEqual([true, true, false]);
});
