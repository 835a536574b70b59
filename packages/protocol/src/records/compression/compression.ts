/**
 * Synchronous and asynchronous compression of record batches. Decompression always has an output limit. If the input
 * declares its decompressed size, that size is checked against the limit before any allocation. Malformed input throws
 * CORRUPT_MESSAGE, and output over the limit throws INVALID_RECORD. Native libraries are loaded on first use.
 */
import type { Chunks, Steps } from '@tidelog/base';
import { unreachable } from '@tidelog/base';
import type { Codec } from './codec.ts';
import {
  gunzip,
  gunzipAsync,
  gunzipInSteps,
  gunzipMemberInSteps,
  gzip,
  gzipAsync,
  hasGzipHandles,
} from './compression-gzip.ts';
import { lz4Compress, lz4CompressAsync } from './compression-lz4.ts';
import {
  snappyCompress,
  snappyCompressAsync,
  snappyDecompress,
  snappyDecompressAsync,
  snappyDecompressInSteps,
} from './compression-snappy.ts';
import {
  hasZstdHandle,
  zstdCompress,
  zstdCompressAsync,
  zstdDecompress,
  zstdDecompressAsync,
  zstdDecompressInSteps,
} from './compression-zstd.ts';
import { readLz4Frame, readLz4FrameInSteps } from './lz4-frame.ts';

/** Compresses synchronously. `level` is codec-specific (`compression.gzip.level`, `compression.zstd.level`). */
export function compress(codec: Codec, input: Buffer | Chunks, level?: number): Buffer {
  const bytes = joined(input);
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return gzip(bytes, level);
    case 'snappy':
      return snappyCompress(bytes);
    case 'lz4':
      return lz4Compress(bytes);
    case 'zstd':
      return zstdCompress(bytes, level);
    default:
      return unreachable(codec);
  }
}

/** Compresses asynchronously, on the thread pool where the codec supports it. */
export async function compressAsync(codec: Codec, input: Buffer | Chunks, level?: number): Promise<Buffer> {
  const bytes = joined(input);
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return gzipAsync(bytes, level);
    case 'snappy':
      return snappyCompressAsync(bytes);
    case 'lz4':
      return lz4CompressAsync(bytes);
    case 'zstd':
      return zstdCompressAsync(bytes, level);
    default:
      return unreachable(codec);
  }
}

/** Decompresses synchronously. Throws a ProtocolError if the input is corrupt or exceeds `maxOutputLength` bytes. */
export function decompress(codec: Codec, input: Buffer | Chunks, maxOutputLength: number): Buffer {
  const bytes = joined(input);
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return Buffer.from(gunzip(bytes, maxOutputLength));
    case 'snappy':
      return snappyDecompress(bytes, maxOutputLength);
    case 'lz4':
      return readLz4Frame(bytes, maxOutputLength);
    case 'zstd':
      return Buffer.from(zstdDecompress(bytes, maxOutputLength));
    default:
      return unreachable(codec);
  }
}

/** Decompresses asynchronously. Rejects with a ProtocolError if the input is corrupt or exceeds `maxOutputLength`. */
export async function decompressAsync(codec: Codec, input: Buffer | Chunks, maxOutputLength: number): Promise<Buffer> {
  const bytes = joined(input);
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return gunzipAsync(bytes, maxOutputLength);
    case 'snappy':
      return snappyDecompressAsync(bytes, maxOutputLength);
    case 'lz4':
      return readLz4Frame(bytes, maxOutputLength);
    case 'zstd':
      return zstdDecompressAsync(bytes, maxOutputLength);
    default:
      return unreachable(codec);
  }
}

/**
 * Like `decompress`, but in short steps. With `isShared`, it may use a buffer that the next decompression overwrites,
 * so none may run between the steps or while the result is in use. With `isProduced`, it throws INVALID_RECORD for
 * gzip and LZ4 input that other consumers cannot read. Stored batches are decompressed without that check.
 */
export function* decompressInSteps(
  codec: Codec,
  input: Chunks,
  maxOutputLength: number,
  { isShared = false, isProduced = false }: { readonly isShared?: boolean; readonly isProduced?: boolean } = {},
): Steps<Buffer> {
  const bytes = joined(input);
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return yield* (isProduced ? gunzipMemberInSteps : gunzipInSteps)(bytes, maxOutputLength, isShared);
    case 'snappy':
      return yield* snappyDecompressInSteps(bytes, maxOutputLength);
    case 'lz4':
      return yield* readLz4FrameInSteps(bytes, maxOutputLength, isProduced);
    case 'zstd':
      return yield* zstdDecompressInSteps(bytes, maxOutputLength, isShared);
    default:
      return unreachable(codec);
  }
}

/**
 * Returns true if the private handles of node:zlib work. Without them, valid gzip and zstd batches decompress to the
 * same bytes, but in one step, and a broker accepts some malformed batches that its consumers cannot read.
 */
export function hasZlibHandles(): boolean {
  return hasGzipHandles() && hasZstdHandle();
}

function joined(input: Buffer | Chunks): Buffer {
  return Buffer.isBuffer(input) ? input : input.toBuffer();
}
