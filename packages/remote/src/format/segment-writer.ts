/**
 * Uploads a segment object without holding it in memory. A PUT must state its size and checksum first, so the batches
 * are read twice: once to build the footer, and once to send them.
 */
import { BucketError, Chunks, crc32c, type Bucket } from '@tidelog/core';
import { batchesOf, verifyCrc } from '@tidelog/protocol';
import {
  footerFormat,
  maxChunkBytes,
  snapshotFormat,
  type AbortedRange,
  type RemoteSegment,
  type SegmentChunk,
} from './segment-format.ts';

export interface SegmentUpload extends Pick<RemoteSegment, 'key' | 'baseOffset' | 'nextOffset' | 'appendedAt'> {
  /**
   * Yields whole batches, the same ones on every call. The buffers must not be reused while the upload runs, except in
   * a read for a checksum, which is done with each part when it requests the next.
   */
  batches(purpose?: 'checksum'): AsyncIterable<Chunks>;
  readonly aborted: readonly AbortedRange[];
  /** The producer state at `nextOffset`, in the format of a `.snapshot` file. */
  readonly producerSnapshot: Buffer;
}

/** Rejects with a BucketError of kind `corrupt`, and stores nothing, if the batches are invalid or change. */
export async function writeSegment(bucket: Bucket, upload: SegmentUpload): Promise<RemoteSegment> {
  const { key, baseOffset, nextOffset, appendedAt, aborted } = upload;
  const index = new ChunkIndexer(upload);
  for await (const part of upload.batches('checksum')) index.add(part);
  const { chunks, size: dataBytes } = index;
  const footer = footerFormat.encode({ baseOffset, nextOffset, chunks, aborted });
  const snapshot = snapshotFormat.encode({ snapshot: upload.producerSnapshot });
  const trailer = Chunks.join([footer, snapshot]);
  await bucket.put(key, {
    size: dataBytes + trailer.byteLength,
    crc32c: continueCrc(index.crc, trailer),
    async *read(purpose) {
      if (purpose === 'checksum') {
        yield* upload.batches(purpose);
        yield trailer;
        return;
      }
      let crc = 0;
      let size = 0;
      for await (const part of upload.batches()) {
        crc = continueCrc(crc, part);
        size += part.byteLength;
        if (size > dataBytes) break;
        yield part;
      }
      // Without the trailer, the body is shorter than announced and the store discards it.
      if (crc !== index.crc || size !== dataBytes) throw invalidSource(key, 'the batches changed during the upload');
      yield trailer;
    },
  });
  const maxTimestamp = chunks.reduce((max, chunk) => Math.max(max, chunk.maxTimestamp), -1);
  const sizes = { dataBytes, footerBytes: footer.byteLength, snapshotBytes: snapshot.byteLength };
  return { key, baseOffset, nextOffset, maxTimestamp, appendedAt, ...sizes };
}

/** Validates batches and groups them into chunks. */
class ChunkIndexer {
  readonly chunks: { -readonly [Field in keyof SegmentChunk]: SegmentChunk[Field] }[] = [];
  size = 0;
  crc = 0;
  readonly #upload: SegmentUpload;

  constructor(upload: SegmentUpload) {
    this.#upload = upload;
  }

  add(part: Chunks): void {
    const { key, baseOffset, nextOffset } = this.#upload;
    let chunk = this.chunks.at(-1);
    // The bytes of `part` in [start, end) belong to `chunk` and are not yet in its checksum.
    let start = 0;
    let end = 0;
    for (const { header, bytes } of batchesOf(part)) {
      const expected = chunk?.nextOffset ?? baseOffset;
      if (header.baseOffset < expected || header.nextOffset > nextOffset) {
        const range = `${expected} to ${nextOffset - 1}`;
        throw invalidSource(key, `the batch at offset ${header.baseOffset} is outside the offsets ${range}`);
      }
      if (!verifyCrc(bytes, 0, header)) {
        throw invalidSource(key, `the batch at offset ${header.baseOffset} has an invalid CRC`);
      }
      if (chunk === undefined || chunk.size + header.sizeInBytes > maxChunkBytes) {
        if (chunk !== undefined) chunk.crc = continueCrc(chunk.crc, part.slice(start, end));
        start = end;
        chunk = { nextOffset: 0, position: this.size + end, size: 0, maxTimestamp: -1, crc: 0 };
        this.chunks.push(chunk);
      }
      chunk.nextOffset = header.nextOffset;
      chunk.size += header.sizeInBytes;
      chunk.maxTimestamp = Math.max(chunk.maxTimestamp, header.maxTimestamp);
      end += header.sizeInBytes;
    }
    if (end !== part.byteLength) throw invalidSource(key, `the batch at position ${this.size + end} is incomplete`);
    if (chunk !== undefined) chunk.crc = continueCrc(chunk.crc, part.slice(start, end));
    this.size += end;
    this.crc = continueCrc(this.crc, part);
  }
}

function continueCrc(seed: number, bytes: Chunks): number {
  return bytes.pieces.reduce((crc, piece) => crc32c(piece, crc), seed);
}

function invalidSource(key: string, problem: string): BucketError {
  return new BucketError('corrupt', key, `cannot upload the segment: ${problem}`);
}
