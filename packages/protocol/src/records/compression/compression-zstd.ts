/**
 * zstd (RFC 8878) using node:zlib. The decompression window is limited to 128 MiB, which is what compression level 22
 * requires. A large window is harmless, because it takes physical memory only as output fills it, and the output size
 * is limited.
 */
import { promisify } from 'node:util';
import type { Chunks, Steps } from '@tidelog/base';
import type { ProtocolError } from '../../errors.ts';
import { codecError, corrupt, tooLarge, unsupported } from './compression-errors.ts';
import { compressionChunkSize, decompressionChunkSize } from './output-chunks.ts';
import { ReusableDecompressor } from './reusable-decompressor.ts';
import zlib from 'node:zlib';

const codec = 'zstd';
const maxWindowLog = 27;
/** The assumed compression ratio of a frame that does not declare its content size. */
const assumedRatio = 4;
const magic = 0xfd2fb528;
/** The magic number of a skippable frame, without its last four bits. */
const skippableMagic = 0x184d2a5;
const maxFrameHeaderBytes = 18;
const checksumBytes = 4;
const blockHeaderBytes = 3;
/** The type of a block that repeats one byte. */
const rleBlock = 1;
const compressedBlock = 2;
/**
 * A produced batch may have this many blocks, and one more for each KiB of its size. A block of 16 bytes can make the
 * decoder rebuild its entropy tables, so one batch could otherwise block the event loop for a second.
 */
const maxTinyBlocks = 4096;
/** The default of Kafka's `compression.zstd.level`. */
const defaultLevel = 3;
const params = { [zlib.constants.ZSTD_d_windowLogMax]: maxWindowLog };
const engine = new ReusableDecompressor({
  codec,
  open: () => zlib.createZstdDecompress({ params }),
  compress: (bytes) => zstdCompress(bytes),
  finish: zlib.constants.ZSTD_e_end,
  trailingBytesError: () => corrupt(codec, 'unexpected bytes after the frame'),
  forcesStreaming: true,
  windowOf: (bytes) => readFrameHeader(bytes)?.windowDescriptor,
});

export function hasZstdHandle(): boolean {
  return engine.isSupported;
}

export function zstdCompress(bytes: Buffer, level: number = defaultLevel): Buffer {
  return zlib.zstdCompressSync(bytes, compressOptions(bytes, level));
}

export async function zstdCompressAsync(bytes: Buffer, level: number = defaultLevel): Promise<Buffer> {
  // Without the size of its input, level 22 allocates 700 MiB for its tables and window.
  const options = { ...compressOptions(bytes, level), pledgedSrcSize: bytes.length };
  return await promisify<Buffer, zlib.ZstdOptions, Buffer>(zlib.zstdCompress)(bytes, options);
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

export function* zstdDecompressInSteps(bytes: Buffer, maxOutputLength: number, isShared: boolean): Steps<Buffer> {
  const declared = declaredSize(bytes, maxOutputLength);
  return (
    (yield* engine.decompressInSteps(bytes, declared, maxOutputLength, isShared)) ??
    zstdDecompress(bytes, maxOutputLength)
  );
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
 * Checks the frame and block headers (RFC 8878, 3.1.1.2) of a produced batch before it is decompressed. Only the first
 * frame may have content, because some consumers read no further. Empty frames may follow it: node:zlib appends one if
 * the first frame ends exactly at the end of an output chunk.
 */
export function findZstdFramingError(bytes: Buffer): ProtocolError | undefined {
  const maxBlocks = maxTinyBlocks + (bytes.length >> 10);
  // Handles are reused by the first frame's window size, so a later frame must not grow the window buffer.
  const maxWindow = readFrameHeader(bytes)?.windowDescriptor ?? Infinity;
  let blocks = 0;
  let at = 0;
  do {
    const isFirst = at === 0;
    const header = readFrameHeader(isFirst ? bytes : bytes.subarray(at));
    if (at + 4 <= bytes.length && bytes.readUInt32LE(at) >>> 4 === skippableMagic) return notOneFrame();
    if (header === undefined) return corrupt(codec, `invalid frame header at byte ${at}`);
    if (!isFirst && (header.contentSize || (header.windowDescriptor ?? 0) > maxWindow)) return notOneFrame();
    at += header.length;
    for (let isLast = false; !isLast;) {
      if (at + blockHeaderBytes > bytes.length) return corrupt(codec, 'truncated frame');
      if (++blocks > maxBlocks) return unsupported(codec, `${bytes.length} bytes may have at most ${maxBlocks} blocks`);
      const block = bytes.readUIntLE(at, blockHeaderBytes);
      const type = (block >> 1) & 3;
      const size = block >> 3;
      if (!isFirst && size > 0) return notOneFrame();
      // The streaming decoder skips such a block, but the single-pass decoder rejects it.
      if (type === compressedBlock && size === 0) return corrupt(codec, `empty compressed block at byte ${at}`);
      at += blockHeaderBytes + (type === rleBlock ? 1 : size);
      isLast = (block & 1) !== 0;
    }
    if (header.hasChecksum) at += checksumBytes;
  } while (at < bytes.length);
  return at === bytes.length ? undefined : corrupt(codec, 'truncated frame');
}

/**
 * Returns a message if the frame declares a content size other than `length`. A single-pass decoder rejects such a
 * frame, but the streaming decoder omits the check after an empty last block.
 */
export function findZstdSizeMismatch(bytes: Chunks, length: number): string | undefined {
  const header = readFrameHeader(bytes.contiguous(0, Math.min(bytes.byteLength, maxFrameHeaderBytes)));
  const contentSize = header?.contentSize ?? length;
  return contentSize === length ? undefined : `zstd: the frame declares ${contentSize} bytes, but contains ${length}`;
}

function notOneFrame(): ProtocolError {
  return unsupported(codec, 'a batch must consist of one frame, because some consumers read only the first');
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
  /** Undefined if the window is as large as the content. */
  readonly windowDescriptor: number | undefined;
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
  const windowDescriptor = isSingleSegment ? undefined : bytes[5];
  return { length: at + sizeBytes, contentSize, windowDescriptor, hasChecksum: (descriptor & 4) !== 0 };
}
