/**
 * Scans a segment sequentially in asynchronous reads and passes each batch to a callback. It stops at the first
 * incomplete or invalid batch and returns the position and the reason.
 */
import { Chunks } from '@tidelog/base';
import { maxOffsetDelta, readBatchHeader, verifyCrc, type BatchHeader } from '@tidelog/protocol';
import { currentMagic, minBatchLength } from '../core/batch-layout.ts';
import type { Segment } from './segment.ts';

const sliceBytes = 1024 * 1024;

export interface ScannedBatch {
  readonly header: BatchHeader;
  readonly position: number;
  readonly bytes: Chunks;
}

export interface ScanOptions {
  /** The position to start at, which must be the start of a batch. */
  readonly from?: number;
  readonly checkCrc?: boolean;
  /** The size of the file. Defaults to the segment's written size. */
  readonly size?: number;
  /** The size of the first read, for a scan that usually ends early. Defaults to 1 MiB, like all later reads. */
  readonly firstReadBytes?: number;
  /** The whole file, if the caller has already read it. */
  readonly content?: Buffer | undefined;
  /** The lowest base offset that the first batch may have. */
  readonly firstOffset?: number;
  /** The lowest leader epoch that the first batch may have. If set, epochs must also never decrease. */
  readonly lowestEpoch?: number;
  /**
   * The base offset of the next segment. The scan stops at the first batch that reaches this offset, because such a
   * batch is no longer part of the log.
   */
  readonly endOffset?: number | undefined;
  readonly onBatch?: (batch: ScannedBatch) => void;
  /** Called for each batch. Returning true stops the scan. */
  readonly until?: (batch: ScannedBatch) => boolean | Promise<boolean>;
}

export interface ScanResult {
  /** The position where the scan stopped. */
  readonly end: number;
  /** The reason why the data at `end` is invalid, or undefined if the scan ended normally. */
  readonly problem: string | undefined;
}

export async function scanSegment(segment: Segment, options: ScanOptions): Promise<ScanResult> {
  const size = options.size ?? segment.writtenBytes;
  let position = options.from ?? 0;
  let expected = options.firstOffset ?? segment.baseOffset;
  const { endOffset = Infinity } = options;
  let lowestEpoch = options.lowestEpoch ?? -Infinity;
  let length = options.firstReadBytes ?? sliceBytes;
  while (position < size) {
    const start = position;
    const wanted = Math.min(length, size - start);
    const slice = options.content?.subarray(start, start + wanted) ?? (await segment.read(start, wanted));
    if (slice.length < wanted) return { end: position, problem: 'unexpected end of file' };
    const whole = Chunks.of(slice);
    let at = 0;
    for (;;) {
      const header = readBatchHeader(whole, at);
      if (header === undefined) break;
      if (header.lastOffset >= endOffset) return { end: start + at, problem: undefined };
      // Only a segment's first batch may end beyond the range of the indexes; see segment-indexes.ts.
      const maxOffset = start + at === 0 ? Number.MAX_SAFE_INTEGER - 1 : segment.baseOffset + maxOffsetDelta;
      const malformed = problemOf(header, { expected, maxOffset, lowestEpoch });
      if (malformed !== undefined) return { end: start + at, problem: malformed };
      if (start + at + header.sizeInBytes > size) return { end: start + at, problem: 'the last batch is incomplete' };
      if (at + header.sizeInBytes > slice.length) break;
      if (options.checkCrc === true && !verifyCrc(whole, at, header)) {
        return { end: start + at, problem: `the batch at offset ${header.baseOffset} has an invalid CRC` };
      }
      const bytes = whole.slice(at, at + header.sizeInBytes);
      const batch: ScannedBatch = { header, position: start + at, bytes };
      options.onBatch?.(batch);
      const isLast = options.until?.(batch) ?? false;
      if (isLast instanceof Promise ? await isLast : isLast) return { end: start + at, problem: undefined };
      expected = header.nextOffset;
      if (options.lowestEpoch !== undefined) lowestEpoch = Math.max(lowestEpoch, header.partitionLeaderEpoch);
      at += header.sizeInBytes;
    }
    position = start + at;
    if (at === 0) {
      if (start + wanted >= size) return { end: start, problem: 'the last batch is incomplete' };
      length = Math.max(sliceBytes, batchLengthAt(whole));
    } else {
      length = sliceBytes;
    }
  }
  return { end: position, problem: undefined };
}

function batchLengthAt(bytes: Chunks): number {
  return readBatchHeader(bytes, 0)?.sizeInBytes ?? 0;
}

/** Returns the reason why a batch header is invalid, or undefined if it is valid. */
function problemOf(
  header: BatchHeader,
  { expected, maxOffset, lowestEpoch }: Readonly<Record<'expected' | 'maxOffset' | 'lowestEpoch', number>>,
): string | undefined {
  if (header.magic !== currentMagic) return `unsupported record format version ${header.magic}`;
  if (header.batchLength < minBatchLength) return `invalid batch size ${header.sizeInBytes}`;
  if (header.lastOffsetDelta < 0) return `invalid last offset delta ${header.lastOffsetDelta}`;
  if (!(header.baseOffset >= expected)) return `base offset ${header.baseOffset} is below the expected ${expected}`;
  if (header.lastOffset > maxOffset) return `last offset ${header.lastOffset} is above the maximum ${maxOffset}`;
  const { partitionLeaderEpoch: epoch } = header;
  // Reject a decreasing leader epoch. After a power failure, truncated batches of an older epoch can reappear after the
  // new leader's records.
  if (epoch >= 0 && epoch < lowestEpoch) return `the leader epoch decreases from ${lowestEpoch} to ${epoch}`;
  return undefined;
}
