/**
 * LZ4 compression. Frames are compressed by lz4-napi if it is installed, and otherwise by lz4-frame-writer.ts.
 * Compression levels are not supported.
 *
 * Decompression always uses lz4-frame.ts, because lz4-napi cannot limit its output size. It therefore runs on the
 * calling thread, even in the async variant.
 */
import { nativeLibrary } from '@tidelog/base';
import type * as lz4 from 'lz4-napi';
import { writeLz4Frame } from './lz4-frame-writer.ts';

const native = nativeLibrary('lz4-napi', import.meta.url) as () => typeof lz4 | undefined;

export function lz4Compress(bytes: Buffer): Buffer {
  return native()?.compressFrameSync(bytes) ?? writeLz4Frame(bytes);
}

export async function lz4CompressAsync(bytes: Buffer): Promise<Buffer> {
  return native()?.compressFrame(bytes) ?? writeLz4Frame(bytes);
}
