/**
 * Decodes LZ4 frames (format 1.6). Blocks may be independent or linked, and checksums and the content size are
 * optional. Dictionaries, reserved bits, invalid checksums and trailing bytes are rejected.
 *
 * A first pass over the tokens computes the exact output size, so the size limit is checked before any allocation.
 * lz4-napi is not used, because it cannot limit its output and is slower (0.2 GB/s on JSON, versus 1 GB/s for this
 * decoder).
 *
 *   magic | FLG BD [content size u64] [dictionary id u32] HC | { size u32 | block | [checksum] }* | 0 u32 | [checksum]
 *   block  { token: literals 4 bits, match 4 bits | [more literals] | literals | offset u16 | [more match] }*
 */
import { runSteps, type Steps } from '@tidelog/base';
import { corrupt, tooLarge, unsupported } from './compression-errors.ts';
import { xxhash32 } from './xxhash32.ts';

const codec = 'lz4';
const frameMagic = 0x184d2204;
const uncompressedBit = 0x8000_0000;
const flags = {
  independent: 0x20,
  blockChecksum: 0x10,
  contentSize: 0x08,
  contentChecksum: 0x04,
  rejected: 0x03,
} as const;
const minMatch = 4;
/** liblz4 requires this many literals after the last match of a block. */
const minLastLiterals = 5;
/** liblz4 rejects a match that starts within this many bytes of the maximum block size. */
const matchStartMargin = 12;
/** Enough for 4 GiB in blocks of the smallest standard size. Tiny blocks would cost far more than their content. */
const maxBlocks = 65_536;
/** From this length on, native copies are faster than a loop. */
const nativeCopy = 256;
/** Above this length, a native fill is faster than a byte loop. */
const nativeFill = 40;

interface Block {
  readonly start: number;
  readonly end: number;
  readonly isCompressed: boolean;
}

interface Frame {
  readonly isIndependent: boolean;
  readonly maxBlock: number;
  readonly blocks: readonly Block[];
  readonly contentSize: number | undefined;
  readonly contentChecksum: number | undefined;
}

/** Decompresses a frame. Throws a ProtocolError if it is corrupt or its content exceeds `maxOutputLength` bytes. */
export function readLz4Frame(bytes: Buffer, maxOutputLength: number): Buffer {
  return runSteps(readLz4FrameInSteps(bytes, maxOutputLength, false));
}

/**
 * Like `readLz4Frame`, but yields after each block. With `isProduced`, it also rejects frames that liblz4 or the Java
 * consumer cannot read.
 */
export function* readLz4FrameInSteps(bytes: Buffer, maxOutputLength: number, isProduced: boolean): Steps<Buffer> {
  const { isIndependent, maxBlock, blocks, contentSize, contentChecksum } = readFrame(bytes);
  if (isProduced && !isIndependent)
    throw unsupported(codec, 'linked blocks are not supported because the Java consumer cannot read them');
  const maxMatchStart = isProduced ? maxBlock - matchStartMargin : undefined;
  let length = 0;
  for (const block of blocks) {
    const content = block.isCompressed ? contentLengthOf(bytes, block, maxMatchStart) : block.end - block.start;
    if (content > maxBlock) throw corrupt(codec, `block size ${content} exceeds the frame's maximum of ${maxBlock}`);
    if (isProduced && content === 0 && block !== blocks.at(-1))
      throw unsupported(codec, 'only the last block may be empty, because the Java consumer reads no further');
    length += content;
    if (length > maxOutputLength) throw tooLarge(codec, maxOutputLength);
    yield;
  }
  if (contentSize !== undefined && contentSize !== length)
    throw corrupt(codec, `content size is ${length} bytes, expected ${contentSize}`);
  const out = Buffer.allocUnsafe(length);
  let at = 0;
  for (const block of blocks) {
    if (block.isCompressed) at = expand(bytes, block, out, { at, oldest: isIndependent ? at : 0 });
    else at += bytes.copy(out, at, block.start, block.end);
    yield;
  }
  if (contentChecksum !== undefined && xxhash32(out) !== contentChecksum)
    throw corrupt(codec, 'content checksum mismatch');
  return out;
}

function readFrame(bytes: Buffer): Frame {
  if (bytes.length < 7 || bytes.readUInt32LE(0) !== frameMagic) throw corrupt(codec, 'missing frame magic number');
  const flag = bytes[4] as number;
  const descriptor = bytes[5] as number;
  const sizeCode = descriptor >> 4;
  if (flag >> 6 !== 1 || (flag & flags.rejected) !== 0) throw corrupt(codec, `unsupported frame flags ${flag}`);
  if (sizeCode < 4 || sizeCode > 7 || (descriptor & 0x0f) !== 0)
    throw corrupt(codec, `invalid block descriptor ${descriptor}`);
  const hasContentSize = (flag & flags.contentSize) !== 0;
  const start = hasContentSize ? 15 : 7;
  if (bytes.length < start) throw corrupt(codec, 'truncated frame header');
  if (((xxhash32(bytes, 4, start - 1) >>> 8) & 0xff) !== bytes[start - 1])
    throw corrupt(codec, 'header checksum mismatch');
  const contentSize = hasContentSize ? Number(bytes.readBigUInt64LE(6)) : undefined;
  const blocks: Block[] = [];
  const trailer = (flag & flags.blockChecksum) === 0 ? 0 : 4;
  const maxBlock = 1 << (8 + 2 * sizeCode);
  let at = start;
  for (;;) {
    const word = uint32(bytes, at);
    at += 4;
    if (word === 0) break;
    if (blocks.length === maxBlocks) throw corrupt(codec, `the frame has more than ${maxBlocks} blocks`);
    const end = at + (word % uncompressedBit);
    if (end - at > maxBlock || end + trailer > bytes.length) throw corrupt(codec, `invalid block size ${end - at}`);
    if (trailer > 0 && xxhash32(bytes, at, end) !== uint32(bytes, end)) throw corrupt(codec, 'block checksum mismatch');
    blocks.push({ start: at, end, isCompressed: word < uncompressedBit });
    at = end + trailer;
  }
  const hasChecksum = (flag & flags.contentChecksum) !== 0;
  const contentChecksum = hasChecksum ? uint32(bytes, at) : undefined;
  if (at + (hasChecksum ? 4 : 0) !== bytes.length) throw corrupt(codec, 'unexpected bytes after the frame');
  return { isIndependent: (flag & flags.independent) !== 0, maxBlock, blocks, contentSize, contentChecksum };
}

function uint32(bytes: Buffer, at: number): number {
  if (at + 4 > bytes.length) throw corrupt(codec, 'truncated frame');
  return bytes.readUInt32LE(at);
}

/**
 * Computes the decompressed size of a block from its tokens. Throws if they overrun the block. With `maxMatchStart`, it
 * also checks the end of the block as liblz4 does.
 */
function contentLengthOf(bytes: Buffer, { start, end }: Block, maxMatchStart: number | undefined): number {
  let length = 0;
  let matchStart = -1;
  for (let at = start; at < end;) {
    const token = bytes[at++] as number;
    let literals = token >> 4;
    if (literals === 15) {
      for (let more = 255; more === 255 && at < end; literals += more) more = bytes[at++] as number;
    }
    at += literals;
    length += literals;
    if (at === end) {
      if (maxMatchStart !== undefined && matchStart >= 0 && (literals < minLastLiterals || matchStart > maxMatchStart))
        throw unsupported(codec, 'the last match is too close to the end of its block, so consumers cannot read it');
      return length;
    }
    matchStart = length;
    at += 2;
    let match = (token & 15) + minMatch;
    if (match === 15 + minMatch) {
      for (let more = 255; more === 255 && at < end; match += more) more = bytes[at++] as number;
    }
    length += match;
    if (at >= end) break;
  }
  throw corrupt(codec, 'a block does not end with literals');
}

/** The output position of a block, and the earliest position that its matches may reference. */
interface OutputWindow {
  readonly at: number;
  readonly oldest: number;
}

/** Decompresses a block, already checked by `contentLengthOf`, into `out`. Returns the end position in `out`. */
function expand(bytes: Buffer, { start, end }: Block, out: Buffer, { at, oldest }: OutputWindow): number {
  const source = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const target = new DataView(out.buffer, out.byteOffset, out.length);
  // Short runs are copied 8 bytes at a time, as in liblz4. Later output overwrites the excess.
  const lastWord = out.length - 8;
  let to = at;
  for (let from = start; from < end;) {
    const token = bytes[from++] as number;
    let literals = token >> 4;
    if (literals === 15) {
      for (let more = 255; more === 255; literals += more) more = bytes[from++] as number;
    }
    if (literals < nativeCopy && from + literals + 8 <= end && to + literals <= lastWord) {
      for (let i = 0; i < literals; i += 8) copyWord(source, from + i, target, to + i);
    } else {
      bytes.copy(out, to, from, from + literals);
    }
    from += literals;
    to += literals;
    if (from === end) break;
    const distance = (bytes[from] as number) | ((bytes[from + 1] as number) << 8);
    from += 2;
    let match = (token & 15) + minMatch;
    if (match === 15 + minMatch) {
      for (let more = 255; more === 255; match += more) more = bytes[from++] as number;
    }
    if (distance === 0 || distance > to - oldest)
      throw corrupt(codec, `invalid match distance ${distance} at output position ${to}`);
    if (distance >= 4 && match < nativeCopy && to + match <= lastWord) {
      for (let i = to; i < to + match; i += 8) copyWord(target, i - distance, target, i);
    } else {
      repeat(out, to, distance, match);
    }
    to += match;
  }
  return to;
}

/** Copies 8 bytes in two halves, so a match at a distance of 4 or more reads only bytes that are already written. */
function copyWord(source: DataView, from: number, target: DataView, to: number): void {
  target.setInt32(to, source.getInt32(from, true), true);
  target.setInt32(to + 4, source.getInt32(from + 4, true), true);
}

/** Copies `length` bytes from `distance` bytes earlier. The source and destination may overlap. */
function repeat(out: Buffer, to: number, distance: number, length: number): void {
  const stop = to + length;
  if (distance === 1 && length > nativeFill) {
    out.fill(out[to - 1] as number, to, stop);
  } else if (length < nativeCopy) {
    for (let at = to; at < stop; at++) out[at] = out[at - distance] as number;
  } else {
    // Each copy doubles the length of the repeated pattern, so the next copy can be twice as long.
    const from = to - distance;
    for (let at = to; at < stop; at += at - from) out.copyWithin(at, from, Math.min(at, from + stop - at));
  }
}
