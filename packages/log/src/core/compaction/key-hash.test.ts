import { expect, test } from 'vitest';
import { KeyHash } from './key-hash.ts';

const hash = new KeyHash(Buffer.from('0123456789abcdef'));

function hashOf(bytes: Buffer, start = 0, end = bytes.length): string {
  hash.hash(bytes, start, end);
  return hash.words.join();
}

test('keys that differ in one byte or only in their length have different hashes', () => {
  const keys: Buffer[] = [];
  for (let length = 0; length <= 12; length++) {
    keys.push(Buffer.alloc(length));
    for (let at = 0; at < length; at++) keys.push(Buffer.alloc(length).fill(1, at, at + 1));
  }
  expect(new Set(keys.map((key) => hashOf(key))).size).toBe(keys.length);
});

test.for(['', 'a', 'four', 'a longer key!'])('the hash of %j does not depend on the bytes around it', (key) => {
  expect(hashOf(Buffer.from(`<<<${key}>>>`), 3, 3 + key.length)).toBe(hashOf(Buffer.from(key)));
});

/** The values are from an independent implementation of HalfSipHash-1-3. */
test.for([
  ['', [0x006a_a750, 0x7fe3_67b1, 0x8eb3_3524, 0xb20d_0f94]],
  ['a longer key!', [0x6db5_cd7c, 0xe9ef_d3c0, 0xab33_c2d0, 0xc2bd_36bf]],
] as const)('the hash of %j is the final state of HalfSipHash', ([key, words]) => {
  expect(hashOf(Buffer.from(key))).toBe(Int32Array.from(words).join());
});
