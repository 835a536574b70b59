/** Test helper for runtimes that lack a codec. */
import zlib from 'node:zlib';
import { decompress } from '@tidelog/protocol';

/** Runs `action` while `node:zlib` cannot decompress zstd. */
export function withoutZstd(action: () => unknown): void {
  discardCachedHandle();
  const names = ['createZstdDecompress', 'zstdDecompressSync'];
  const descriptors = Object.getOwnPropertyDescriptors(zlib);
  for (const name of names) Object.defineProperty(zlib, name, { value: undefined });
  try {
    action();
  } finally {
    for (const name of names) Object.defineProperty(zlib, name, descriptors[name] ?? {});
  }
}

/** An earlier test may have left a zstd handle for reuse. The decompressor discards that handle after an error. */
function discardCachedHandle(): void {
  try {
    decompress('zstd', Buffer.from('not a zstd frame'), 1024);
  } catch {
    // The input is corrupt on purpose.
  }
}
