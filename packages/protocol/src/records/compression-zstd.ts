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
const checksumBytes = 4;
const blockHeaderBytes = 3;
/** The type of a block that repeats one byte. */
const rleBlock = 1;
/** The default of Kafka's `compression.zstd.level`. */
const defaultLevel = 3;
const params = { [zlib.constants.ZSTD_d_windowLogMax]: maxWindowLog };
const engine = new ReusableDecompressor({
  codec,
  open: () => zlib.createZstdDecompress({ params }),
  finish: zlib.constants.ZSTD_e_end,
  rejectsTrailingBytes: true,
  forcesStreaming: true,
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

/**
 * Explains why some consumers could not read input that has been decompressed to `length` bytes, or returns undefined.
 * Some decoders read only the first frame. A single-pass decoder also checks the declared content size, which the
 * streaming decoder omits after an empty last block.
 */
export function findZstdIncompatibility(bytes: Buffer, length: number): string | undefined {
  const header = readFrameHeader(bytes);
  if (header === undefined || frameLength(bytes, header) !== bytes.length)
    return 'zstd: a batch must consist of one frame, because some consumers read only the first';
  const { contentSize = length } = header;
  return contentSize === length ? undefined : `zstd: the frame declares ${contentSize} bytes, but contains ${length}`;
}

/** Returns the length of the first frame from its block headers (RFC 8878, 3.1.1.2). */
function frameLength(bytes: Buffer, header: FrameHeader): number {
  let at = header.length;
  while (at + blockHeaderBytes <= bytes.length) {
    const block = bytes.readUIntLE(at, blockHeaderBytes);
    at += blockHeaderBytes + (((block >> 1) & 3) === rleBlock ? 1 : block >> 3);
    if ((block & 1) !== 0) return at + (header.hasChecksum ? checksumBytes : 0);
  }
  return Infinity;
}

function compressOptions(bytes: Buffer, level: number): zlib.ZstdOptions {
  return { chunkSize: compressionChunkSize(bytes), params: { [zlib.constants.ZSTD_c_compressionLevel]: level } };
}

function decompressOptions(declared: number, maxOutputLength: number): zlib.ZstdOptions {
  return { chunkSize: decompressionChunkSize(declared), maxOutputLength: Math.max(1, maxOutputLength), params };
}

/** Returns the declared or estimated decompressed size. Throws if the declared size exceeds the limit. */
function declaredSize(bytes: Buffer, maxOutputLength: number): number {
  const contentSize = readFrameHeader(bytes)?.contentSize;
  if (contentSize !== undefined && contentSize > maxOutputLength) throw tooLarge(codec, maxOutputLength);
  return contentSize ?? bytes.length * assumedRatio;
}

interface FrameHeader {
  readonly length: number;
  readonly contentSize: number | undefined;
  readonly hasChecksum: boolean;
}

/** Reads the first frame's header (RFC 8878, 3.1.1.1). Returns undefined if it is truncated or not a zstd frame. */
function readFrameHeader(bytes: Buffer): FrameHeader | undefined {
  if (bytes.length < 5 || bytes.readUInt32LE(0) !== magic) return undefined;
  const descriptor = bytes.readUInt8(4);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const dictionaryIdBytes = [0, 1, 2, 4][descriptor & 3] ?? 0;
  const sizeBytes = [Number(isSingleSegment), 2, 4, 8][descriptor >> 6] ?? 0;
  const at = 5 + (isSingleSegment ? 0 : 1) + dictionaryIdBytes;
  if (bytes.length < at + sizeBytes) return undefined;
  let contentSize: number | undefined;
  if (sizeBytes === 8) contentSize = Number(bytes.readBigUInt64LE(at));
  else if (sizeBytes > 0) contentSize = bytes.readUIntLE(at, sizeBytes) + (sizeBytes === 2 ? 256 : 0);
  return { length: at + sizeBytes, contentSize, hasChecksum: (descriptor & 4) !== 0 };
}
