/**
 * zstd (RFC 8878) using node:zlib. The decompression window is limited to 128 MiB, which is what compression level 22
 * requires. A large window is harmless, because it takes physical memory only as output fills it, and the output size
 * is limited.
 */
import { promisify } from 'node:util';
import type { Stepped } from '@tidelog/core';
import { codecError, tooLarge } from './compression-errors.ts';
import { compressionChunkSize, decompressionChunkSize } from './output-chunks.ts';
import { ReusableDecompressor } from './reusable-decompressor.ts';
import zlib from 'node:zlib';

const codec = 'zstd';
const maxWindowLog = 27;
/** The assumed compression ratio of a frame that does not declare its content size. */
const assumedRatio = 4;
const magic = 0xfd2fb528;
/**
 * The maximum size of a frame header: the magic number, frame descriptor, window descriptor, dictionary ID and content
 * size.
 */
const longestHeader = 4 + 1 + 1 + 4 + 8;
/** The default of Kafka's `compression.zstd.level`. */
const defaultLevel = 3;
const params = { [zlib.constants.ZSTD_d_windowLogMax]: maxWindowLog };
const engine = new ReusableDecompressor({
  codec,
  open: () => zlib.createZstdDecompress({ params }),
  finish: zlib.constants.ZSTD_e_end,
  rejectsTrailingBytes: true,
});

export function zstdCompress(bytes: Buffer, level: number = defaultLevel): Buffer {
  return zlib.zstdCompressSync(bytes, compressOptions(bytes, level));
}

export async function zstdCompressAsync(bytes: Buffer, level: number = defaultLevel): Promise<Buffer> {
  return await promisify<Buffer, zlib.ZstdOptions, Buffer>(zlib.zstdCompress)(bytes, compressOptions(bytes, level));
}

/** Decompresses into a shared buffer. The result is valid only until the next decompression. */
export function zstdDecompress(bytes: Buffer, maxOutputLength: number): Buffer {
  const declared = declaredSize(bytes, maxOutputLength);
  try {
    return (
      engine.decompress(bytes, declared, maxOutputLength) ??
      zlib.zstdDecompressSync(bytes, decompressOptions(declared, maxOutputLength))
    );
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

export function* zstdDecompressInSteps(bytes: Buffer, maxOutputLength: number): Stepped<Buffer> {
  const declared = declaredSize(bytes, maxOutputLength);
  return (yield* engine.decompressInSteps(bytes, declared, maxOutputLength)) ?? zstdDecompress(bytes, maxOutputLength);
}

export async function zstdDecompressAsync(bytes: Buffer, maxOutputLength: number): Promise<Buffer> {
  try {
    const decompress = promisify<Buffer, zlib.ZstdOptions, Buffer>(zlib.zstdDecompress);
    return await decompress(bytes, decompressOptions(declaredSize(bytes, maxOutputLength), maxOutputLength));
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

function compressOptions(bytes: Buffer, level: number): zlib.ZstdOptions {
  return { chunkSize: compressionChunkSize(bytes), params: { [zlib.constants.ZSTD_c_compressionLevel]: level } };
}

function decompressOptions(declared: number, maxOutputLength: number): zlib.ZstdOptions {
  return { chunkSize: decompressionChunkSize(declared), maxOutputLength: Math.max(1, maxOutputLength), params };
}

/** Returns the declared or estimated decompressed size. Throws if the declared size exceeds the limit. */
function declaredSize(bytes: Buffer, maxOutputLength: number): number {
  const contentSize = contentSizeOf(bytes);
  if (contentSize !== undefined && contentSize > maxOutputLength) throw tooLarge(codec, maxOutputLength);
  return contentSize ?? bytes.length * assumedRatio;
}

/** Returns the content size in the first frame's header (RFC 8878, 3.1.1.1), or undefined if it has none. */
function contentSizeOf(bytes: Buffer): number | undefined {
  if (bytes.length < longestHeader || bytes.readUInt32LE(0) !== magic) return undefined;
  const descriptor = bytes.readUInt8(4);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const dictionaryIdBytes = [0, 1, 2, 4][descriptor & 3] ?? 0;
  const at = 5 + (isSingleSegment ? 0 : 1) + dictionaryIdBytes;
  switch (descriptor >> 6) {
    case 0:
      return isSingleSegment ? bytes.readUInt8(at) : undefined;
    case 1:
      return bytes.readUInt16LE(at) + 256;
    case 2:
      return bytes.readUInt32LE(at);
    default:
      return Number(bytes.readBigUInt64LE(at));
  }
}
