import type { Chunks } from '@tidelog/base';
import { expect, test } from 'vitest';
import { batchOf, valuesIn } from '../../testing/records.ts';
import { PartialBatch, splitBatch } from './partial-batch.ts';

const value = Array.from({ length: 100 }, (_, index) => index).join();

/** Fetches until the follower has records, and returns their values. `logAt` gives the leader's log for each fetch. */
function transfer(maxBytes: number, logAt: (fetch: number) => Chunks): string[] {
  const partial = new PartialBatch();
  for (let fetch = 0; fetch < 1000; fetch++) {
    const { records } = partial.join(splitBatch(logAt(fetch), partial.bytes, maxBytes));
    if (records.byteLength === 0) continue;
    expect(partial.bytes).toBe(0);
    return valuesIn(records);
  }
  return [];
}

test('the parts of a batch add up to that batch, whatever the window', () => {
  const batch = batchOf([value]);
  for (let maxBytes = 1; maxBytes <= batch.byteLength; maxBytes++)
    expect(transfer(maxBytes, () => batch)).toEqual([`0:${value}`]);
});

test.each([
  ['the same size', value.replaceAll(',', ';')],
  ['fewer bytes than the follower has', 'short'],
])('a follower starts over if compaction replaces the batch with one of %s', (_, replacement) => {
  const before = batchOf([value]);
  const after = batchOf([replacement]);
  expect(transfer(100, (fetch) => (fetch < 2 ? before : after))).toEqual([`0:${replacement}`]);
});
