/**
 * Turns the batches of a Fetch response into batches that a broker accepts from a producer. Each batch costs a round
 * trip, so small ones are joined. Large ones pass through with a new header.
 *
 * To keep offsets, the batches cover every source offset, including those without a visible record. Such a gap is
 * part of the next record's batch where possible, and otherwise a batch of its own. See docs/design/offset-gaps.md.
 */
import { maxOffsetsPerBatch, recordCursor, type BatchHeader, type Codec } from '@tidelog/protocol';
import { BatchBuilder, gapBatch, type AddedHeader, type Batch } from './batch-builder.ts';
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
  readonly keepsOffsets: boolean;
}

export interface OffsetRange {
  readonly offset: number;
  count: number;
}

export interface Encoded {
  readonly batches: Batch[];
  /** The source offsets that the batches cover. */
  readonly ranges: OffsetRange[];
  /** The last source batch that was read, which may have had no visible records. */
  readonly last: Pick<BatchHeader, 'nextOffset' | 'partitionLeaderEpoch'> | undefined;
}

/** The size from which a batch passes through. Joining is cheap only without compression. */
const passThroughBytes = { uncompressed: 500_000, compressed: 65_536 };
/** A change of the codec ends a batch only at this size, so that alternating producers cause no tiny batches. */
const minBytesPerCodec = 16_384;
/**
 * The unconfirmed offsets must be fewer than the sequence numbers, or the copy could not be located. As a multiple of
 * the batch limit, this also keeps the batches of a long gap from repeating a sequence number.
 */
const maxOffsetsPerRound = 4 * maxOffsetsPerBatch;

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

  /** Encodes the offsets from the position to the source's log start offset, which have no records anymore. */
  encodeDeleted(logStartOffset: number, from: CopyPosition): Encoded {
    return new BatchList(this.#builder, from).finish({ nextOffset: logStartOffset, partitionLeaderEpoch: -1 });
  }
}

function canPassThrough(header: BatchHeader, { position, limit, maxBatchBytes }: BatchList): boolean {
  const isInRange = header.baseOffset >= position && header.nextOffset <= limit;
  const isWhole = isInRange && header.recordCount === header.lastOffsetDelta + 1;
  const hasOwnTimestamps = header.timestampType === 'CreateTime' && !header.hasDeleteHorizon;
  const minBytes = header.codec === 'none' ? passThroughBytes.uncompressed : passThroughBytes.compressed;
  const needsSplit = header.sizeInBytes > maxBatchBytes && header.recordCount > 1;
  return isWhole && hasOwnTimestamps && header.sizeInBytes >= minBytes && !needsSplit;
}

/** Collects the batches for one partition of one Fetch response. */
class BatchList {
  /** The first source offset to encode, and the first one that must wait for the next round. */
  readonly position: number;
  readonly limit: number;
  readonly maxBatchBytes: number;
  readonly #keepsOffsets: boolean;
  readonly #builder: BatchBuilder;
  readonly #batches: Batch[] = [];
  readonly #ranges: OffsetRange[] = [];
  /** The source offset after the last range. */
  #nextOffset: number;

  constructor(builder: BatchBuilder, from: CopyPosition) {
    this.position = from.position;
    this.maxBatchBytes = from.maxBatchBytes;
    this.limit = from.keepsOffsets ? from.position + maxOffsetsPerRound : Infinity;
    this.#keepsOffsets = from.keepsOffsets;
    this.#nextOffset = this.position;
    this.#builder = builder;
    // A corrupt batch may have interrupted the builder's previous partition.
    builder.clear();
  }

  passThrough({ header, bytes }: FetchedBatch, codec: Codec): void {
    this.#flushUpTo(header.baseOffset);
    this.#batches.push({
      bytes: bytes.contiguous(0, header.sizeInBytes),
      codec,
      size: header.sizeInBytes,
      recordCount: header.recordCount,
      offsetCount: header.recordCount,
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
      if (record.offset >= this.limit) return;
      if (!builder.fits(record, this.maxBatchBytes)) this.#flush();
      if (builder.offsetCount + this.#gapBefore(record.offset) >= maxOffsetsPerBatch) this.#flushUpTo(record.offset);
      const gap = this.#gapBefore(record.offset);
      builder.append(record, codec, gap);
      this.#addRange(record.offset - gap, gap + 1);
    }
  }

  finish(lastFetched: Encoded['last']): Encoded {
    const exceedsLimit = lastFetched !== undefined && lastFetched.nextOffset > this.limit;
    const last = exceedsLimit ? { nextOffset: this.limit, partitionLeaderEpoch: -1 } : lastFetched;
    this.#flushUpTo(last?.nextOffset ?? this.position);
    return { batches: this.#batches, ranges: this.#ranges, last };
  }

  /** Returns the count of offsets that the target must skip before a source offset. */
  #gapBefore(offset: number): number {
    return this.#keepsOffsets ? offset - this.#nextOffset : 0;
  }

  /** Ends the open batch. A batch with records must end with one, so any gap up to the offset gets its own batches. */
  #flushUpTo(offset: number): void {
    this.#flush();
    while (this.#gapBefore(offset) > 0) {
      const count = Math.min(this.#gapBefore(offset), maxOffsetsPerBatch);
      this.#batches.push(gapBatch(count));
      this.#addRange(this.#nextOffset, count);
    }
  }

  #flush(): void {
    if (this.#builder.size > 0) this.#batches.push(this.#builder.finish());
  }

  #addRange(offset: number, count: number): void {
    const previous = this.#ranges.at(-1);
    if (previous !== undefined && offset === this.#nextOffset) previous.count += count;
    else this.#ranges.push({ offset, count });
    this.#nextOffset = offset + count;
  }
}
