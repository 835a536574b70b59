import { expect, test } from 'vitest';
import { LogEndHistory } from './log-end-history.ts';

test('the age of a record is interpolated linearly between two samples', () => {
  const history = new LogEndHistory();
  history.observe(100, 0);
  history.observe(100, 10_000);
  history.observe(200, 20_000);
  expect(history.ageOf(200, 20_000)).toBe(0);
  expect(history.ageOf(199, 20_000)).toBe(0);
  expect(history.ageOf(149, 20_000)).toBe(5000);
  expect(history.ageOf(100, 30_000)).toBe(19_900);
  // For a record written before the first sample, the age is a lower bound.
  expect(history.ageOf(3, 30_000)).toBe(30_000);
});

test('samples beyond the end of a truncated log are discarded', () => {
  const history = new LogEndHistory();
  history.observe(100, 0);
  history.observe(200, 1000);
  history.observe(150, 2000);
  expect(history.end).toBe(150);
  expect(history.ageOf(150, 3000)).toBe(0);
  expect(history.ageOf(149, 3000)).toBe(1000);
});

test('record ages stay accurate over weeks although the number of log end offset samples is bounded', () => {
  const history = new LogEndHistory();
  const samples = (14 * 86_400) / 5;
  for (let i = 1; i <= samples; i++) history.observe(i * 1000, i * 5000);
  const now = samples * 5000;
  for (const seconds of [10, 600, 86_400, 7 * 86_400]) {
    const age = history.ageOf((samples - seconds / 5) * 1000, now) / 1000;
    expect(Math.abs(age - seconds)).toBeLessThan(6);
  }
});
