/**
 * Reads a segment from front to back in slices of a megabyte, giving the loop a turn between two of them, and hands out
 * its batches. Stops at the first bytes that are no whole, sound batch and says where and why.
 */
import { Chunks } from '@tidelog/core';
import { readBatchHeader, verifyCrc, type BatchHeader } from '@tidelog/protocol';
import type { Segment } from './segment.ts';

const sliceBytes = 1024 * 1024;

export interface ScannedBatch {
  readonly header: BatchHeader;
  readonly position: number;
  readonly bytes: Chunks;
}

export interface ScanOptions {
  /** A position that a batch begins at. */
  readonly from?: number;
  readonly checkCrc?: boolean;
  /** Bytes in the file; what the segment knows of it when absent. */
  readonly size?: number;
  /** The base offset that the first batch must not fall below. */
  readonly firstOffset?: number;
  /** The epoch that the first batch must not fall below, nor any batch below that of the one before it. */
  readonly lowestEpoch?: number;
  /** Where the next segment begins: a batch that reaches into it does not belong to the log any more. */
  readonly endOffset?: number | undefined;
  readonly onStart?: () => void;
  readonly onBatch?: (batch: ScannedBatch) => void;
  /** Called instead of onBatch where the scan may end early: true ends it. */
  readonly until?: (batch: ScannedBatch) => boolean;
}

export interface ScanResult {
  /** Where the sound batches end. */
  readonly end: number;
  /** Undefined when that is the end of the file, or of what belongs to the log. */
  readonly problem: string | undefined;
}

export async function scanSegment(segment: Segment, options: ScanOptions): Promise<ScanResult> {
  const size = options.size ?? segment.writtenBytes;
  options.onStart?.();
  let position = options.from ?? 0;
  let expected = options.firstOffset ?? segment.baseOffset;
  const { endOffset = Infinity } = options;
  let lowestEpoch = options.lowestEpoch ?? -Infinity;
  let length = sliceBytes;
  while (position < size) {
    const start = position;
    const wanted = Math.min(length, size - start);
    const slice = await segment.use('read', (file) => file.readAsync(start, wanted));
    if (slice.length < wanted) return { end: position, problem: 'the file ended early' };
    const whole = Chunks.of(slice);
    let at = 0;
    for (;;) {
      const header = readBatchHeader(whole, at);
      if (header === undefined) break;
      if (header.lastOffset >= endOffset) return { end: start + at, problem: undefined };
      const malformed = problemOf(header, { expected, lowestEpoch });
      if (malformed !== undefined) return { end: start + at, problem: malformed };
      if (start + at + header.sizeInBytes > size) return { end: start + at, problem: 'the last batch is cut off' };
      if (at + header.sizeInBytes > slice.length) break;
      if (options.checkCrc === true && !verifyCrc(whole, at, header)) {
        return { end: start + at, problem: `the checksum of the batch at offset ${header.baseOffset} is wrong` };
      }
      const bytes = whole.slice(at, at + header.sizeInBytes);
      const batch: ScannedBatch = { header, position: start + at, bytes };
      options.onBatch?.(batch);
      if (options.until?.(batch) === true) return { end: start + at, problem: undefined };
      expected = header.nextOffset;
      if (options.lowestEpoch !== undefined) lowestEpoch = Math.max(lowestEpoch, header.partitionLeaderEpoch);
      at += header.sizeInBytes;
    }
    position = start + at;
    if (at === 0) {
      if (start + wanted >= size) return { end: start, problem: 'the last batch is cut off' };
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

/** What is wrong with a header that stands where a batch is expected. */
function problemOf(
  header: BatchHeader,
  { expected, lowestEpoch }: { readonly expected: number; readonly lowestEpoch: number },
): string | undefined {
  if (header.magic !== 2) return `record format ${header.magic}`;
  if (header.batchLength < 49) return `a batch of ${header.sizeInBytes} bytes`;
  if (header.lastOffsetDelta < 0) return `a last offset delta of ${header.lastOffsetDelta}`;
  if (!(header.baseOffset >= expected)) return `base offset ${header.baseOffset} where ${expected} goes on`;
  const { partitionLeaderEpoch: epoch } = header;
  // What was cut off and came back with the power behind records of the next leader.
  if (epoch >= 0 && epoch < lowestEpoch) return `a batch of epoch ${epoch} follows one of epoch ${lowestEpoch}`;
  return undefined;
}
