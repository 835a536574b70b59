/**
 * gzip (RFC 1952) using node:zlib. Concatenated members are read as one stream, but a produced batch must be exactly
 * one member: librdkafka skips the records of later members, and Go's decoder fails on other trailing bytes.
 */
import { promisify } from 'node:util';
import type { Steps } from '@tidelog/base';
import { codecError, corrupt, unsupported } from './compression-errors.ts';
import { compressionChunkSize, decompressionChunkSize, maxChunk } from './output-chunks.ts';
import { ReusableDecompressor } from './reusable-decompressor.ts';
import zlib from 'node:zlib';

const codec = 'gzip';
/** The two ID bytes and the compression method, which is always deflate. */
const magic = 0x1f8b08;
const flags = { headerCrc: 0x02, extra: 0x04, name: 0x08, comment: 0x10, reserved: 0xe0 } as const;
const fixedHeaderBytes = 10;
const trailerBytes = 8;
/** Go's decoders reject a longer file name or comment. */
const maxTextBytes = 511;
const minMemberSize = fixedHeaderBytes + trailerBytes;
const engine = new ReusableDecompressor({
  codec,
  open: () => zlib.createGunzip(),
  compress: gzip,
  finish: zlib.constants.Z_FINISH,
});
/** Decodes the deflate data of one member. A gunzip handle would continue with the next member without reporting it. */
const memberEngine = new ReusableDecompressor({
  codec,
  open: () => zlib.createInflateRaw(),
  compress: (bytes) => zlib.deflateRawSync(bytes),
  finish: zlib.constants.Z_FINISH,
  trailingBytesError: () =>
    unsupported(codec, 'a batch must consist of one member, because some consumers read only the first'),
});

export function hasGzipHandles(): boolean {
  return engine.isSupported && memberEngine.isSupported;
}

export function gzip(bytes: Buffer, level?: number): Buffer {
  return zlib.gzipSync(bytes, compressOptions(bytes, level));
}

export async function gzipAsync(bytes: Buffer, level?: number): Promise<Buffer> {
  return promisify<Buffer, zlib.ZlibOptions, Buffer>(zlib.gzip)(bytes, compressOptions(bytes, level));
}

/** Decompresses into a shared buffer. The result is valid only until the next decompression. */
export function gunzip(bytes: Buffer, maxOutputLength: number): Buffer {
  try {
    return (
      engine.decompress(bytes, declaredSize(bytes), maxOutputLength) ??
      zlib.gunzipSync(bytes, decompressOptions(bytes, maxOutputLength))
    );
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

export function* gunzipInSteps(bytes: Buffer, maxOutputLength: number, isShared: boolean): Steps<Buffer> {
  return (
    (yield* engine.decompressInSteps(bytes, declaredSize(bytes), maxOutputLength, isShared)) ??
    gunzip(bytes, maxOutputLength)
  );
}

/** Like `gunzipInSteps`, but throws INVALID_RECORD if any bytes follow the first member. */
export function* gunzipMemberInSteps(bytes: Buffer, maxOutputLength: number, isShared: boolean): Steps<Buffer> {
  const deflated = bytes.subarray(headerLength(bytes), -trailerBytes);
  const size = declaredSize(bytes);
  // The fallback cannot detect an empty first member, so `tidelog server` requires the handle.
  const out =
    (yield* memberEngine.decompressInSteps(deflated, size, maxOutputLength, isShared)) ??
    gunzip(bytes, maxOutputLength);
  let crc = 0;
  for (let at = 0; at < out.length; at += maxChunk) {
    if (at > 0) yield;
    crc = zlib.crc32(out.subarray(at, at + maxChunk), crc);
  }
  if (out.length !== size) throw corrupt(codec, `the member declares ${size} bytes, but contains ${out.length}`);
  if (crc !== bytes.readUInt32LE(bytes.length - trailerBytes)) throw corrupt(codec, 'content checksum mismatch');
  return out;
}

/** Validates the header of the first member (RFC 1952, 2.3) and returns its length. */
function headerLength(bytes: Buffer): number {
  const flag = bytes[3] ?? 0;
  if (bytes.length <= minMemberSize || bytes.readUIntBE(0, 3) !== magic || (flag & flags.reserved) !== 0)
    throw corrupt(codec, 'invalid member header');
  let at = fixedHeaderBytes;
  if ((flag & flags.extra) !== 0) at += 2 + bytes.readUInt16LE(at);
  if ((flag & flags.name) !== 0) at = endOfText(bytes, at);
  if ((flag & flags.comment) !== 0) at = endOfText(bytes, at);
  const hasCrc = (flag & flags.headerCrc) !== 0;
  const length = hasCrc ? at + 2 : at;
  if (length + trailerBytes >= bytes.length) throw corrupt(codec, 'truncated member');
  if (hasCrc && (zlib.crc32(bytes.subarray(0, at)) & 0xffff) !== bytes.readUInt16LE(at))
    throw corrupt(codec, 'header checksum mismatch');
  return length;
}

/** Returns the position after the zero-terminated header field that starts at `at`. */
function endOfText(bytes: Buffer, at: number): number {
  const end = bytes.indexOf(0, at);
  if (end < 0) throw corrupt(codec, 'truncated member');
  if (end - at > maxTextBytes)
    throw unsupported(codec, `a file name or comment may have at most ${maxTextBytes} bytes`);
  return end + 1;
}

export async function gunzipAsync(bytes: Buffer, maxOutputLength: number): Promise<Buffer> {
  try {
    const options = decompressOptions(bytes, maxOutputLength);
    return await promisify<Buffer, zlib.ZlibOptions, Buffer>(zlib.gunzip)(bytes, options);
  } catch (error) {
    throw codecError(codec, error, maxOutputLength);
  }
}

function compressOptions(bytes: Buffer, level: number | undefined): zlib.ZlibOptions {
  const chunkSize = compressionChunkSize(bytes);
  return level === undefined ? { chunkSize } : { chunkSize, level };
}

function decompressOptions(bytes: Buffer, maxOutputLength: number): zlib.ZlibOptions {
  return { chunkSize: decompressionChunkSize(declaredSize(bytes)), maxOutputLength: Math.max(1, maxOutputLength) };
}

/** Returns the uncompressed size of the last member, modulo 4 GiB, as declared in its trailer. */
function declaredSize(bytes: Buffer): number {
  return bytes.length < minMemberSize ? 0 : bytes.readUInt32LE(bytes.length - 4);
}
