/**
 * Finds the position from which to search a segment. An index entry is verified against the batch that it names, so
 * that a corrupt index cannot skip records. If it is wrong, the index is rebuilt.
 */
import { batchHeaderLength } from '@tidelog/protocol';
import { BatchScan } from './batch-scan.ts';
import type { Segment } from './segment.ts';

/** Covers the default index.interval.bytes, so that one read usually finds a batch. */
const scanBytes = 8 * 1024;

export async function verifiedPositionBefore(segment: Segment, offset: number): Promise<number> {
  const { position, indexedOffset } = await segment.positionBefore(offset);
  if (indexedOffset === undefined) return position;
  const head = await segment.read(position, batchHeaderLength);
  if (new BatchScan(head).endsWith(indexedOffset)) return position;
  // Discard the indexes as corrupt, unless the segment was truncated during the read.
  if (position < segment.writtenBytes) segment.discardIndex(position);
  return 0;
}

/** Returns a position before which all records have a lower timestamp. */
export async function verifiedPositionBeforeTime(segment: Segment, timestamp: number): Promise<number> {
  const { times } = segment.indexes;
  const entry = await times.floor(timestamp - 1);
  if (entry === undefined) return 0;
  const offset = segment.baseOffset + entry.value;
  let position = await verifiedPositionBefore(segment, offset);
  while (position < segment.writtenBytes) {
    const scan = new BatchScan(await segment.read(position, Math.min(scanBytes, segment.writtenBytes - position)));
    // An entry names the first batch that has reached its timestamp.
    while (scan.readHeader() && scan.lastOffset < offset && scan.maxTimestamp < entry.key) scan.skip();
    position += scan.at;
    if (scan.endsWith(offset) && scan.maxTimestamp === entry.key) return position;
    if (scan.at === 0) break;
  }
  // The checksum decides whether the index is wrong.
  const verified = times.findLast(({ key }) => key < timestamp, await times.read());
  return verified === undefined ? 0 : verifiedPositionBefore(segment, segment.baseOffset + verified.value);
}
