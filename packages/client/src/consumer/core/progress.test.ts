import { expect, test } from 'vitest';
import { Progress, type OffsetRange } from './progress.ts';

function deliver(progress: Progress, from: number, end: number): OffsetRange {
  const range = { from, end, isActive: true };
  progress.deliver(range);
  return range;
}

test('the committable offset stops at the first unprocessed record, in any completion order', () => {
  const progress = new Progress(10);
  const [first, second, third] = [deliver(progress, 10, 12), deliver(progress, 12, 15), deliver(progress, 15, 16)];
  const committable: number[] = [];
  const then = (act: () => void): void => {
    act();
    committable.push(progress.committable);
  };
  then(() => progress.finish(third));
  then(() => progress.finish(first));
  then(() => progress.finish(second, 13));
  then(() => progress.finish(second, 11));
  expect(progress.isIdle).toBe(false);
  then(() => progress.finish(second));
  expect(committable).toEqual([10, 12, 13, 13, 16]);
  expect([progress.isIdle, progress.hasAbandoned]).toEqual([true, false]);
});

test('an abandoned range of records blocks later commits and cannot be marked as processed', () => {
  const progress = new Progress(0);
  const [first, second] = [deliver(progress, 0, 5), deliver(progress, 5, 6)];
  progress.finish(first, 2);
  progress.abandon(first);
  progress.finish(first);
  progress.finish(second);
  expect([progress.committable, progress.hasAbandoned]).toEqual([2, true]);
});
