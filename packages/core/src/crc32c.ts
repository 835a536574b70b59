/** CRC-32C (Castagnoli). Uses the CPU instruction if the native library is available, and lookup tables otherwise. */
import type { Chunks } from './chunks.ts';
import { crc32cByTables } from './crc32c-tables.ts';
import { nativeLibrary } from './native-library.ts';

type Crc = (bytes: Uint8Array, seed: number) => number;

const native = nativeLibrary('@node-rs/crc32', import.meta.url) as () => { readonly crc32c: Crc } | undefined;

/** Selected on first use, because loading the native library takes longer than some CLI commands take in total. */
let checksum: Crc = (bytes, seed) => {
  checksum = native()?.crc32c ?? crc32cByTables;
  return checksum(bytes, seed);
};

/** Below this input size, the lookup tables are faster than a call into native code. */
const nativeBytesMin = 256;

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
