import { expect, test } from 'vitest';
import { CheckedBytes } from './checked-bytes.ts';

test('the byte ranges of a segment with verified checksums are remembered and merged', () => {
  const checked = new CheckedBytes(100);
  expect(checked.has(0, 10)).toBe(false);
  checked.add(0, 10);
  checked.add(40, 50);
  checked.add(50, 60);
  expect([checked.has(0, 10), checked.has(5, 20), checked.has(41, 60), checked.next]).toEqual([true, false, true, 10]);
  checked.add(10, 40);
  expect([checked.has(0, 60), checked.next]).toEqual([true, 60]);
  checked.add(60, 100);
  expect([checked.has(0, 100), checked.next]).toEqual([true, undefined]);
});

test('bytes written by this process count as verified, also after a truncation', () => {
  const checked = new CheckedBytes(100);
  expect(checked.has(100, 200)).toBe(true);
  expect(checked.has(90, 200)).toBe(false);
  checked.truncate(50);
  expect(checked.has(50, 90)).toBe(true);
  expect(checked.has(40, 90)).toBe(false);
});
