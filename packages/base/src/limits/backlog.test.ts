import { expect, test } from 'vitest';
import { Backlog } from './backlog.ts';

const timeoutMs = 4000;

/** Takes one sample of `[position, end]` per second, and returns the ages in seconds. */
function agesOf(samples: readonly (readonly [number, number])[], backlog = new Backlog()): number[] {
  return samples.map(([position, end], second) => {
    backlog.sample(position, end, { now: second * 1000, timeoutMs });
    return backlog.ageMs / 1000;
  });
}

const samplesOf = (count: number, sample: (second: number) => [number, number]): [number, number][] =>
  Array.from({ length: count }, (_, second) => sample(second));

test('a position that keeps up has no age, even if it never reaches the end', () => {
  expect(agesOf(samplesOf(4, (second) => [10 * second, 10 * second + 5]))).toEqual([0, 0, 0, 0]);
});

test('the age of a stuck position starts when the end moves', () => {
  expect(agesOf(samplesOf(5, (second) => [7, second < 2 ? 7 : 8]))).toEqual([0, 0, 0, 1, 2]);
});

test('the age of a slow position grows although the position moves', () => {
  expect(agesOf(samplesOf(5, (second) => [second, 100]))).toEqual([0, 1, 2, 3, 4]);
});

test('a truncation of the end resets the age', () => {
  expect(agesOf(samplesOf(3, (second) => [5, second < 2 ? 9 : 5]))).toEqual([0, 1, 0]);
});

test('a delay of half the timeout is remembered for one timeout', () => {
  const backlog = new Backlog();
  agesOf(
    samplesOf(4, (second) => [second < 3 ? 0 : 1, 1]),
    backlog,
  );
  expect([5999, 6000].map((now) => backlog.wasSlow({ now, timeoutMs }))).toEqual([true, false]);
});
