/**
 * A fallback LZ4 frame encoder for when lz4-napi is not installed. Like Kafka's clients, it writes independent 64 KiB
 * blocks without checksums. See lz4-frame.ts for the format.
 */
import { findMatches } from './lz-matches.ts';
import { xxhash32 } from './xxhash32.ts';

const blockSize = 64 * 1024;
const uncompressedBit = 0x8000_0000;
const minMatch = 4;

export function writeLz4Frame(bytes: Buffer): Buffer {
  const header = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0]);
  header[6] = (xxhash32(header, 4, 6) >>> 8) & 0xff;
  const pieces: Buffer[] = [header];
  for (let at = 0; at < bytes.length; at += blockSize) {
    const block = bytes.subarray(at, at + blockSize);
    const compressed = writeBlock(block);
    const isSmaller = compressed.length < block.length;
    pieces.push(uint32(isSmaller ? compressed.length : block.length + uncompressedBit), isSmaller ? compressed : block);
  }
  return Buffer.concat([...pieces, uint32(0)]);
}

function writeBlock(block: Buffer): Buffer {
  const out = Buffer.allocUnsafe(block.length + Math.ceil(block.length / 255) + 16);
  let to = 0;
  const writeMore = (length: number): void => {
    let left = length - 15;
    for (; left >= 255; left -= 255) out[to++] = 255;
    out[to++] = left;
  };
  /** Writes a token and its literals. `match` is the match length for the token's low four bits. */
  const writeLiterals = (from: number, end: number, match: number): void => {
    const length = end - from;
    out[to++] = (Math.min(length, 15) << 4) | Math.min(match, 15);
    if (length >= 15) writeMore(length);
    to += block.copy(out, to, from, end);
  };
  const rest = findMatches(block, ({ literals, at, length, distance }) => {
    writeLiterals(literals, at, length - minMatch);
    to = out.writeUInt16LE(distance, to);
    if (length - minMatch >= 15) writeMore(length - minMatch);
  });
  writeLiterals(rest, block.length, 0);
  return out.subarray(0, to);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}
