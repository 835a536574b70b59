/** Tests which scans of a compacted partition the oracle accepts. The cleanup mutations test it against a cluster. */
import { expect, test } from 'vitest';
import { CleanedLog } from './cleaned-log.ts';

const written = [
  { offset: 0, key: 'deleted', value: 'a', transaction: 'committed' },
  { offset: 1, key: 'updated', value: 'b', transaction: 'committed' },
  { offset: 2, key: 'deleted', value: null, transaction: 'committed' },
  { offset: 3, key: 'updated', value: 'c', transaction: 'committed' },
  { offset: 4, key: 'updated', value: 'd', transaction: 'aborted' },
];

/** Checks consecutive scans of one replica, each given as the offsets that it returned. */
function check(scans: readonly number[][], { endedAt = 9000, isCompacted = true } = {}): void {
  const log = new CleanedLog({ topic: 't', isCompacted, isTooEarly: ({ since, until }) => until - since < 5000 });
  for (const record of written) log.onAcknowledged({ ...record, sentAt: 0 });
  for (const offsets of scans) {
    log.onScan({ node: 1, from: 0, to: 5, endedAt, records: written.filter(({ offset }) => offsets.includes(offset)) });
  }
  log.check((transaction) => transaction === 'committed');
}

test('superseded records and expired tombstones may be missing', () => {
  expect(() => check([[0, 1, 2, 3], [2, 3], [3]])).not.toThrow();
});

test('superseded records may not be missing without compaction', () => {
  expect(() => check([[0, 2, 3]], { isCompacted: false })).toThrow('skipped updated=b');
});

test('an aborted record does not supersede a committed one', () => {
  expect(() => check([[2]])).toThrow('skipped updated=c');
});

test('an aborted record may not be returned', () => {
  expect(() => check([[3, 4]])).toThrow('updated=d at 4, which is not committed');
});

test('a tombstone may not be missing before delete.retention.ms', () => {
  expect(() => check([[3]], { endedAt: 4000 })).toThrow('skipped the tombstone');
});

test('a deleted value may appear without its tombstone in one scan, but not in the next', () => {
  const resurrected = [0, 3];
  expect(() => check([resurrected, [3]])).not.toThrow();
  expect(() => check([resurrected, resurrected])).toThrow('returned deleted without its tombstone');
});
