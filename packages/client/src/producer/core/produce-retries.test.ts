import { Chunks, SeededRandom, type Millis } from '@tidelog/base';
import { ErrorCode, recordsOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Batch } from './batch.ts';
import { produceOutcome, RefreshBackoff, splitBatch } from './produce-retries.ts';

const withoutJitter = Object.assign(new SeededRandom(1), { next: () => 0.5 });

/** Returns the delays of `count` consecutive refreshes, the first of which completes at `from`. */
function delays(backoff: RefreshBackoff, count: number, from: Millis = 0): Millis[] {
  let now = from;
  return Array.from({ length: count }, () => {
    const delayMs = backoff.next(now);
    now += delayMs;
    return delayMs;
  });
}

test('the delay grows from 10 to 100 ms and stays there while a partition has no leader', () => {
  const all = delays(new RefreshBackoff(withoutJitter, undefined), 1000);
  expect(all.slice(0, 4)).toEqual([10, 20, 40, 80]);
  expect(new Set(all.slice(4))).toEqual(new Set([100]));
});

test('the delay starts over after a second without a refresh, but not after a shorter pause', () => {
  const backoff = new RefreshBackoff(withoutJitter, undefined);
  delays(backoff, 5);
  expect(delays(backoff, 1, 1000)).toEqual([100]);
  expect(delays(backoff, 2, 3000)).toEqual([10, 20]);
});

test('a configured retry.backoff.ms is used for every delay', () => {
  expect(delays(new RefreshBackoff(withoutJitter, 2000), 3)).toEqual([2000, 2000, 2000]);
});

test('a split batch settles only after both halves have settled, in any order', () => {
  const batch = new Batch(0);
  for (const value of ['a', 'b', 'c']) batch.append({ key: null, value, headers: [], timestamp: 0 }, 1000);
  let isSettled = false;
  batch.onSettled(() => (isSettled = true));
  const [first, second] = splitBatch(batch);
  second?.deliver(7, { logAppendTimeMs: -1, logStartOffset: 0 });
  expect(isSettled).toBe(false);
  first?.fail(new Error('no leader'));
  expect(isSettled).toBe(true);
});

test('an atomic group exceeds the batch size, and a split keeps each group in one batch', () => {
  const batch = new Batch(0);
  const append = (atomic: 'first' | 'next', maxBytes: number): boolean =>
    batch.append({ key: null, value: 'v', headers: [], timestamp: 0, atomic }, maxBytes);
  append('first', Infinity);
  append('first', Infinity);
  expect([append('next', 1), append('next', 1), append('next', 1), append('first', 1)]).toEqual([
    true,
    true,
    true,
    false,
  ]);
  expect(splitBatch(batch).map(({ count, groupStarts }) => [count, groupStarts])).toEqual([
    [1, [0]],
    [4, [0]],
  ]);
});

test.each([
  ['NONE', 1, undefined, 'delivered'],
  ['DUPLICATE_SEQUENCE_NUMBER', 1, undefined, 'delivered'],
  ['OUT_OF_ORDER_SEQUENCE_NUMBER', 1, undefined, 'newEpoch'],
  ['UNKNOWN_PRODUCER_ID', 1, undefined, 'newEpoch'],
  ['INVALID_PRODUCER_EPOCH', 1, undefined, 'newEpoch'],
  ['MESSAGE_TOO_LARGE', 2, undefined, 'split'],
  ['RECORD_LIST_TOO_LARGE', 2, undefined, 'split'],
  ['MESSAGE_TOO_LARGE', 1, undefined, 'rejected'],
  ['MESSAGE_TOO_LARGE', 2, 1, 'rejected'],
  ['INVALID_RECORD', 2, undefined, 'rejected'],
  ['INVALID_RECORD', 2, 1, 'rejected'],
  ['INVALID_RECORD', 2, 2, 'split'],
  ['INVALID_TIMESTAMP', 2, 2, 'split'],
  ['NOT_LEADER_OR_FOLLOWER', 1, undefined, 'retry'],
  ['TOPIC_AUTHORIZATION_FAILED', 1, undefined, 'rejected'],
] as const)('%s for %i records in %s atomic groups means %s', (error, records, groups, outcome) => {
  expect(produceOutcome(ErrorCode[error], records, groups)).toBe(outcome);
});

test.each([
  [2, [2, 1]],
  [9, [1, 1, 1]],
])('a split into at most %i closed parts keeps the records, their order and their receipts', (maxParts, counts) => {
  const batch = new Batch(0);
  const delivered: string[] = [];
  for (const [timestamp, key] of ['a', 'b', 'c'].entries()) {
    const receipt = { onDelivered: (offset: number) => delivered.push(`${key}@${offset}`), onFailed: () => undefined };
    batch.append({ key, value: 'v', headers: [['name', key]], timestamp }, Infinity, receipt);
  }
  const contentOf = (one: Batch) =>
    Array.from(recordsOf(Chunks.of(one.toBytes(false))), ({ key, value, headers, timestamp }) => ({
      key,
      value,
      headers,
      timestamp,
    }));
  const parts = splitBatch(batch, maxParts);
  expect(parts).toMatchObject(counts.map((count) => ({ count, isOpen: false })));
  expect(parts.flatMap(contentOf)).toEqual(contentOf(batch));
  for (const part of parts) part.deliver(delivered.length, { logAppendTimeMs: -1, logStartOffset: 0 });
  expect(delivered).toEqual(['a@0', 'b@1', 'c@2']);
});
