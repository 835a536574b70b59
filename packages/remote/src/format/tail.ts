/**
 * A tail object holds committed batches of the partitions that one broker leads. Consumers never read it.
 *
 *   header | batches and transactions of the first range | those of the second range | ...
 */
import { BucketError, Chunks, crc32c, type Bucket, type ListedObject } from '@tidelog/core';
import { array, data, int32, int64, uint32, uuid } from '@tidelog/protocol';
import type { RemotePartition } from './keys.ts';
import { ObjectFormat } from './object-format.ts';

/** The offsets [baseOffset, nextOffset) of a partition. */
interface TailRange extends RemotePartition {
  readonly baseOffset: number;
  readonly nextOffset: number;
}

/** A transaction that is open at the end of a partition's range in a tail, or began before it and commits in it. */
export interface CrossingTransaction {
  readonly producerId: number;
  /** The offset of one of its records, normally the first. */
  readonly firstOffset: number;
  /** The offset of its commit marker, or -1 if it is open. */
  readonly commitOffset: number;
}

export interface TailPart extends TailRange {
  readonly batches: Chunks;
  /** The crossing transactions of the previous range. A download needs them if that range is lost. */
  readonly previous: readonly CrossingTransaction[];
  /** The CRC-32C of `batches`. */
  readonly crc: number;
}

interface DownloadedPart extends Pick<TailPart, 'previous'> {
  readonly range: TailRange;
  readonly batches: Buffer | BucketError;
}

const headerFormat = new ObjectFormat(
  'TLTL',
  data('tail header', {
    versions: [1, 1],
    flexibleSince: 0,
    fields: {
      ranges: array({
        topicId: uuid(),
        partition: int32(),
        baseOffset: int64(),
        nextOffset: int64(),
        size: int32(),
        crc: uint32(),
        previousSize: int32(),
      }),
    },
  }),
);

const transactionsFormat = new ObjectFormat(
  'TLTX',
  data('tail transactions', {
    versions: [0, 0],
    flexibleSince: 0,
    fields: { previous: array({ producerId: int64(), firstOffset: int64(), commitOffset: int64() }) },
  }),
);

/** Bounds the size of a header, so that the first request for a tail always includes it. */
export const maxTailParts = 4096;
const firstReadBytes = 256 * 1024;

/** Encodes a tail without copying the batches. */
export function encodeTail(parts: readonly TailPart[]): Chunks {
  const ranges = parts.map((part) => {
    const encoded = part.previous.length === 0 ? Chunks.empty : transactionsFormat.encode(part);
    return { ...part, encoded, size: part.batches.byteLength, previousSize: encoded.byteLength };
  });
  return Chunks.join([
    headerFormat.encode({ ranges }),
    ...ranges.flatMap(({ batches, encoded }) => [batches, encoded]),
  ]);
}

/** Downloads the wanted ranges with at most two requests. A corrupt range has an error instead of its batches. */
export async function readTail(
  bucket: Bucket,
  { key }: ListedObject,
  isWanted: (range: TailRange) => boolean,
): Promise<DownloadedPart[]> {
  const head = await bucket.get(key, { range: { position: 0, length: firstReadBytes } });
  let next = headerFormat.sizeOf(key, head);
  const located = headerFormat
    .decode(key, head)
    .ranges.map((range) => ({ range, from: next, to: (next += range.size + range.previousSize) }));
  const wanted = located.filter(({ range }) => isWanted(range));
  const end = wanted.at(-1)?.to ?? 0;
  const position = end <= head.length ? 0 : Math.min(wanted[0]?.from ?? 0, end - 1);
  const body = position === 0 ? head : await bucket.get(key, { range: { position, length: end - position } });
  return wanted.map(({ range, from, to }) => {
    const bytes = body.subarray(from - position, to - position);
    const [batches, encoded] = [bytes.subarray(0, range.size), bytes.subarray(range.size)];
    try {
      if (batches.length !== range.size || crc32c(batches) !== range.crc)
        throw new BucketError('corrupt', key, `the ${range.size} bytes at position ${from} fail their checksum`);
      return {
        range,
        batches,
        previous: range.previousSize === 0 ? [] : transactionsFormat.decode(key, encoded).previous,
      };
    } catch (error) {
      if (!(error instanceof BucketError)) throw error;
      return { range, batches: error, previous: [] };
    }
  });
}
