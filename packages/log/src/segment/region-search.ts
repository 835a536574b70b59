/**
 * Finds the byte range of a fetch in a segment without reading its records. Each end of the range takes one index
 * lookup and a short scan of batch headers. The search is synchronous, so it reads only open files whose data is in
 * the page cache, and returns undefined otherwise.
 */
import type { ReadOptions } from '../core/outcomes.ts';
import { BatchScan } from './batch-scan.ts';
import type { Segment } from './segment.ts';

/** Holds the batch headers during a scan. Its size is the default distance between index entries. */
const scanBuffer = Buffer.allocUnsafeSlow(4096);
/** Bounds the scan if the index is sparse or unavailable. */
const maxScans = 8;

/** A range of complete batches. */
export interface BatchRange {
  readonly position: number;
  readonly length: number;
  readonly firstOffset: number;
  /** An offset after the last batch of the range, and not after the first batch that follows it. */
  readonly endOffset: number;
}

/** The start of a batch, or the end of the segment, where `batchBytes` is 0. */
interface Boundary {
  readonly position: number;
  readonly offset: number;
  readonly batchBytes: number;
}

/** Returns the batches that a read returns from this segment, or undefined if the search fails. Throws DiskError. */
export function findBatchRange(segment: Segment, options: ReadOptions): BatchRange | undefined {
  const { offset, maxBytes, minOneBatch, upTo } = options;
  const start = findBoundary(segment, offset, Infinity);
  if (start === undefined) return undefined;
  const { position } = start;
  const end = findBoundary(segment, upTo, position + Math.max(maxBytes, minOneBatch ? start.batchBytes : 0));
  if (end === undefined || end.position <= position) return undefined;
  return {
    position,
    length: end.position - position,
    firstOffset: start.offset,
    endOffset: Math.min(end.offset, upTo),
  };
}

/** Finds the first batch that reaches `offset` or extends beyond `maxPosition`. */
function findBoundary(segment: Segment, offset: number, maxPosition: number): Boundary | undefined {
  const { baseOffset, writtenBytes } = segment;
  const file = segment.cachedFile('read');
  if (file === undefined) return undefined;
  const entry = segment.indexes.offsets.findLastCached(
    ({ key, value }) => baseOffset + key < offset && value <= maxPosition,
  );
  let position = entry?.value ?? 0;
  for (let scans = 0; scans < maxScans && position >= 0 && position < writtenBytes; scans++) {
    const scan = new BatchScan(scanBuffer.subarray(0, writtenBytes - position));
    if (file.readCached?.(position, scan.bytes) !== true) return undefined;
    // Verify the index entry, so that a corrupt index cannot skip records.
    if (scans === 0 && entry !== undefined && !scan.mayPrecede(baseOffset + entry.key, baseOffset)) return undefined;
    for (; scan.readHeader(); scan.skip()) {
      const at = position + scan.at;
      if (scan.lastOffset >= offset || at + scan.sizeInBytes > maxPosition) {
        return { position: at, offset: scan.baseOffset, batchBytes: scan.sizeInBytes };
      }
    }
    if (scan.at === 0) return undefined;
    position += scan.at;
    if (position === writtenBytes) return { position, offset: scan.lastOffset + 1, batchBytes: 0 };
  }
  return undefined;
}
