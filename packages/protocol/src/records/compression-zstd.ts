/**
 * zstd (RFC 8878), by node:zlib. A window is at most 128 MiB, which is what a client at level 22 declares; the memory
 * of a window is touched only as far as it is filled, so the cap on the output bounds that too.
 */
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { codecError, tooLarge } from './compression-errors.ts';
import { KeptEngine } from './kept-engine.ts';
import { chunkForClaimed, chunkForPacked } from './output-chunks.ts';

const codec = 'zstd';
const maxWindowLog = 27;
/** Where a frame does not say what it becomes. */
const usualGrowth = 4;
const magic = 0xfd2fb528;
/** Magic, descriptor, window, dictionary, content size. */
const longestHeader = 4 + 1 + 1 + 4 + 8;
/** What Kafka's compression.zstd.level is when nobody sets it. */
const defaultLevel = 3;
const params = { [zlib.constants.ZSTD_d_windowLogMax]: maxWindowLog };
const engine = new KeptEngine({
  codec,
  open: () => zlib.createZstdDecompress({ params }),
  finish: zlib.constants.ZSTD_e_end,
  rejectsRest: true,
});

export function zstdCompress(bytes: Buffer, level: number = defaultLevel): Buffer {
  return zlib.zstdCompressSync(bytes, compressOptions(bytes, level));
}

export async function zstdCompressAsync(bytes: Buffer, level: number = defaultLevel): Promise<Buffer> {
  return await promisify<Buffer, zlib.ZstdOptions, Buffer>(zlib.zstdCompress)(bytes, compressOptions(bytes, level));
}

/** Into memory that the next call writes to. */
export function zstdDecompress(bytes: Buffer, maxOutputLength: number): Buffer {
  const claimed = claimedBy(bytes, maxOutputLength);
  try {
    return (
      engine.decompress(bytes, claimed, maxOutputLength) ??
      zlib.zstdDecompressSync(bytes, decompressOptions(claimed, maxOutputLength))
    );
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

export async function zstdDecompressAsync(bytes: Buffer, maxOutputLength: number): Promise<Buffer> {
  try {
    const decompress = promisify<Buffer, zlib.ZstdOptions, Buffer>(zlib.zstdDecompress);
    return await decompress(bytes, decompressOptions(claimedBy(bytes, maxOutputLength), maxOutputLength));
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

function compressOptions(bytes: Buffer, level: number): zlib.ZstdOptions {
  return { chunkSize: chunkForPacked(bytes), params: { [zlib.constants.ZSTD_c_compressionLevel]: level } };
}

function decompressOptions(claimed: number, maxOutputLength: number): zlib.ZstdOptions {
  return { chunkSize: chunkForClaimed(claimed), maxOutputLength: Math.max(1, maxOutputLength), params };
}

/** How much there is to be expected. Rejects a claim of too much. */
function claimedBy(bytes: Buffer, maxOutputLength: number): number {
  const contentSize = contentSizeOf(bytes);
  if (contentSize !== undefined && contentSize > maxOutputLength) throw tooLarge(codec, maxOutputLength);
  return contentSize ?? bytes.length * usualGrowth;
}

/** What the header of the first frame says that it becomes (3.1.1.1); undefined when it does not say. */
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
