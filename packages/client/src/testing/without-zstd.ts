/** Test helper for runtimes that lack a codec. */
import zlib from 'node:zlib';

/** Runs `action` while `node:zlib` cannot decompress zstd. Call it before anything else has decompressed zstd. */
export function withoutZstd(action: () => unknown): void {
  const names = ['createZstdDecompress', 'zstdDecompressSync'];
  const descriptors = Object.getOwnPropertyDescriptors(zlib);
  for (const name of names) Object.defineProperty(zlib, name, { value: undefined });
  try {
    action();
  } finally {
    for (const name of names) Object.defineProperty(zlib, name, descriptors[name] ?? {});
  }
}
