/** gzip (RFC 1952) using node:zlib. Concatenated members are read as one stream, as other gzip readers do. */
import { promisify } from 'node:util';
import type { Stepped } from '@tidelog/core';
import { codecError } from './compression-errors.ts';
import { compressionChunkSize, decompressionChunkSize } from './output-chunks.ts';
import { ReusableDecompressor } from './reusable-decompressor.ts';
import zlib from 'node:zlib';

const codec = 'gzip';
/** The minimum size of a gzip member: a 10-byte header and an 8-byte trailer. */
const minMemberSize = 18;
const engine = new ReusableDecompressor({ codec, open: () => zlib.createGunzip(), finish: zlib.constants.Z_FINISH });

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

export function* gunzipInSteps(bytes: Buffer, maxOutputLength: number, isShared: boolean): Stepped<Buffer> {
  return (
    (yield* engine.decompressInSteps(bytes, declaredSize(bytes), maxOutputLength, isShared)) ??
    gunzip(bytes, maxOutputLength)
  );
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
