/**
 * The format of a segment object. Its manifest entry gives the size of each part.
 *
 *   record batches, as in a log file | footer: chunk index and aborted transactions | producer snapshot
 *
 * A chunk is a run of whole batches, and the unit of reading and caching. Its checksum also covers the base offsets and
 * leader epochs, which the CRC of a batch does not. The snapshot is separate because consumers do not need it.
 */
import { array, bytes, data, int32, int64, uint32 } from '@tidelog/protocol';
import { ObjectFormat } from './object-format.ts';

/** The manifest's description of a segment object. */
export interface RemoteSegment {
  readonly key: string;
  /** The object covers [baseOffset, nextOffset). Compaction may have removed batches at either end. */
  readonly baseOffset: number;
  readonly nextOffset: number;
  /** The largest record timestamp, or -1. */
  readonly maxTimestamp: number;
  /** The wall-clock time from which retention counts if the record timestamps are unusable. */
  readonly appendedAt: number;
  /** The size of the batches, which is also the position of the footer. */
  readonly dataBytes: number;
  readonly footerBytes: number;
  readonly snapshotBytes: number;
}

export interface SegmentChunk {
  /** The offset after the chunk's last batch. */
  readonly nextOffset: number;
  readonly position: number;
  readonly size: number;
  readonly maxTimestamp: number;
  readonly crc: number;
}

export interface AbortedRange {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The offset of the abort marker, which may be in a later object. */
  readonly lastOffset: number;
}

export interface SegmentFooter {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly chunks: readonly SegmentChunk[];
  /** Every aborted transaction that overlaps the object, so that a read_committed fetch needs no other footer. */
  readonly aborted: readonly AbortedRange[];
}

/** A chunk is larger only if it consists of one batch. */
export const maxChunkBytes: number = 1024 * 1024;

export const footerFormat: ObjectFormat<SegmentFooter, SegmentFooter> = new ObjectFormat(
  'TLSF',
  data('segment footer', {
    versions: [0, 0],
    flexibleSince: 0,
    fields: {
      baseOffset: int64(),
      nextOffset: int64(),
      chunks: array({ nextOffset: int64(), position: int64(), size: int32(), maxTimestamp: int64(), crc: uint32() }),
      aborted: array({ producerId: int64(), firstOffset: int64(), lastOffset: int64() }),
    },
  }),
);

export const snapshotFormat: ObjectFormat<{ snapshot: Buffer }, { snapshot: Buffer }> = new ObjectFormat(
  'TLPS',
  data('producer snapshot', { versions: [0, 0], flexibleSince: 0, fields: { snapshot: bytes() } }),
);

export function objectSizeOf({ dataBytes, footerBytes, snapshotBytes }: RemoteSegment): number {
  return dataBytes + footerBytes + snapshotBytes;
}
