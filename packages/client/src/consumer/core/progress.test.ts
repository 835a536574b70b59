import { expect, test } from 'vitest';
import { Progress, type Piece } from './progress.ts';

function handOut(progress: Progress, from: number, end: number): Piece {
  const piece = { from, end, isActive: true };
  progress.handOut(piece);
  return piece;
}

test('the committable offset stops at the first unprocessed record, in any completion order', () => {
  const progress = new Progress(10);
  const [first, second, third] = [handOut(progress, 10, 12), handOut(progress, 12, 15), handOut(progress, 15, 16)];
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
  expect([progress.isIdle, progress.isTorn]).toEqual([true, false]);
});

test('an abandoned range blocks later commits and can no longer be finished', () => {
  const progress = new Progress(0);
  const [first, second] = [handOut(progress, 0, 5), handOut(progress, 5, 6)];
  progress.finish(first, 2);
  progress.abandon(first);
  progress.finish(first);
  progress.finish(second);
  expect([progress.committable, progress.isTorn]).toEqual([2, true]);
});
