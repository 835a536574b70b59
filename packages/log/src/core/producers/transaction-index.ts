/**
 * The format of a segment's transaction index. It has one entry per aborted transaction whose marker is in the segment.
 *
 *   34 bytes: version i16 = 0, producerId i64, firstOffset i64, lastOffset i64 (the marker), lastStableOffset i64
 *
 * A read_committed fetch collects the entries that overlap its range. It continues into later segments until an entry's
 * last stable offset is at or after the end of the range.
 */
import { countWhile, readInt64, writeInt64 } from '../index-entries.ts';

export const txnEntryBytes = 34;
/** The byte positions of the fields. */
const entryField = { producerId: 2, firstOffset: 10, lastOffset: 18, lastStableOffset: 26 } as const;

export interface AbortedEntry {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly lastStableOffset: number;
}

/** The offsets from `from` (inclusive) to `to` (exclusive). */
export interface OffsetRange {
  readonly from: number;
  readonly to: number;
}

export function writeAborted(entry: AbortedEntry, bytes: Buffer, at: number): void {
  bytes.writeInt16BE(0, at);
  writeInt64(bytes, entry.producerId, at + entryField.producerId);
  writeInt64(bytes, entry.firstOffset, at + entryField.firstOffset);
  writeInt64(bytes, entry.lastOffset, at + entryField.lastOffset);
  writeInt64(bytes, entry.lastStableOffset, at + entryField.lastStableOffset);
}

function readAborted(bytes: Buffer, at: number): AbortedEntry {
  return {
    producerId: readInt64(bytes, at + entryField.producerId),
    firstOffset: readInt64(bytes, at + entryField.firstOffset),
    lastOffset: readInt64(bytes, at + entryField.lastOffset),
    lastStableOffset: readInt64(bytes, at + entryField.lastStableOffset),
  };
}

/** Decodes an index file. Returns undefined if it has a partial entry or an entry with an unknown version. */
export function decodeAborted(bytes: Buffer): AbortedEntry[] | undefined {
  if (bytes.length % txnEntryBytes !== 0) return undefined;
  const entries: AbortedEntry[] = [];
  for (let at = 0; at < bytes.length; at += txnEntryBytes) {
    if (bytes.readInt16BE(at) !== 0) return undefined;
    entries.push(readAborted(bytes, at));
  }
  return entries;
}

/** Returns the number of entries whose marker is below the offset. Entries are sorted by marker offset. */
export function countAbortedBelow(index: Buffer, offset: number): number {
  return countWhile(
    index.length / txnEntryBytes,
    (entry) => readInt64(index, entry * txnEntryBytes + entryField.lastOffset) < offset,
  );
}

/** Adds the entries that overlap the range to `out`. Returns true if later segments need not be searched. */
export function collectAborted(index: Buffer, { from, to }: OffsetRange, out: AbortedEntry[]): boolean {
  for (let at = countAbortedBelow(index, from) * txnEntryBytes; at < index.length; at += txnEntryBytes) {
    if (readInt64(index, at + entryField.firstOffset) < to) out.push(readAborted(index, at));
    if (readInt64(index, at + entryField.lastStableOffset) >= to) return true;
  }
  return false;
}
