import { expect, test } from 'vitest';
import { parseAcknowledgements } from './acknowledgements.ts';

const batch = (firstOffset: number, lastOffset: number, ...acknowledgeTypes: number[]) => {
  return { firstOffset, lastOffset, acknowledgeTypes };
};

test('adjacent offsets with the same type form one range', () => {
  expect(
    parseAcknowledgements([batch(0, 3, 1, 1, 2, 1), batch(4, 9, 1), batch(11, 11, 1)], { isRenewAck: false }),
  ).toEqual([
    { firstOffset: 0, lastOffset: 1, type: 1 },
    { firstOffset: 2, lastOffset: 2, type: 2 },
    { firstOffset: 3, lastOffset: 9, type: 1 },
    { firstOffset: 11, lastOffset: 11, type: 1 },
  ]);
});

test.each([
  ['is not a valid range', [batch(-1, 0, 1)]],
  ['is not a valid range', [batch(5, 4, 1)]],
  ['is not a valid range', [batch(0, 2 ** 63, 1)]],
  ['does not follow the previous batch', [batch(0, 5, 1), batch(5, 6, 1)]],
  ['does not follow the previous batch', [batch(7, 8, 1), batch(0, 1, 1)]],
  ['has 0 acknowledge types', [batch(0, 0)]],
  ['has 2 acknowledge types, but needs 1 or 3', [batch(0, 2, 1, 1)]],
  ['has the unknown acknowledge type 5', [batch(0, 1, 1, 5)]],
  ['has the unknown acknowledge type -1', [batch(0, 0, -1)]],
  ['requires IsRenewAck', [batch(0, 0, 4)]],
])('a batch that "%s" is rejected', (problem, batches) => {
  expect(parseAcknowledgements(batches, { isRenewAck: false })).toContain(problem);
});
