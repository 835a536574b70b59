/**
 * Uploads a segment object without holding it in memory. A PUT must state its size and checksum first, so the batches
 * are read twice: once to build the footer, and once to send them.
 */
import { BucketError, Chunks, crc32c, type Bucket, type ObjectSource } from '@tidelog/base';
import { BatchScan } from '@tidelog/log';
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
  /** The manifest's entry for a lost object that this upload replaces. The batches and the footer must match it. */
  readonly replaces?: RemoteSegment;
}

/** Rejects with a BucketError of kind `corrupt`, and stores nothing, if the batches are invalid or change. */
export async function writeSegment(bucket: Bucket, upload: SegmentUpload): Promise<RemoteSegment> {
  const { key, baseOffset, nextOffset, appendedAt, aborted } = upload;
  const index = new ChunkIndexer(upload);
  for await (const part of upload.batches('checksum')) index.add(part.toBuffer());
  const { chunks, size: dataBytes } = index;
  const footer = footerFormat.encode({ baseOffset, nextOffset, chunks, aborted });
  const { replaces } = upload;
  if (replaces !== undefined && (replaces.dataBytes !== dataBytes || replaces.footerBytes !== footer.byteLength)) {
    throw invalidSource(key, 'the local batches differ from those of the lost object');
  }
  const snapshot = snapshotFormat.encode({ snapshot: upload.producerSnapshot });
  const trailer = Chunks.join([footer, snapshot]);
  const body: ObjectSource = {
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
  };
  await bucket.put(key, body, { isThrottled: true });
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

  add(batches: Buffer): void {
    const { key, baseOffset, nextOffset } = this.#upload;
    const scan = new BatchScan(batches);
    let chunk = this.chunks.at(-1);
    // The batches from this position on belong to `chunk` and are not yet in its checksum.
    let start = 0;
    for (; scan.readHeader() && scan.isComplete; scan.skip()) {
      const expected = chunk?.nextOffset ?? baseOffset;
      if (scan.baseOffset < expected || scan.lastOffset >= nextOffset) {
        const range = `${expected} to ${nextOffset - 1}`;
        throw invalidSource(key, `the batch at offset ${scan.baseOffset} is outside the offsets ${range}`);
      }
      if (!scan.hasValidCrc) throw invalidSource(key, `the batch at offset ${scan.baseOffset} has an invalid CRC`);
      if (chunk === undefined || chunk.size + scan.sizeInBytes > maxChunkBytes) {
        if (chunk !== undefined) chunk.crc = crc32c(batches.subarray(start, scan.at), chunk.crc);
        start = scan.at;
        chunk = { nextOffset: 0, position: this.size + start, size: 0, maxTimestamp: -1, crc: 0 };
        this.chunks.push(chunk);
      }
      chunk.nextOffset = scan.lastOffset + 1;
      chunk.size += scan.sizeInBytes;
      chunk.maxTimestamp = Math.max(chunk.maxTimestamp, scan.maxTimestamp);
    }
    if (scan.at < batches.length)
      throw invalidSource(key, `the batch at position ${this.size + scan.at} is incomplete`);
    if (chunk !== undefined) chunk.crc = crc32c(batches.subarray(start), chunk.crc);
    this.size += batches.length;
    this.crc = crc32c(batches, this.crc);
  }
}

function continueCrc(seed: number, bytes: Chunks): number {
  return bytes.pieces.reduce((crc, piece) => crc32c(piece, crc), seed);
}

function invalidSource(key: string, problem: string): BucketError {
  return new BucketError('corrupt', key, `cannot upload the segment: ${problem}`);
}
