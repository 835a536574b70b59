import { readFileSync } from 'node:fs';
import zlib from 'node:zlib';
import { expect, test } from 'vitest';
import { ErrorCode } from '../../errors.ts';
import { readLz4Frame } from './lz4-frame.ts';
import { xxhash32 } from './xxhash32.ts';

const names = ['linked-content-size', 'block-checksum', 'linked-no-checksum', 'independent'] as const;
const corruption = expect.objectContaining({ code: ErrorCode.CORRUPT_MESSAGE });

function golden(name: (typeof names)[number]): Buffer {
  return readFileSync(new URL(`../testdata/lz4-${name}.bin`, import.meta.url));
}

/** Builds a frame of independent blocks without checksums. */
function frameOf(...blocks: (readonly number[])[]): Buffer {
  const header = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82]);
  const parts = blocks.flatMap((block) => [Buffer.from(Uint32Array.of(block.length).buffer), Buffer.from(block)]);
  return Buffer.concat([header, ...parts, Buffer.alloc(4)]);
}

test.each(names)('reads a frame written by the lz4 command: %s', (name) => {
  const content = readLz4Frame(golden(name), 150_000);
  expect(content.length).toBe(150_000);
  expect(zlib.crc32(content)).toBe(4007339695);
  expect(() => readLz4Frame(golden(name), 149_999)).toThrow(
    expect.objectContaining({ code: ErrorCode.INVALID_RECORD }),
  );
});

test('a checksum detects a flipped bit', () => {
  for (const name of ['linked-content-size', 'block-checksum', 'independent'] as const) {
    const good = golden(name);
    for (let at = 4; at < good.length; at += 1 + Math.floor(good.length / 60)) {
      const copy = Buffer.from(good);
      copy[at] = (copy[at] as number) ^ 0x10;
      expect(() => readLz4Frame(copy, 1 << 20)).toThrow(corruption);
    }
  }
});

test('rejects a frame with more than 65,536 blocks', () => {
  const frameWith = (blocks: number): Buffer => {
    const header = frameOf().subarray(0, 7);
    const emptyBlock = Buffer.from([0, 0, 0, 0x80]);
    return Buffer.concat([header, Buffer.alloc(4 * blocks, emptyBlock), Buffer.alloc(4)]);
  };
  expect(readLz4Frame(frameWith(65_536), 0)).toHaveLength(0);
  expect(() => readLz4Frame(frameWith(65_537), 0)).toThrow(corruption);
});

test('reads an empty frame and minimal blocks', () => {
  expect(readLz4Frame(frameOf(), 0).toString()).toBe('');
  expect(readLz4Frame(frameOf([0x10, 0x61]), 1).toString()).toBe('a');
  expect(readLz4Frame(frameOf([0x12, 0x61, 1, 0, 0x10, 0x62]), 8).toString()).toBe('aaaaaaab');
});

test.each([
  ['a match before the first byte', [0x10, 0x61, 2, 0, 0x10, 0x61]],
  ['a match of distance 0', [0x10, 0x61, 0, 0, 0x10, 0x61]],
  ['a literal run that overruns the block', [0x20, 0x61]],
  ['an unterminated literal length', [0xf0, 255, 255]],
  ['an unterminated match length', [0x1f, 0x61, 1, 0, 255, 255]],
  ['a block that ends with a match', [0x10, 0x61, 1, 0]],
  ['a block that exceeds the maximum block size', [0x1f, 0x61, 1, 0, ...Array<number>(300).fill(255), 0, 0x00]],
])('rejects %s as corrupt', (_name, block) => {
  expect(() => readLz4Frame(frameOf(block), 1 << 20)).toThrow(corruption);
});

test('an independent block cannot reference the previous block', () => {
  expect(() => readLz4Frame(frameOf([0x10, 0x61], [0x00, 1, 0, 0x10, 0x61]), 1 << 20)).toThrow(corruption);
});

test('xxHash32 matches the reference test vectors', () => {
  expect(xxhash32(Buffer.alloc(0))).toBe(0x02cc5d05);
  expect(xxhash32(Buffer.from('abc'))).toBe(0x32d153ff);
  const vector = 'Nobody inspects the spammish repetition';
  expect(xxhash32(Buffer.from(vector))).toBe(0xe2293b2f);
});

test('copies overlapping matches of every distance and length, also near the end of the output', () => {
  for (let distance = 1; distance <= 12; distance++) {
    const pattern = Array.from({ length: distance }, (_, i) => i + 1);
    for (let match = 4; match <= 270; match++) {
      const token = (distance << 4) | Math.min(15, match - 4);
      const last = Buffer.alloc((match + distance) % 15, 99);
      const block = [token, ...pattern, distance, 0, ...(match < 19 ? [] : [match - 19]), last.length << 4, ...last];
      const expected = Buffer.concat([Buffer.alloc(distance + match, Buffer.from(pattern)), last]);
      expect(readLz4Frame(frameOf(block), 1000).toString('hex')).toBe(expected.toString('hex'));
    }
  }
});
