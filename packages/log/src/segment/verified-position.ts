/**
 * Returns a position from which to search a segment for an offset. A position from the index is verified against the
 * batch there, so that a corrupt index cannot skip records. If it is wrong, the index is rebuilt.
 */
import { batchHeaderLength } from '@tidelog/protocol';
import { BatchScan } from './batch-scan.ts';
import type { Segment } from './segment.ts';

export async function verifiedPositionBefore(segment: Segment, offset: number): Promise<number> {
  const { position, isIndexed } = await segment.positionBefore(offset);
  if (!isIndexed) return position;
  const head = await segment.read(position, batchHeaderLength);
  if (new BatchScan(head).mayPrecede(offset, segment.baseOffset)) return position;
  // Discard the indexes as corrupt, unless the segment was truncated during the read.
  if (position < segment.writtenBytes) segment.discardIndex(position);
  return 0;
}
