/**
 * A tail object holds the committed batches that one broker's partitions have received since its previous tail. Only a
 * restore reads it.
 *
 *   header | batches of the first entry | batches of the second entry | ...
 */
import { BucketError, Chunks, crc32c, crc32cOf, type Bucket } from '@tidelog/core';
import type { RemotePointer } from '@tidelog/metadata';
import { array, boolean, data, int32, int64, string, struct, uint32, uuid } from '@tidelog/protocol';
import type { RemotePartition } from './keys.ts';
import { ObjectFormat } from './object-format.ts';

/**
 * A leader's description of one partition in a tail. All earlier offsets, below `baseOffset`, were already in the
 * bucket when the leader wrote it.
 */
export interface TailRange extends RemotePartition {
  readonly leaderEpoch: number;
  /** The log end offset at the leader's election. Records of earlier leaders from this offset on were discarded. */
  readonly epochStartOffset: number;
  readonly logStartOffset: number;
  /** The batches cover [baseOffset, nextOffset). The range is empty if only the other fields have changed. */
  readonly baseOffset: number;
  readonly nextOffset: number;
  /** The leader epoch of the record before `nextOffset`, or -1. */
  readonly lastEpoch: number;
  /**
   * The partition's remote pointer. It lets a restore find the uploaded segments whose records the tail omits, even if
   * no metadata image refers to them yet.
   */
  readonly pointer: RemotePointer;
}

export interface TailEntry extends TailRange {
  /** The position of the batches in the object. */
  readonly position: number;
  readonly size: number;
  readonly crc: number;
}

export interface TailHeader {
  /** The wall-clock time at which the writer read the high watermarks. */
  readonly capturedAt: number;
  /** True if the bucket, including this tail, has all tiered partitions of the cluster as of `capturedAt`. */
  readonly isConsistent: boolean;
  readonly entries: readonly TailEntry[];
}

const headerFormat: ObjectFormat<StoredHeader, StoredHeader> = new ObjectFormat(
  'TLTL',
  data('tail header', {
    versions: [0, 0],
    flexibleSince: 0,
    fields: {
      capturedAt: int64(),
      isConsistent: boolean(),
      entries: array({
        topicId: uuid(),
        partition: int32(),
        leaderEpoch: int32(),
        epochStartOffset: int64(),
        logStartOffset: int64(),
        baseOffset: int64(),
        nextOffset: int64(),
        lastEpoch: int32(),
        pointer: struct({
          manifest: string(),
          startOffset: int64(),
          endOffset: int64(),
          lastEpoch: int32(),
          sizeInBytes: int64(),
          manifestOffset: int64(),
          incarnation: int32(),
        }),
        size: int32(),
        crc: uint32(),
      }),
    },
  }),
);

type StoredHeader = Omit<TailHeader, 'entries'> & { readonly entries: readonly Omit<TailEntry, 'position'>[] };

/** The first request for a header. It suffices for about 80 partitions. */
const headerProbeBytes = 16 * 1024;

/** A range with its batches, and their checksum from `tailPartOf`. */
export interface TailPart {
  readonly range: TailRange;
  readonly batches: Chunks;
  readonly crc: number;
}

export function tailPartOf(range: TailRange, batches: Chunks): TailPart {
  return { range, batches, crc: crc32cOf(batches, 0) };
}

/** Encodes a tail without copying the batches. */
export function encodeTail(header: Omit<TailHeader, 'entries'>, parts: readonly TailPart[]): Chunks {
  const entries = parts.map(({ range, batches, crc }) => ({ ...range, size: batches.byteLength, crc }));
  return Chunks.join([headerFormat.encode({ ...header, entries }), ...parts.map(({ batches }) => batches)]);
}

export async function readTailHeader(bucket: Bucket, key: string): Promise<TailHeader> {
  let bytes = await bucket.get(key, { range: { position: 0, length: headerProbeBytes } });
  let position = headerFormat.sizeOf(key, bytes);
  if (position > bytes.length) bytes = await bucket.get(key, { range: { position: 0, length: position } });
  const header = headerFormat.decode(key, bytes);
  const entries = header.entries.map((entry) => {
    position += entry.size;
    return { ...entry, position: position - entry.size };
  });
  return { ...header, entries };
}

/** Downloads the batches of some entries with one request, and returns a function that verifies and returns each. */
export async function readTailBatches(
  bucket: Bucket,
  key: string,
  entries: readonly TailEntry[],
): Promise<(entry: TailEntry) => Chunks> {
  const start = entries.reduce((min, { position }) => Math.min(min, position), Infinity);
  const length = entries.reduce((max, { position, size }) => Math.max(max, position + size - start), 0);
  const downloaded = length === 0 ? Buffer.alloc(0) : await bucket.get(key, { range: { position: start, length } });
  return ({ position, size, crc }) => {
    const bytes = downloaded.subarray(position - start, position - start + size);
    if (bytes.length === size && crc32c(bytes) === crc) return Chunks.of(bytes);
    throw new BucketError('corrupt', key, `the ${size} bytes at position ${position} fail their checksum`);
  };
}
