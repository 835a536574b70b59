import { Chunks } from '@tidelog/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { tailKey } from '../format/keys.ts';
import { encodeTail, tailPartOf } from '../format/tail.ts';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { entryOf, imageWith, stampAt } from '../testing/tails.ts';
import { TailIndex } from './core/tail-index.ts';
import { findUnneededTails } from './unneeded-tails.ts';

test.each([2, 3, 100])('batches of %i entries find the uploaded and the discarded tails', async (maxEntries) => {
  const bucket = new MemoryBucket();
  const entries = Array.from({ length: 8 }, (_, index) => entryOf(10 * index, 10 * index + 10));
  // The last tail discards the records of the three before it.
  entries.push(entryOf(50, 50, { leaderEpoch: 1, epochStartOffset: 50 }));
  const keyOf = (index: number): string => tailKey(1, stampAt(index));
  for (const [index, entry] of entries.entries()) {
    const parts = [tailPartOf(entry, Chunks.empty)];
    await bucket.put(keyOf(index), encodeTail({ capturedAt: 0, isConsistent: false }, parts));
  }
  const chainOf = vi.spyOn(TailIndex.prototype, 'chainOf');
  onTestFinished(() => chainOf.mockRestore());
  const latest = imageWith({ endOffset: 10 });
  const options = { stored: { image: latest, stamp: stampAt(100) }, latest, maxEntries };
  const unneeded = await findUnneededTails(bucket, { ...options, onFault: ({ key }) => expect.unreachable(key) });
  expect(unneeded).toEqual([0, 5, 6, 7].map(keyOf));
  const lengths = chainOf.mock.results.map(({ value }) => (value.pieces as unknown[]).length);
  expect(Math.max(...lengths)).toBeLessThanOrEqual(maxEntries);
});
