/**
 * Reads records and looks up timestamps in the remote part of a partition. No method waits for I/O, so a slow
 * bucket never delays the other partitions of a fetch. After a Miss, the waiter is woken and repeats the call.
 */
import { Chunks, type Steps } from '@tidelog/base';
import { BatchScan, type AbortedTransaction, type ReadOptions, type TimestampedOffset } from '@tidelog/log';
import { batchesOf, scanRecords, type RecordCursor } from '@tidelog/protocol';
import { isSkipped, Miss, type ReadContext } from './pending-loads.ts';
import { RemoteObjects, type ChunkFilter, type ChunkRef, type RemoteObjectsOptions } from './remote-objects.ts';

export interface RemoteRecords {
  /** Whole batches. Empty if the first one exceeds `maxBytes`. */
  readonly records: Chunks;
  /** The aborted transactions that overlap the records. */
  abortedTransactions(): AbortedTransaction[];
}

export interface TimestampSearch {
  /** The search covers the offsets in [from, upTo). */
  readonly from: number;
  readonly upTo: number;
  /** The limit on the decompressed size of a batch. */
  readonly maxPayloadBytes: number;
}

/** How far a sequential reader is prefetched. With the download that it is reading, four GETs overlap. */
const readAheadBytes = 12 * 1024 * 1024;
const readAheadChunks = 16;
const firstReadChunks = 2;
const cacheShare = { first: 0.75, later: 0.5 } as const;
/** A smaller result is copied, so that a slow client cannot keep an evicted download in memory with a few bytes. */
const minSharedBytes = 256 * 1024;

export class RemoteReader {
  readonly #objects: RemoteObjects;

  constructor(options: RemoteObjectsOptions) {
    this.#objects = new RemoteObjects(options);
  }

  /** The memory that cached chunks and downloads in flight use. */
  get cachedBytes(): number {
    return this.#objects.cache.usedBytes;
  }

  /** Reads from one object. Returns undefined if the bucket has no batch between the offset and `upTo`. */
  read(options: ReadOptions, context: ReadContext): RemoteRecords | Miss | undefined {
    const { offset, upTo, maxBytes } = options;
    const pieces: Buffer[] = [];
    let first: ChunkRef | undefined;
    let isSequential = false;
    let size = 0;
    let next = offset;
    for (const ref of this.#objects.chunks({ from: offset, upTo }, context)) {
      // The loop reads only one object, so only the first item can be a Miss for an index that is not in memory.
      if (ref instanceof Miss) return ref;
      const content = this.#objects.content(ref, context);
      if (content instanceof Miss) {
        if (first !== undefined) break;
        if (isSkipped(content, context)) continue;
        return content;
      }
      first ??= ref;
      isSequential = content.download.isReadAhead;
      const limits = { offset, upTo, maxBytes: maxBytes - size, minOneBatch: options.minOneBatch && size === 0 };
      const { bytes, nextOffset } = sliceBatches(content.bytes, limits);
      if (bytes.length > 0) pieces.push(bytes.length < minSharedBytes ? Buffer.from(bytes) : bytes);
      size += bytes.length;
      if (nextOffset >= upTo && size === 0) return undefined;
      next = Math.max(next, nextOffset);
      if (next >= Math.min(ref.chunk.nextOffset, upTo)) this.#objects.onConsumed(ref);
      const isFull = next < ref.chunk.nextOffset || maxBytes - size < minSharedBytes;
      if (isFull || ref.chunk === ref.footer.chunks.at(-1)) break;
    }
    if (first === undefined) return undefined;
    if (size > 0) this.#readAhead({ from: next, upTo }, { log: context.log, waiter: undefined }, { isSequential });
    const { aborted } = first.footer;
    // A transaction whose abort marker was skipped must not be listed, or the consumer would drop its
    // producer's later records.
    const from = Math.max(offset, first.footer.chunks[first.footer.chunks.indexOf(first.chunk) - 1]?.nextOffset ?? 0);
    const abortedTransactions = (): AbortedTransaction[] =>
      aborted
        .filter(({ firstOffset, lastOffset }) => firstOffset < next && lastOffset >= from)
        .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
    return { records: Chunks.from(pieces), abortedTransactions };
  }

  /** Finds the first record with a timestamp at or after `timestamp`. Throws ProtocolError for an unreadable batch. */
  *findByTimestamp(
    timestamp: number,
    search: TimestampSearch,
    context: ReadContext,
  ): Steps<TimestampedOffset | Miss | undefined> {
    for (const ref of this.#objects.chunks({ ...search, timestamp }, context)) {
      const bytes = ref instanceof Miss ? ref : this.#bytesOf(ref, context);
      if (bytes instanceof Miss) return bytes;
      const found = yield* firstMatchIn(bytes, timestamp, search);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Finds the first record with the largest timestamp, unless that timestamp is below `atLeast`. */
  *findMaxTimestamp(
    atLeast: number,
    search: TimestampSearch,
    context: ReadContext,
  ): Steps<TimestampedOffset | Miss | undefined> {
    const manifest = this.#objects.manifest(context);
    if (manifest instanceof Miss) return isSkipped(manifest, context) ? undefined : manifest;
    let max = -1;
    // Use the manifest's `maxTimestamp` for the pages and segments that start at or after `search.from`. Only the part
    // before them needs a closer search.
    const isCovered = (baseOffset: number): boolean => baseOffset >= search.from;
    const covered = [...manifest.pages, ...manifest.segments].filter(({ baseOffset }) => isCovered(baseOffset));
    for (const part of covered) max = Math.max(max, part.maxTimestamp);
    const upTo = Math.min(search.upTo, covered[0]?.baseOffset ?? Infinity);
    for (const segment of this.#objects.segments(
      { from: search.from, upTo, timestamp: Math.max(max, atLeast) },
      context,
    )) {
      if (segment instanceof Miss) return segment;
      const largest = isCovered(segment.baseOffset)
        ? segment.maxTimestamp
        : yield* this.#maxInSegment({ ...search, upTo: segment.nextOffset }, context);
      if (largest instanceof Miss) return largest;
      max = Math.max(max, largest);
    }
    return max < Math.max(0, atLeast) ? undefined : yield* this.findByTimestamp(max, search, context);
  }

  /** Returns the largest timestamp from `search.from` to the end of its segment. Only the first chunk is read. */
  *#maxInSegment(search: TimestampSearch, context: ReadContext): Steps<number | Miss> {
    let max: number | undefined;
    for (const ref of this.#objects.chunks(search, context)) {
      if (ref instanceof Miss) return ref;
      if (max !== undefined) {
        max = Math.max(max, ref.chunk.maxTimestamp);
        continue;
      }
      const bytes = this.#bytesOf(ref, context);
      if (bytes instanceof Miss) return bytes;
      max = yield* maxTimestampIn(bytes, search);
    }
    return max ?? -1;
  }

  #bytesOf(ref: ChunkRef, context: ReadContext): Chunks | Miss {
    const content = this.#objects.content(ref, context);
    if (content instanceof Miss) return isSkipped(content, context) ? Chunks.empty : content;
    this.#objects.onConsumed(ref);
    return Chunks.of(content.bytes);
  }

  /**
   * A first read prefetches one download, because the client may want only a few records. The first prefetch may fill
   * 75% of the cache and later ones only 50%, so that one partition cannot use up the read-ahead capacity of a
   * consumer's other partitions.
   */
  #readAhead(filter: ChunkFilter, context: ReadContext, { isSequential }: { readonly isSequential: boolean }): void {
    let bytes = 0;
    let count = 0;
    for (const ref of this.#objects.chunks(filter, context)) {
      if (!(ref instanceof Miss)) {
        const share = count < firstReadChunks ? cacheShare.first : cacheShare.later;
        if (!this.#objects.prefetch(ref, context, share)) return;
        bytes += ref.chunk.size;
      }
      count++;
      if (count >= (isSequential ? readAheadChunks : firstReadChunks) || bytes >= readAheadBytes) return;
    }
  }
}

/** Selects the batches of a chunk that a read returns. `nextOffset` is where the next read continues. */
function sliceBatches(chunk: Buffer, options: ReadOptions): { readonly bytes: Buffer; readonly nextOffset: number } {
  const { offset, upTo, maxBytes, minOneBatch } = options;
  const scan = new BatchScan(chunk);
  while (scan.readHeader() && scan.lastOffset < offset) scan.skip();
  const start = scan.at;
  let nextOffset = offset;
  while (scan.readHeader()) {
    if (scan.baseOffset >= upTo) return { bytes: chunk.subarray(start, scan.at), nextOffset: upTo };
    if (scan.at + scan.sizeInBytes - start > maxBytes && !(minOneBatch && scan.at === start)) break;
    nextOffset = scan.lastOffset + 1;
    scan.skip();
  }
  return { bytes: chunk.subarray(start, scan.at), nextOffset };
}

/** Decompresses only a partly deleted batch, because one chunk can hold gigabytes of compressed records. */
function* maxTimestampIn(chunk: Chunks, { from, upTo, maxPayloadBytes }: TimestampSearch): Steps<number> {
  let max = -1;
  const until = (record: RecordCursor): boolean => {
    if (record.offset >= from) max = Math.max(max, record.timestamp);
    return false;
  };
  for (const { header, bytes } of batchesOf(chunk)) {
    if (header.recordCount === 0 || header.baseOffset >= upTo || header.lastOffset < from) continue;
    if (header.baseOffset >= from) max = Math.max(max, header.maxTimestamp);
    else yield* scanRecords(bytes, header, { maxBytes: maxPayloadBytes, until });
  }
  return max;
}

function* firstMatchIn(
  chunk: Chunks,
  timestamp: number,
  { from, upTo, maxPayloadBytes }: TimestampSearch,
): Steps<TimestampedOffset | undefined> {
  let found: TimestampedOffset | undefined;
  for (const { header, bytes } of batchesOf(chunk)) {
    if (header.maxTimestamp < timestamp || header.lastOffset < from || header.baseOffset >= upTo) continue;
    const until = (record: RecordCursor): boolean => {
      if (record.timestamp < timestamp || record.offset < from) return false;
      found = { offset: record.offset, timestamp: record.timestamp, leaderEpoch: header.partitionLeaderEpoch };
      return true;
    };
    if (yield* scanRecords(bytes, header, { maxBytes: maxPayloadBytes, until })) break;
  }
  return found;
}
