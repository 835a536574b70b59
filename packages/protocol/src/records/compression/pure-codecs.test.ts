/** Tests that the pure JavaScript LZ4 and snappy codecs interoperate with the native libraries. */
import { SeededRandom } from '@tidelog/base';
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

test('frames from the JavaScript LZ4 encoder are read by both decoders', async () => {
  for (const input of [...inputs, text(300_000)]) {
    const frame = writeLz4Frame(input);
    expect(readLz4Frame(frame, input.length).equals(input)).toBe(true);
    if (input.length > 0) expect((await lz4.decompressFrame(frame)).equals(input)).toBe(true);
  }
  expect(writeLz4Frame(text(300_000)).length).toBeLessThan(200_000);
});

test('the JavaScript and native snappy codecs read the blocks of each other', () => {
  for (const input of inputs) {
    const block = writeSnappyBlock(input);
    expect(readSnappyBlock(block, input.length).equals(input)).toBe(true);
    expect(Buffer.from(snappy.uncompressSync(block)).equals(input)).toBe(true);
    expect(readSnappyBlock(snappy.compressSync(input), input.length).equals(input)).toBe(true);
  }
});

test('a corrupt snappy block is rejected or decodes to its declared length', () => {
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

test.each([
  ['a literal length that is negative as a 32-bit integer', '01fcfaffffff00', 1],
  ['fewer bytes than it declares', '080041', 8],
])('a snappy block with %s is rejected', (_, hex, length) => {
  expect(() => readSnappyBlock(Buffer.from(hex, 'hex'), length)).toThrow(RangeError);
});
