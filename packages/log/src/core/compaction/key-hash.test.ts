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
