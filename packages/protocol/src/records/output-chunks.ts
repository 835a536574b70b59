/**
 * Chooses the output `chunkSize` for node:zlib. A chunk close to the output size avoids both concatenating many small
 * chunks and retaining the unused part of a large one.
 */
const minChunk = 64;
/**
 * The minimum chunk size for decompression. A peer can declare too small an output size, which would otherwise cause
 * many tiny chunks that each have overhead.
 */
const minDecompressionChunk = 16 * 1024;
const maxChunk = 1024 * 1024;

/** Returns the chunk size for compression, whose output is rarely larger than its input. */
export function compressionChunkSize({ length }: Buffer): number {
  return Math.min(Math.max(length, minChunk), maxChunk);
}

/** Returns the chunk size for decompression, given the declared output size. */
export function decompressionChunkSize(bytes: number): number {
  return Math.min(Math.max(bytes, minDecompressionChunk), maxChunk);
}
