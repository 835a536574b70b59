/**
 * Turns the batches of a Fetch response into batches that a broker accepts from a producer. Each batch costs a round
 * trip, so small ones are joined. Large ones pass through with a new header.
 */
import { recordCursor, type BatchHeader, type Codec } from '@tidelog/protocol';
import { BatchBuilder, type AddedHeader, type Batch } from './batch-builder.ts';
import { fetchedBatches, type Fetched, type FetchedBatch } from './fetched-batches.ts';

export interface Encoding {
  /** By default the records keep their codec, because their consumers may support no other. */
  readonly compression?: Codec | undefined;
  /** Added to every record. */
  readonly headers?: readonly AddedHeader[] | undefined;
}

/** The state of the partition for which batches are encoded. */
export interface CopyPosition {
  /** The first source offset to encode. */
  readonly position: number;
  /** Only a batch with one record can exceed this size. */
  readonly maxBatchBytes: number;
}

export interface OffsetRange {
  readonly offset: number;
  count: number;
}

export interface Encoded {
  readonly batches: Batch[];
  /** The source offsets of the batches' records. */
  readonly ranges: OffsetRange[];
  /** The last source batch that was read, which may have had no visible records. */
  readonly last: Pick<BatchHeader, 'nextOffset' | 'partitionLeaderEpoch'> | undefined;
}

/** The size from which a batch passes through. Joining is cheap only without compression. */
const passThroughBytes = { uncompressed: 500_000, compressed: 65_536 };
/** A change of the codec ends a batch only at this size, so that alternating producers cause no tiny batches. */
const minBytesPerCodec = 16_384;

export class BatchEncoder {
  readonly #compression: Codec | undefined;
  readonly #addsHeaders: boolean;
  readonly #builder: BatchBuilder;

  constructor({ compression, headers = [] }: Encoding) {
    this.#compression = compression;
    this.#addsHeaders = headers.length > 0;
    this.#builder = new BatchBuilder(headers);
  }

  /** Encodes the committed records from the position on. */
  encode(fetched: Fetched, from: CopyPosition): Encoded {
    const output = new BatchList(this.#builder, from);
    let last: Encoded['last'];
    for (const batch of fetchedBatches(fetched)) {
      const { header } = batch;
      if (header.nextOffset > output.position) last = header;
      if (!batch.isVisible || header.recordCount === 0) continue;

      const codec = this.#compression ?? (header.codec as Codec);
      const isUnchanged = codec === header.codec && !this.#addsHeaders;
      if (isUnchanged && canPassThrough(header, output)) output.passThrough(batch, codec);
      else output.join(batch, codec);
    }
    return output.finish(last);
  }
}

function canPassThrough(header: BatchHeader, { position, maxBatchBytes }: CopyPosition): boolean {
  const isWhole = header.baseOffset >= position && header.recordCount === header.lastOffsetDelta + 1;
  const hasOwnTimestamps = header.timestampType === 'CreateTime' && !header.hasDeleteHorizon;
  const minBytes = header.codec === 'none' ? passThroughBytes.uncompressed : passThroughBytes.compressed;
  const needsSplit = header.sizeInBytes > maxBatchBytes && header.recordCount > 1;
  return isWhole && hasOwnTimestamps && header.sizeInBytes >= minBytes && !needsSplit;
}

/** Collects the batches for one partition of one Fetch response. */
class BatchList implements CopyPosition {
  readonly position: number;
  readonly maxBatchBytes: number;
  readonly #builder: BatchBuilder;
  readonly #batches: Batch[] = [];
  readonly #ranges: OffsetRange[] = [];

  constructor(builder: BatchBuilder, from: CopyPosition) {
    this.position = from.position;
    this.maxBatchBytes = from.maxBatchBytes;
    this.#builder = builder;
    // A corrupt batch may have interrupted the builder's previous partition.
    builder.clear();
  }

  passThrough({ header, bytes }: FetchedBatch, codec: Codec): void {
    this.#flush();
    this.#batches.push({
      bytes: bytes.contiguous(0, header.sizeInBytes),
      codec,
      size: header.sizeInBytes,
      recordCount: header.recordCount,
      baseTimestamp: header.baseTimestamp,
      maxTimestamp: header.maxTimestamp,
    });
    this.#addRange(header.baseOffset, header.recordCount);
  }

  join({ header, bytes }: FetchedBatch, codec: Codec): void {
    const builder = this.#builder;
    if (codec !== builder.codec && builder.size >= minBytesPerCodec) this.#flush();
    const record = recordCursor(bytes, header);
    while (record.next()) {
      if (record.offset < this.position) continue;
      if (!builder.fits(record, this.maxBatchBytes)) this.#flush();
      builder.append(record, codec);
      this.#addRange(record.offset, 1);
    }
  }

  finish(last: Encoded['last']): Encoded {
    this.#flush();
    return { batches: this.#batches, ranges: this.#ranges, last };
  }

  #flush(): void {
    if (this.#builder.size > 0) this.#batches.push(this.#builder.finish());
  }

  #addRange(offset: number, count: number): void {
    const previous = this.#ranges.at(-1);
    if (previous !== undefined && previous.offset + previous.count === offset) previous.count += count;
    else this.#ranges.push({ offset, count });
  }
}
