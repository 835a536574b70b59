import type { BatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { firstCheckpoint } from './checkpoint.ts';
import { MergeLocator } from './locator.ts';

const first = firstCheckpoint({ targetPartition: 0, producerId: 7, sourceStart: 0, targetEnd: 20 }, undefined);
/** Number 2 has sequence number 0. The numbers 4 to 9 may be on the target, from offset 20 on. */
const checkpoint = { ...first, base: 2, copied: 4, planned: 10 };
const own = { producerId: 7, producerEpoch: 0, lastSequence: 4 };
const unknown = { kind: 'unknown', readFrom: 20 };
const located = (copied: number, searchFrom: number) => ({ kind: 'located', copied, searchFrom });
const batch = (fields: Partial<BatchHeader>) =>
  ({ ...own, nextOffset: 25, sizeInBytes: 2 ** 23, ...fields }) as BatchHeader;

test.each([
  ['its own producer', { producers: [own] }, located(7, 20)],
  ['a truncated log', { producers: [{ ...own, lastSequence: 0 }], end: 15 }, located(3, 15)],
  ['another epoch', { producers: [{ ...own, producerEpoch: 1 }] }, unknown],
  ['a producer without batches', { producers: [{ ...own, lastSequence: -1 }] }, unknown],
  ['no unconfirmed records', { unconfirmed: 4 }, located(4, 30)],
  ['no new records', { end: 20 }, located(4, 20)],
])('a merge reads the log only if the producers leave a doubt: %s', (_, target, location) => {
  expect(new MergeLocator().fromEnd(checkpoint, { end: 30, unconfirmed: 10, producers: [], ...target })).toEqual(
    location,
  );
});

test('a search ends at the last unconfirmed record', () => {
  const batches = [batch({}), batch({ lastSequence: 7 })];
  expect(new MergeLocator().fromBatches(checkpoint, { end: 30, unconfirmed: 10, batches })).toEqual(located(10, 30));
});

test('the limit of a search starts over at an own batch, and with the next search', () => {
  const locator = new MergeLocator();
  const read = (producerId: number) =>
    locator.fromBatches(checkpoint, { end: 30, unconfirmed: 10, batches: [batch({ producerId })] }).kind;
  expect([8, 7, 8, 8].map(read)).toEqual(['searching', 'searching', 'searching', 'abandoned']);
  locator.onLocated();
  expect(read(8)).toBe('searching');
});
