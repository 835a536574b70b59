/** CRC-32C (Castagnoli). Uses `node:zlib`, and lookup tables on the versions of Node.js that lack it. */
import zlib from 'node:zlib';
import type { Chunks } from './chunks.ts';

type Crc = (bytes: Uint8Array, seed: number) => number;

const checksum: Crc = (zlib as { readonly crc32c?: Crc }).crc32c ?? crc32cByTables;

/** Below this input size, the lookup tables are faster than a call into native code. */
const nativeBytesMin = 128;

/** Returns the CRC-32C of `bytes`. To continue a checksum, pass the CRC of the preceding bytes as `seed`. */
export function crc32c(bytes: Uint8Array, seed = 0): number {
  return bytes.length < nativeBytesMin ? crc32cByTables(bytes, seed) : checksum(bytes, seed);
}

/** Returns the CRC-32C of the range [from, to) of `chunks`, without concatenating the pieces. */
export function crc32cOf(chunks: Chunks, from = 0, to: number = chunks.byteLength): number {
  let crc = 0;
  let at = 0;
  for (const piece of chunks.pieces) {
    const start = Math.max(from - at, 0);
    const end = Math.min(to - at, piece.length);
    if (start < end) crc = crc32c(start === 0 && end === piece.length ? piece : piece.subarray(start, end), crc);
    at += piece.length;
    if (at >= to) break;
  }
  return crc;
}

const polynomial = 0x82f6_3b78;
const slices = 8;
const tables = new Int32Array(slices * 256);

for (let byte = 0; byte < 256; byte++) {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? polynomial : 0);
  tables[byte] = crc;
}
for (let at = 256; at < tables.length; at++) {
  const before = tables[at - 256] as number;
  tables[at] = (before >>> 8) ^ (tables[before & 0xff] as number);
}

/**
 * CRC-32C in JavaScript, using the slicing-by-8 algorithm. Table k holds the checksum of a byte followed by k zero
 * bytes, so eight independent lookups combined with XOR replace eight sequential steps.
 */
export function crc32cByTables(bytes: Uint8Array, seed = 0): number {
  const at = (index: number): number => bytes[index] as number;
  const from = (slice: number, byte: number): number => tables[slice * 256 + byte] as number;
  let crc = ~seed;
  let i = 0;
  for (const end = bytes.length - (bytes.length % slices); i < end; i += slices) {
    crc ^= at(i) | (at(i + 1) << 8) | (at(i + 2) << 16) | (at(i + 3) << 24);
    crc =
      from(7, crc & 0xff) ^
      from(6, (crc >>> 8) & 0xff) ^
      from(5, (crc >>> 16) & 0xff) ^
      from(4, crc >>> 24) ^
      from(3, at(i + 4)) ^
      from(2, at(i + 5)) ^
      from(1, at(i + 6)) ^
      from(0, at(i + 7));
  }
  for (; i < bytes.length; i++) crc = from(0, (crc ^ at(i)) & 0xff) ^ (crc >>> 8);
  return ~crc >>> 0;
}
