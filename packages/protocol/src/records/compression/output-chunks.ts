/**
 * Chooses the output `chunkSize` for node:zlib, aiming for the size of the whole output. Smaller chunks would have to
 * be concatenated, and a larger chunk would retain unused memory.
 */
const minChunk = 64;
/**
 * The minimum chunk size for decompression. Without a minimum, a peer could declare a tiny output size and make zlib
 * allocate many tiny chunks.
 */
const minDecompressionChunk = 16 * 1024;
export const maxChunk = 1024 * 1024;

/** Returns the chunk size for compression, whose output is rarely larger than its input. */
export function compressionChunkSize({ length }: Buffer): number {
  return Math.min(Math.max(length, minChunk), maxChunk);
}

/** Returns the chunk size for decompression, given the declared output size. */
export function decompressionChunkSize(bytes: number): number {
  return Math.min(Math.max(bytes, minDecompressionChunk), maxChunk);
}
