import zlib from 'node:zlib';
import { expect, test } from 'vitest';
import { crc32cByTables } from './crc32c.ts';
import { SeededRandom } from '../world/random.ts';

const native = (zlib as unknown as { crc32c: (bytes: Uint8Array) => number }).crc32c;

test('the table-based CRC-32C matches the native one for any length and seed', () => {
  expect(crc32cByTables(Buffer.from('123456789'))).toBe(0xe306_9283);
  const random = new SeededRandom(1);
  const bytes = Buffer.from(Array.from({ length: 300 }, () => random.below(256)));
  for (let length = 0; length < 40; length++) {
    const head = bytes.subarray(0, length);
    const tail = bytes.subarray(length);
    expect(crc32cByTables(head)).toBe(native(head));
    expect(crc32cByTables(tail, crc32cByTables(head))).toBe(native(bytes));
  }
});
