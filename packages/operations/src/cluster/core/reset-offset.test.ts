import { expect, test } from 'vitest';
import { offsetAfter } from './reset-offset.ts';

const range = { start: 10, end: 100, committed: 40 };

test.each([
  [{ to: 'earliest' }, 10],
  [{ to: 'latest' }, 100],
  [{ to: 'offset', offset: 50 }, 50],
  [{ to: 'offset', offset: 5 }, 10],
  [{ to: 'shift', shift: -20 }, 20],
  [{ to: 'shift', shift: 500 }, 100],
  [{ to: 'time', time: 1 }, 100],
] as const)('%o leads to offset %d', (reset, offset) => {
  expect(offsetAfter({ dryRun: true, ...reset }, range)).toBe(offset);
});

test('a time leads to its first record, and a shift without an offset begins at the end', () => {
  expect(offsetAfter({ to: 'time', dryRun: true }, { ...range, atTime: 70 })).toBe(70);
  expect(offsetAfter({ to: 'shift', shift: -1, dryRun: true }, { ...range, committed: undefined })).toBe(99);
});
