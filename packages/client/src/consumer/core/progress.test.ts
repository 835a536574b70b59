import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Progress, type OffsetRange } from './progress.ts';

function deliver(progress: Progress, from: number, end: number): OffsetRange {
  const range = { from, end, isActive: true };
  progress.deliver(range);
  return range;
}

test('the committable offset stops at the first unprocessed record, in any completion order', () => {
  const progress = new Progress(10);
  const first = deliver(progress, 10, 12);
  const second = deliver(progress, 12, 15);
  const third = deliver(progress, 15, 16);
  const committable: number[] = [];
  const then = (act: () => void): void => {
    act();
    committable.push(progress.committable);
  };
  then(() => progress.markProcessed(third));
  then(() => progress.markProcessed(first));
  then(() => progress.markProcessed(second, 13));
  then(() => progress.markProcessed(second, 11));
  then(() => progress.markProcessed(second));
  expect(committable).toEqual([10, 12, 13, 13, 16]);
  for (const range of [first, second, third]) progress.release(range);
  expect(progress.hasAbandoned).toBe(false);
});

test('an abandoned range of records blocks later commits and cannot be marked as processed', () => {
  const progress = new Progress(0);
  const first = deliver(progress, 0, 5);
  const second = deliver(progress, 5, 6);
  progress.markProcessed(first, 2);
  progress.release(first);
  progress.markProcessed(first);
  progress.markProcessed(second);
  expect(progress.hasAbandoned).toBe(false);
  progress.release(second);
  expect([progress.committable, progress.hasAbandoned]).toEqual([2, true]);
});

test.each([
  [0, 1, 2],
  [0, 2, 1],
  [1, 0, 2],
  [1, 2, 0],
  [2, 0, 1],
  [2, 1, 0],
])('no commit passes an unprocessed range if %i, %i and %i finish while more are delivered', (...order) => {
  const progress = new Progress(0);
  const ranges = [0, 1, 2].map((from) => deliver(progress, from, from + 1));
  const unprocessed = new Set([0, 1, 2, 3, 4, 5, 6]);
  for (const index of [...order, 3, 4, 5]) {
    // Neither an offset beyond the range nor a repeated call affects other ranges.
    for (const offset of [100, 200]) progress.markProcessed(must(ranges[index]), offset);
    unprocessed.delete(index);
    ranges.push(deliver(progress, progress.next, progress.next + 1));
    expect(progress.committable).toBe(Math.min(...unprocessed));
  }
});

test('skipped offsets are committable once the records before them are processed', () => {
  const progress = new Progress(0);
  const range = deliver(progress, 0, 2);
  progress.skipTo(5);
  progress.skipTo(3);
  expect(progress.committable).toBe(0);
  progress.markProcessed(range);
  expect(progress.committable).toBe(5);
  expect(() => deliver(progress, 4, 6)).toThrow('offset order');
});
