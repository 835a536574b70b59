import { SeededRandom, zeroUuid } from '@tidelog/base';
import { expect, test } from 'vitest';
import { uuidAt } from './recent-uuids.ts';

test('UUIDs that differ in any one byte keep their own text, in any order', () => {
  const random = new SeededRandom(1);
  expect(uuidAt(Buffer.alloc(16), 0)).toBe(zeroUuid);
  for (let i = 0; i < 5000; i++) {
    const at = random.below(3);
    const bytes = Buffer.alloc(at + 16);
    bytes[at + random.below(16)] = random.below(3);
    expect(uuidAt(bytes, at)).toBe(bytes.toString('base64url', at));
  }
});
