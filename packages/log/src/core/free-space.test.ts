import { expect, test } from 'vitest';
import { minFreeBytes, bytesUntilNextLevel, nextFreeSpaceLevel, type FreeSpaceLevel } from './free-space.ts';

test('the minimum free space is the smallest of the configured percentages and byte counts', () => {
  const amounts = ['1%', '1000'];
  expect(minFreeBytes(amounts, 20_000)).toBe(200);
  expect(minFreeBytes(amounts, 1_000_000)).toBe(1000);
  expect(minFreeBytes(['0'], 1_000_000)).toBe(0);
  expect(minFreeBytes([], 1_000_000)).toBe(0);
});

test('the free space level recovers only at a higher threshold than the one at which it dropped', () => {
  const seen: string[] = [];
  let level: FreeSpaceLevel = 'normal';
  for (const free of [101, 100, 99, 140, 150, 99, 49, 74, 75, 149, 150, 10, 150]) {
    level = nextFreeSpaceLevel(level, { free, keep: 100 });
    seen.push(`${free} ${level}`);
  }
  expect(seen).toEqual([
    '101 normal',
    '100 normal',
    '99 low',
    '140 low',
    '150 normal',
    '99 low',
    '49 critical',
    '74 critical',
    '75 low',
    '149 low',
    '150 normal',
    '10 critical',
    '150 normal',
  ]);
});

test('with no minimum free space, the level stays normal on a full disk', () => {
  expect(nextFreeSpaceLevel('normal', { free: 0, keep: 0 })).toBe('normal');
  expect(bytesUntilNextLevel('normal', { free: 0, keep: 0 })).toBe(Infinity);
});

test('bytesUntilNextLevel returns the distance to the next lower threshold', () => {
  expect(bytesUntilNextLevel('normal', { free: 150, keep: 100 })).toBe(50);
  expect(bytesUntilNextLevel('low', { free: 90, keep: 100 })).toBe(40);
  expect(bytesUntilNextLevel('critical', { free: 10, keep: 100 })).toBe(Infinity);
});
