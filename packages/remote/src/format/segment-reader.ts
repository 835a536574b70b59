/** Downloads and verifies the parts of a segment object. All functions reject with a BucketError. */
import { BucketError, Chunks, crc32c, must, type Bucket } from '@tidelog/base';
import {
  footerFormat,
  snapshotFormat,
  type RemoteSegment,
  type SegmentChunk,
  type SegmentFooter,
} from './segment-format.ts';

/** The size of a ranged GET. It is larger only for a single batch that exceeds it. */
export const maxDownloadBytes: number = 4 * 1024 * 1024;

export async function readFooter(bucket: Bucket, segment: RemoteSegment): Promise<SegmentFooter> {
  const { key, dataBytes: position, footerBytes: length } = segment;
  const footer = footerFormat.decode(key, await bucket.get(key, { range: { position, length } }));
  if (footer.baseOffset !== segment.baseOffset || footer.nextOffset !== segment.nextOffset) {
    const [found, expected] = [footer, segment].map((range) => `${range.baseOffset} to ${range.nextOffset - 1}`);
    throw new BucketError('corrupt', key, `the object has the offsets ${found}, but the manifest expects ${expected}`);
  }
  return footer;
}

/** Returns the producer state at the segment's end, in the format of a `.snapshot` file. */
export async function readProducerSnapshot(bucket: Bucket, segment: RemoteSegment): Promise<Buffer> {
  const { key, dataBytes, footerBytes, snapshotBytes } = segment;
  const read = (length: number): Promise<Buffer> =>
    bucket.get(key, { range: { position: dataBytes + footerBytes, length } });
  const bytes = await read(snapshotBytes);
  // A replica that uploads a lost object again may know of more producers than the first writer did.
  const size = snapshotFormat.sizeOf(key, bytes);
  return snapshotFormat.decode(key, size > snapshotBytes ? await read(size) : bytes).snapshot;
}

/** Yields the segment's batches chunk by chunk, starting with the chunk that contains the offset `from`. */
export async function* readSegment(
  bucket: Bucket,
  segment: RemoteSegment,
  { from = 0 }: { readonly from?: number } = {},
): AsyncGenerator<Chunks> {
  const footer = await readFooter(bucket, segment);
  const left = footer.chunks.filter((chunk) => chunk.nextOffset > from);
  while (left.length > 0) {
    const chunks = left.splice(0, countFitting(left, maxDownloadBytes));
    for (const bytes of await downloadChunks(bucket, segment.key, chunks)) {
      if (bytes instanceof BucketError) throw bytes;
      yield Chunks.of(bytes);
    }
  }
}

/** Returns how many leading chunks fit into `maxBytes`, but at least 1. */
export function countFitting(chunks: readonly SegmentChunk[], maxBytes: number): number {
  const limit = must(chunks[0]).position + maxBytes;
  const beyond = chunks.findIndex(({ position, size }) => position + size > limit);
  return beyond < 0 ? chunks.length : Math.max(1, beyond);
}

/** Downloads consecutive chunks with one request. A corrupt chunk becomes an error, and the others remain usable. */
export async function downloadChunks(
  bucket: Bucket,
  key: string,
  chunks: readonly SegmentChunk[],
): Promise<(Buffer | BucketError)[]> {
  const start = must(chunks[0]).position;
  const length = chunks.reduce((sum, chunk) => sum + chunk.size, 0);
  const downloaded = await bucket.get(key, { range: { position: start, length } });
  return chunks.map(({ position, size, crc }) => {
    const bytes = downloaded.subarray(position - start, position - start + size);
    if (bytes.length === size && crc32c(bytes) === crc) return bytes;
    return new BucketError('corrupt', key, `the ${size} bytes at position ${position} fail their checksum`);
  });
}
