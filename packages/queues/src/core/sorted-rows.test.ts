import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { SortedRows } from './sorted-rows.ts';

const ascending = (one: number, other: number): number => one - other;

test('has the order of a sort from any position, while it grows and shrinks', () => {
  const random = new SeededRandom(1);
  const rows = new SortedRows((one, other) => one < other);
  const model = new Set<number>();
  for (const addedShare of [0.9, 0.5, 0.05, 1, 0]) {
    for (let step = 1; step <= 10_000; step++) {
      const row = random.below(3000);
      if (random.next() >= addedShare) {
        if (model.delete(row)) rows.remove(row);
      } else if (model.size < model.add(row).size) rows.add(row);
      if (step % 1000 !== 0) continue;
      const sorted = [...model].sort(ascending);
      const isBefore = (other: number): boolean => other < row;
      expect([rows.size, rows.first]).toEqual([sorted.length, sorted[0]]);
      expect([...rows.from(isBefore)].join()).toBe(sorted.filter((other) => !isBefore(other)).join());
      expect([...rows.before(isBefore)].join()).toBe(sorted.filter(isBefore).reverse().join());
    }
  }
});

test('reading from a position compares only a few rows, however long the list is', () => {
  const rows = new SortedRows((one, other) => one < other);
  for (let row = 0; row < 200_000; row++) rows.add(row);
  let compared = 0;
  const isBefore = (row: number): boolean => ++compared > 0 && row < 123_456;
  expect([...rows.from(isBefore).take(2), ...rows.before(isBefore).take(2)]).toEqual([
    123_456, 123_457, 123_455, 123_454,
  ]);
  expect(compared).toBeLessThan(50);
});
