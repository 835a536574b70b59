import { expect, test } from 'vitest';
import { countFinished, DeliveryState, isFinished, mergeStateBatches, type StateBatch } from './state-batches.ts';

const { AVAILABLE, ACKNOWLEDGED, ARCHIVING, ARCHIVED } = DeliveryState;

function batch(firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount = 1): StateBatch {
  return { firstOffset, lastOffset, deliveryState, deliveryCount };
}

test('adjacent finished ranges merge whatever their state and delivery count', () => {
  const updates = [batch(5, 9, ARCHIVED, 3), batch(1, 4, ACKNOWLEDGED), batch(11, 12, ACKNOWLEDGED)];
  const merged = mergeStateBatches([], updates, 0);
  expect(merged).toEqual([batch(1, 9, ARCHIVED, 3), batch(11, 12, ACKNOWLEDGED)]);
  expect(countFinished(merged)).toBe(11);
});

test('a delayed release does not make a finished record available again', () => {
  const finished = [batch(0, 9, ACKNOWLEDGED)];
  expect(mergeStateBatches(finished, [batch(4, 4, AVAILABLE, 2)], 0)).toEqual(finished);
});

test('offsets below the start offset are dropped', () => {
  const state = [batch(0, 1, ARCHIVING), batch(2, 9, AVAILABLE)];
  expect(mergeStateBatches(state, [batch(0, 3, ACKNOWLEDGED)], 5)).toEqual([batch(5, 9, AVAILABLE)]);
});

test('for any three overlapping batches, each offset gets the state with the highest rank', () => {
  const ranges = [
    [0, 5],
    [1, 2],
    [2, 4],
    [4, 4],
  ] as const;
  const states = [
    [AVAILABLE, 1],
    [AVAILABLE, 2],
    [ARCHIVING, 2],
    [ACKNOWLEDGED, 1],
  ] as const;
  const all = ranges.flatMap(([first, last]) => states.map(([state, count]) => batch(first, last, state, count)));
  const rank = (one: StateBatch): number => (isFinished(one) ? 100 : one.deliveryCount * 10 + one.deliveryState);
  const ranksAt = (batches: StateBatch[], offset: number): number[] =>
    batches.filter((one) => one.firstOffset <= offset && offset <= one.lastOffset).map(rank);
  const wrong = all
    .flatMap((a) => all.flatMap((b) => all.map((c) => [a, b, c])))
    .filter((batches) => {
      const merged = mergeStateBatches(batches.slice(0, 1), batches.slice(1), 0);
      return [0, 1, 2, 3, 4, 5, 6].some((offset) => {
        const ranks = ranksAt(batches, offset);
        return ranksAt(merged, offset).join() !== (ranks.length === 0 ? '' : String(Math.max(...ranks)));
      });
    });
  expect(wrong).toEqual([]);
});
