/**
 * A fallback encoder and decoder for raw snappy blocks, used when the native library is not installed.
 *
 *   length varint | { tag: kind in 2 bits, length - 1 in 6 | ... }*
 *   kind 0  literals; a length above 60 is stored in the next 1 to 4 bytes
 *   kind 1  a copy of 4 to 11 bytes with an 11-bit distance
 *   kind 2  a copy with a 2-byte distance
 *   kind 3  a copy with a 4-byte distance
 */
import { findMatches } from './lz-matches.ts';

const longestCopy = 64;

/** Compresses a block of at most 64 KiB. */
export function writeSnappyBlock(block: Buffer): Buffer {
  const out = Buffer.allocUnsafe(32 + block.length + Math.ceil(block.length / 6));
  let to = 0;
  for (let length = block.length; ; length >>>= 7) {
    out[to++] = length < 0x80 ? length : (length & 0x7f) | 0x80;
    if (length < 0x80) break;
  }
  const writeLiterals = (from: number, end: number): void => {
    const last = end - from - 1;
    if (last < 0) return;
    const longLengthCode = last < 256 ? 60 : 61;
    out[to++] = (last < 60 ? last : longLengthCode) << 2;
    if (last >= 60) out[to++] = last & 0xff;
    if (last >= 256) out[to++] = last >> 8;
    to += block.copy(out, to, from, end);
  };
  const rest = findMatches(block, ({ literals, at, length, distance }) => {
    writeLiterals(literals, at);
    for (let left = length; left > 0; left -= longestCopy) {
      out[to++] = ((Math.min(left, longestCopy) - 1) << 2) | 2;
      to = out.writeUInt16LE(distance, to);
    }
  });
  writeLiterals(rest, block.length);
  return out.subarray(0, to);
}

/** Decompresses a block. The caller must have checked its declared `length`. Throws a RangeError if it is corrupt. */
export function readSnappyBlock(block: Buffer, length: number): Buffer {
  const out = Buffer.allocUnsafe(length);
  let at = 0;
  // Skip the varint with the uncompressed length.
  while ((block[at] ?? 0) >= 0x80) at++;
  at++;
  let to = 0;
  while (at < block.length) {
    const tag = block[at++] as number;
    const kind = tag & 3;
    const inTag = tag >> 2;
    if (kind === 0) {
      const extra = Math.max(0, inTag - 59);
      const size = (extra === 0 ? inTag : block.readUIntLE(at, extra)) + 1;
      at += extra;
      if (at + size > block.length || to + size > length) throw new RangeError('a literal overruns the block');
      to += block.copy(out, to, at, at + size);
      at += size;
      continue;
    }
    const size = kind === 1 ? (inTag & 7) + 4 : inTag + 1;
    const width = kind === 3 ? 4 : kind;
    const distance = block.readUIntLE(at, width) + (kind === 1 ? (tag >> 5) << 8 : 0);
    at += width;
    if (distance === 0 || distance > to || to + size > length) throw new RangeError('invalid copy distance or length');
    for (const end = to + size; to < end; to++) out[to] = out[to - distance] as number;
  }
  if (to !== length) throw new RangeError(`decompressed ${to} bytes, expected ${length}`);
  return out;
}
