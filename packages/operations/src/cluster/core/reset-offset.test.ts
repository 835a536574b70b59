import { expect, test } from 'vitest';
import { offsetAfter, type ResetTarget } from './reset-offset.ts';

const range = { start: 10, end: 100, atTime: 70, committed: 40 };

test.each<[ResetTarget, number]>([
  [{ kind: 'earliest' }, 10],
  [{ kind: 'latest' }, 100],
  [{ kind: 'current' }, 40],
  [{ kind: 'offset', offset: 50 }, 50],
  [{ kind: 'shift', by: -20 }, 20],
  [{ kind: 'time', timestamp: 1 }, 70],
])('a reset with target %o gives offset %d', (target, offset) => {
  expect(offsetAfter(target, range)).toBe(offset);
});

test('a reset clamps the new offset to the start and end offsets of the partition', () => {
  expect(offsetAfter({ kind: 'offset', offset: 5 }, range)).toBe(10);
  expect(offsetAfter({ kind: 'shift', by: 500 }, range)).toBe(100);
});

test('without a committed offset, --to-current resets to the log end and a shift has no result', () => {
  expect(offsetAfter({ kind: 'current' }, { ...range, committed: undefined })).toBe(100);
  expect(offsetAfter({ kind: 'shift', by: -1 }, { ...range, committed: undefined })).toBeUndefined();
});
