import { expect, test } from 'vitest';
import { ShareCoreHarness } from '../../testing/share-core.ts';
import { acknowledgement, rangesText } from '../../testing/share-member.ts';

/** 0-1 were released, 2-4 are acquired, 5-9 are available, and the rest is unread. */
function partlyDelivered() {
  const harness = new ShareCoreHarness();
  harness.append(10);
  harness.fetch({ maxRecords: 5 });
  harness.acknowledge(acknowledgement('RELEASE', 0, 1));
  return harness.core.scan;
}

test('an aborted batch is never delivered, and is stored as finished', () => {
  const harness = new ShareCoreHarness();
  for (const isVisible of [true, false, false, true, false]) harness.append(2, { isVisible });
  expect(rangesText(harness.fetch())).toBe('0-1#1 6-7#1');
  harness.write();
  expect(harness.stored.stateBatches).toMatchObject([
    { firstOffset: 2, lastOffset: 5 },
    { firstOffset: 8, lastOffset: 9 },
  ]);
});

test.each([
  [0, 1, 1],
  [0, 5, 2],
  [0, 6, 6],
  [1, 20, 20],
])('a read at %i of at most %i offsets ends after the last deliverable one, with %i', (offset, max, expected) => {
  expect(partlyDelivered().readLength(offset, max)).toBe(expected);
});

test.each([
  [0, 1, false],
  [4, 9, false],
  [5, 9, true],
  [5, 10, false],
  [10, 20, true],
])('%i-%i lies within one undelivered range: %s', (firstOffset, lastOffset, expected) => {
  expect(partlyDelivered().isUndelivered({ firstOffset, lastOffset })).toBe(expected);
});
