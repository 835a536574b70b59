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
