import { expect, test, vi } from 'vitest';
import { collectAborted, decodeAborted, txnEntryBytes, writeAborted, type AbortedEntry } from './transaction-index.ts';

test('a search reads only a few entries of a large index', () => {
  const count = 10_000;
  const index = Buffer.alloc(count * txnEntryBytes);
  for (let i = 0; i < count; i++) {
    const entry = { producerId: i, firstOffset: 2 * i, lastOffset: 2 * i + 1, lastStableOffset: 2 * i + 2 };
    writeAborted(entry, index, i * txnEntryBytes);
  }
  const reads = vi.spyOn(index, 'readInt32BE');
  const found: AbortedEntry[] = [];
  expect(collectAborted(index, { from: 10_001, to: 10_004 }, found)).toBe(true);
  expect(found.map(({ producerId }) => producerId)).toEqual([5000, 5001]);
  expect(reads.mock.calls.length).toBeLessThan(50);
});

/** The transaction of producer 2 starts before that of producer 1 and ends after it. */
const aborted = [
  { producerId: 1, firstOffset: 10, lastOffset: 15, lastStableOffset: 5 },
  { producerId: 2, firstOffset: 5, lastOffset: 20, lastStableOffset: 21 },
  { producerId: 3, firstOffset: 30, lastOffset: 35, lastStableOffset: 36 },
];

function abortedIndex(): Buffer {
  const index = Buffer.alloc(aborted.length * txnEntryBytes, 0xff);
  for (const [i, entry] of aborted.entries()) writeAborted(entry, index, i * txnEntryBytes);
  return index;
}

test.each([
  [0, 5, [], true],
  [0, 10, [2], true],
  [0, 11, [1, 2], true],
  [15, 30, [1, 2], true],
  [16, 36, [2, 3], true],
  [21, 37, [3], false],
  [36, 40, [], false],
])('a read from %i to %i overlaps the aborted transactions %j', (from, to, producerIds, isComplete) => {
  const found: AbortedEntry[] = [];
  expect(collectAborted(abortedIndex(), { from, to }, found)).toBe(isComplete);
  expect(found.map(({ producerId }) => producerId)).toEqual(producerIds);
});

test('an index with a partial entry or an unknown version is not decoded', () => {
  const index = abortedIndex();
  expect(decodeAborted(index)).toEqual(aborted);
  expect(decodeAborted(index.subarray(0, -1))).toBeUndefined();
  index.writeInt16BE(1, txnEntryBytes);
  expect(decodeAborted(index)).toBeUndefined();
});
