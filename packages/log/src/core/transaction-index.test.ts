import { expect, test, vi } from 'vitest';
import { collectAborted, txnEntryBytes, writeAborted, type AbortedEntry } from './transaction-index.ts';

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
