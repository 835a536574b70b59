import { expect, test } from 'vitest';
import { entryOf, pointerWith } from '../../testing/tails.ts';
import { TailProgress, type LeaderView } from './tail-progress.ts';

function viewOf(highWatermark: number, fields: Partial<LeaderView> = {}): LeaderView {
  return { ...entryOf(0, 0), highWatermark, ...fields };
}

function uploaded(view: LeaderView, at: number): TailProgress {
  const progress = new TailProgress();
  progress.observe([view], at, at);
  progress.onWritten(view, view.highWatermark, at);
  return progress;
}

test('an idle partition needs no tail, and its next record is only as old as the last check', () => {
  const progress = uploaded(viewOf(10), 0);
  progress.observe([viewOf(10)], 9000, 9000);
  expect(progress.pending([viewOf(10)])).toEqual([]);
  expect(progress.recoveryPoint([viewOf(10)], 9000)).toBeUndefined();
  expect(progress.recoveryPoint([viewOf(11)], 9000)).toBe(9000);
});

test('the recovery point stays during an outage, and advances while uploads follow at a distance', () => {
  const progress = uploaded(viewOf(10), 0);
  for (const at of [1000, 2000, 3000]) progress.observe([viewOf(at)], at, at);
  progress.onWritten(viewOf(3000), 500, 3000);
  expect(progress.recoveryPoint([viewOf(3000)], 3000)).toBe(0);
  progress.onWritten(viewOf(3000), 1500, 3000);
  expect(progress.recoveryPoint([viewOf(3000)], 3000)).toBe(1000);
});

test('a new leader epoch does not reset the recovery point', () => {
  const progress = uploaded(viewOf(10), 0);
  const elected = viewOf(20, { leaderEpoch: 1, epochStartOffset: 20 });
  progress.observe([elected], 5000, 5000);
  expect(progress.needsSearch(elected)).toBe(true);
  expect(progress.recoveryPoint([elected], 5000)).toBe(0);
});

test('records that are already in a segment are skipped, and the smallest backlog comes first', () => {
  const views = [viewOf(900, { partition: 0 }), viewOf(1000, { pointer: pointerWith({ endOffset: 990 }) })];
  expect(new TailProgress().pending(views).map(({ from }) => from)).toEqual([990, 0]);
});

test('a new log start offset needs an entry even without new records', () => {
  expect(uploaded(viewOf(10), 0).pending([viewOf(10, { logStartOffset: 5 })])).toMatchObject([{ from: 10 }]);
});
