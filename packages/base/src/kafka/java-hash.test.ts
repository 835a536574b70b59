import { expect, test } from 'vitest';
import { coordinatorPartition, javaStringHash } from './java-hash.ts';

test('javaStringHash matches java.lang.String.hashCode()', () => {
  expect(javaStringHash('')).toBe(0);
  expect(javaStringHash('hello')).toBe(99_162_322);
  expect(javaStringHash('polygenelubricants')).toBe(-2_147_483_648);
});

test('a key that hashes to Integer.MIN_VALUE maps to partition 0', () => {
  expect(coordinatorPartition('polygenelubricants', 50)).toBe(0);
});
