/**
 * Snappy compression. Output uses the Xerial framing of snappy-java. Input may be framed or, as some clients send it, a
 * single raw block.
 *
 *   82 'SNAPPY' 00 | version i32 = 1 | compatible i32 = 1 | { length i32 | block }*
 *
 * Each block starts with its uncompressed length. Snappy expands 3 bytes to at most 64, so a declared length above 22
 * times the block size is impossible and is rejected before any allocation.
 *
 * A stream of many tiny blocks is rejected too, because each block costs a call to the decompressor. This does not
 * affect real clients, which write a block under 1 KiB only at the end of a flush.
 */
import { nativeLibrary, type Steps } from '@tidelog/base';
import type * as snappy from 'snappy';
import { codecError, corrupt, tooLarge } from './compression-errors.ts';
import { readSnappyBlock, writeSnappyBlock } from './snappy-block.ts';

const codec = 'snappy';
const magic = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
const fileHeader = Buffer.concat([magic, Buffer.from([0, 0, 0, 1, 0, 0, 0, 1])]);
const blockSize = 32 * 1024;
const maxGrowth = 22;
const bytesPerBlockMin = 1024;
const tinyBlocksMax = 16;

/** The library's binary for Linux on ARM needs ARMv8.1 atomics. Loading it on a Raspberry Pi 4 kills the process. */
const canLoad = process.platform !== 'linux' || process.arch !== 'arm64';
/** The optional native library. Without it, snappy-block.ts runs on the calling thread. */
const native = (canLoad ? nativeLibrary('snappy', import.meta.url) : () => undefined) as () =>
  | typeof snappy
  | undefined;
const copied = { copyOutputData: true } as const;
const copiedBuffer = { asBuffer: true, copyOutputData: true } as const;

export function snappyCompress(bytes: Buffer): Buffer {
  const out: Buffer[] = [fileHeader];
  for (let at = 0; at < bytes.length; at += blockSize) {
    const plain = bytes.subarray(at, at + blockSize);
    const block = native()?.compressSync(plain, copied) ?? writeSnappyBlock(plain);
    out.push(lengthPrefix(block), block);
  }
  return Buffer.concat(out);
}

export async function snappyCompressAsync(bytes: Buffer): Promise<Buffer> {
  const pending: Promise<Buffer>[] = [];
  for (let at = 0; at < bytes.length; at += blockSize) {
    const plain = bytes.subarray(at, at + blockSize);
    pending.push(native()?.compress(plain, copied) ?? Promise.resolve(writeSnappyBlock(plain)));
  }
  const blocks = await Promise.all(pending);
  return Buffer.concat([fileHeader, ...blocks.flatMap((block) => [lengthPrefix(block), block])]);
}

export function snappyDecompress(bytes: Buffer, maxOutputLength: number): Buffer {
  return joinBlocks(blocksOf(bytes, maxOutputLength).map((block) => decompressBlock(block, maxOutputLength)));
}

/** Yields between blocks. A raw stream is a single block. */
export function* snappyDecompressInSteps(bytes: Buffer, maxOutputLength: number): Steps<Buffer> {
  const blocks = blocksOf(bytes, maxOutputLength);
  if (blocks.length === 1) return snappyDecompress(bytes, maxOutputLength);
  const out = Buffer.allocUnsafeSlow(blocks.reduce((total, block) => total + declaredLength(block), 0));
  let length = 0;
  for (const block of blocks) {
    length += decompressBlock(block, maxOutputLength).copy(out, length);
    yield;
  }
  return out.subarray(0, length);
}

function decompressBlock(block: Buffer, maxOutputLength: number): Buffer {
  try {
    return (native()?.uncompressSync(block, copiedBuffer) ?? readSnappyBlock(block, declaredLength(block))) as Buffer;
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

export async function snappyDecompressAsync(bytes: Buffer, maxOutputLength: number): Promise<Buffer> {
  const blocks = blocksOf(bytes, maxOutputLength);
  try {
    const out = blocks.map(async (block) => {
      return (await native()?.uncompress(block, copiedBuffer)) ?? readSnappyBlock(block, declaredLength(block));
    });
    return joinBlocks(await Promise.all(out));
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

/**
 * Splits a framed or raw stream into blocks. Checks that each block's declared length is possible for its size, and
 * that the total is at most `maxOutputLength`.
 */
function blocksOf(bytes: Buffer, maxOutputLength: number): Buffer[] {
  const blocks = bytes.subarray(0, magic.length).equals(magic) ? framedBlocks(bytes) : [bytes];
  let total = 0;
  for (const block of blocks) {
    const declared = declaredLength(block);
    total += declared;
    if (total > maxOutputLength) throw tooLarge(codec, maxOutputLength);
    if (declared > block.length * maxGrowth)
      throw corrupt(codec, `a block of ${block.length} bytes cannot expand to ${declared} bytes`);
  }
  if (blocks.length > total / bytesPerBlockMin + tinyBlocksMax) {
    throw corrupt(codec, `too many small blocks: ${blocks.length} blocks for ${total} bytes`);
  }
  return blocks;
}

function framedBlocks(bytes: Buffer): Buffer[] {
  if (bytes.length < fileHeader.length) throw corrupt(codec, 'truncated stream header');
  const blocks: Buffer[] = [];
  for (let at = fileHeader.length; at < bytes.length;) {
    if (at + 4 > bytes.length) throw corrupt(codec, 'truncated block length');
    const length = bytes.readInt32BE(at);
    at += 4;
    if (length <= 0 || at + length > bytes.length) throw corrupt(codec, `invalid block length ${length}`);
    blocks.push(bytes.subarray(at, at + length));
    at += length;
  }
  return blocks;
}

/** Reads the uncompressed length of a block, which is the unsigned varint at its start. */
function declaredLength(block: Buffer): number {
  let length = 0;
  for (let i = 0; i < 5; i++) {
    const group = block[i];
    if (group === undefined || (i === 4 && group > 0x0f)) break;
    length += (group & 0x7f) * 0x80 ** i;
    if (group < 0x80) return length;
  }
  throw corrupt(codec, 'invalid uncompressed length in a block');
}

function joinBlocks(blocks: readonly (string | Buffer)[]): Buffer {
  const first = blocks[0];
  if (blocks.length === 1 && Buffer.isBuffer(first)) return first;
  return Buffer.concat(blocks as readonly Buffer[]);
}

function lengthPrefix(block: Buffer): Buffer {
  const prefix = Buffer.alloc(4);
  prefix.writeInt32BE(block.length);
  return prefix;
}
