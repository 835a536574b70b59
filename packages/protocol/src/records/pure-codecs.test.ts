/** What stands in for the native libraries gives what they read, and reads what they give. */
import { SeededRandom } from '@tidelog/core';
import * as lz4 from 'lz4-napi';
import * as snappy from 'snappy';
import { expect, test } from 'vitest';
import { writeLz4Frame } from './lz4-frame-writer.ts';
import { readLz4Frame } from './lz4-frame.ts';
import { readSnappyBlock, writeSnappyBlock } from './snappy-block.ts';

const random = new SeededRandom(7);
const noise = (length: number): Buffer => Buffer.from(Array.from({ length }, () => random.below(256)));
const text = (length: number): Buffer => {
  const words = Array.from({ length: length / 4 }, () => `user-${random.below(900)},`);
  return Buffer.from(words.join('')).subarray(0, length);
};
const inputs = [
  ...[0, 1, 4, 12, 13, 17, 60, 61, 300].flatMap((length) => [Buffer.alloc(length, 'a'), noise(length), text(length)]),
  Buffer.alloc(65_536, 'ab'),
  noise(65_536),
  text(65_536),
  Buffer.concat([noise(300), text(5000), noise(90)]),
];

test('LZ4 frames read back, here and with the library', async () => {
  for (const input of [...inputs, text(300_000)]) {
    const frame = writeLz4Frame(input);
    expect(readLz4Frame(frame, input.length).equals(input)).toBe(true);
    if (input.length > 0) expect((await lz4.decompressFrame(frame)).equals(input)).toBe(true);
  }
  expect(writeLz4Frame(text(300_000)).length).toBeLessThan(200_000);
});

test('snappy blocks read back, here and with the library', () => {
  for (const input of inputs) {
    const block = writeSnappyBlock(input);
    expect(readSnappyBlock(block, input.length).equals(input)).toBe(true);
    expect(Buffer.from(snappy.uncompressSync(block)).equals(input)).toBe(true);
    expect(readSnappyBlock(snappy.compressSync(input), input.length).equals(input)).toBe(true);
  }
});

test('damaged snappy blocks are rejected, or give as much as they claim', () => {
  const input = text(2000);
  const block = writeSnappyBlock(input);
  for (let i = 0; i < 2000; i++) {
    const copy = Buffer.from(block.subarray(0, random.below(10) === 0 ? random.below(block.length) : undefined));
    copy[2 + random.below(copy.length)] = random.below(256);
    try {
      expect(readSnappyBlock(copy, input.length)).toHaveLength(input.length);
    } catch (error) {
      expect(error).toBeInstanceOf(RangeError);
    }
  }
});
