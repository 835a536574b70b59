/**
 * Reads a range of a partition in either direction, one Fetch request at a time. Fetch only reads forward, so a
 * backward read fetches a window that ends at the end of the range, and adapts the window to the size of the records.
 */
import { KafkaError, routeTo, throwIfError, type Cluster } from '@tidelog/client';
import { Scheduler, type TopicPartition } from '@tidelog/base';
import {
  batchesOf,
  batchHeaderLength,
  BatchRecord,
  decompress,
  defaultMaxRecordsBytes,
  Fetch,
  RecordCursor,
  verifyCrc,
  VisibleBatches,
  type BatchSlice,
} from '@tidelog/protocol';
import type { OffsetRange } from './core/cursor.ts';
import type { Direction } from './core/page-builder.ts';

export interface ReadOptions extends TopicPartition {
  readonly direction: Direction;
  readonly isReadCommitted: boolean;
  /** The size of a Fetch response in bytes. A larger batch is still returned. */
  readonly fetchBytes: number;
  /** The number of offsets in the first window of a backward read. */
  readonly firstWindow: number;
}

/** The part of a range that one Fetch response covers. */
export interface FetchedRecords {
  /** The records in reading order, in groups of limited size. */
  readonly records: AsyncIterable<readonly BatchRecord[]>;
  /** The boundary of the range that remains after these records. */
  readonly edge: number;
}

interface FetchedBatch extends BatchSlice {
  readonly isVisible: boolean;
}

/** A fetch waits only if the records must be downloaded from tiered storage, or if the leader is new. */
const maxWaitMs = 2500;
const requestTimeoutMs = 3000;
/** The maximum number of a batch's records that are held as objects. A compressed batch can have millions. */
const maxDecodedRecords = 50_000;
/** Records of small batches are combined into groups up to these limits. */
const groupRecords = 1000;
const groupBytes = 1024 * 1024;

export class PartitionReader {
  readonly #cluster: Cluster;
  readonly #options: ReadOptions;
  readonly #scheduler: Scheduler;
  #window: number;

  constructor(cluster: Cluster, options: ReadOptions) {
    this.#cluster = cluster;
    this.#scheduler = Scheduler.of(cluster.world);
    this.#options = options;
    this.#window = options.firstWindow;
  }

  /** Reads the next part of a range that is not empty. Throws if the partition is unavailable or corrupt. */
  async read(range: OffsetRange): Promise<FetchedRecords> {
    const { from, to } = range;
    const { direction, fetchBytes } = this.#options;
    for (;;) {
      const start = direction === 'forward' ? from : Math.max(from, to - this.#window);
      const fetched = await this.#fetch(start);
      const end = fetched.at(-1)?.header.nextOffset ?? start;
      const batches = fetched.filter(({ header }) => header.baseOffset < to);
      if (direction === 'forward') return { records: this.#recordsOf(batches, range), edge: Math.min(to, end) };
      if (end < to) {
        // The response ends before the window does. A window of one offset always fits.
        this.#window = Math.max(1, Math.min(end - start, Math.floor((to - start) / 2)));
        continue;
      }
      const bytes = batches.reduce((sum, { header }) => sum + header.sizeInBytes, 0);
      this.#window = Math.floor((to - start) * Math.max(1, Math.min(8, (0.7 * fetchBytes) / bytes)));
      const edge = Math.max(from, Math.min(start, batches[0]?.header.baseOffset ?? start));
      return { records: this.#recordsOf(batches.reverse(), range), edge };
    }
  }

  /** Returns at least one batch that ends after `fetchOffset`. */
  async #fetch(fetchOffset: number): Promise<FetchedBatch[]> {
    const { topic, partition, isReadCommitted, fetchBytes } = this.#options;
    const action = `Cannot read offset ${fetchOffset}`;
    const { image } = this.#cluster.metadata;
    const leader = image.leaderOf(topic, partition);
    const topicId = image.topics.get(topic)?.topicId;
    if (leader === undefined || topicId === undefined) {
      throw new KafkaError('LEADER_NOT_AVAILABLE', `${action}: the partition has no leader`, { retriable: true });
    }
    const topics = [{ topic, topicId, partitions: [{ partition, fetchOffset, partitionMaxBytes: fetchBytes }] }];
    const request = {
      maxWaitMs,
      minBytes: 1,
      maxBytes: fetchBytes,
      isolationLevel: Number(isReadCommitted),
      topics,
    };
    const response = await this.#cluster.requestOnce(routeTo.broker(leader.nodeId), Fetch, request, {
      requestTimeoutMs,
    });
    const { errorCode = response.errorCode, records, abortedTransactions } = response.responses[0]?.partitions[0] ?? {};
    throwIfError(action, errorCode);
    const visible = new VisibleBatches(abortedTransactions ?? null);
    const batches: FetchedBatch[] = [];
    for (const batch of records ? batchesOf(records) : []) {
      const { header, bytes } = batch;
      if (!verifyCrc(bytes, 0, header)) {
        throw new KafkaError('CORRUPT_MESSAGE', `The batch at offset ${header.baseOffset} has an invalid checksum`);
      }
      const isVisible = visible.has(header, bytes);
      if (header.nextOffset > fetchOffset) batches.push({ ...batch, isVisible });
      if (this.#scheduler.mustYield) await this.#scheduler.yield();
    }
    if (batches.length > 0) return batches;
    throw new KafkaError('OFFSET_NOT_AVAILABLE', `${action}: the leader returned no records`, { retriable: true });
  }

  async *#recordsOf(batches: readonly FetchedBatch[], range: OffsetRange): AsyncGenerator<readonly BatchRecord[]> {
    const isForward = this.#options.direction === 'forward';
    let group: BatchRecord[] = [];
    let size = 0;
    for (const { header, bytes, isVisible } of batches) {
      if (!isVisible || header.recordCount === 0) continue;
      const { codec, baseOffset, sizeInBytes } = header;
      if (codec === 'unknown') {
        throw new KafkaError('UNSUPPORTED_COMPRESSION_TYPE', `The batch at offset ${baseOffset} has an unknown codec`);
      }
      const stored = bytes.contiguous(batchHeaderLength, sizeInBytes - batchHeaderLength);
      // Blocking the console's own thread leaves the process's thread pool to the broker's disk I/O.
      const payload = decompress(codec, stored, defaultMaxRecordsBytes);
      size += payload.length;
      const parts = await this.#split(new RecordCursor(payload, header), header.recordCount, range);
      for (const part of isForward ? parts : parts.reverse()) {
        const records = await this.#decode(new RecordCursor(payload, header), part);
        for (const record of isForward ? records : records.reverse()) group.push(record);
        if (group.length < groupRecords && size < groupBytes) continue;
        yield group;
        group = [];
        size = 0;
      }
    }
    yield group;
  }

  /** Splits the range by the batch's records, because a sparse batch can have millions of offsets per record. */
  async #split(cursor: RecordCursor, recordCount: number, { from, to }: OffsetRange): Promise<OffsetRange[]> {
    if (recordCount <= maxDecodedRecords) return [{ from, to }];
    const parts: OffsetRange[] = [];
    let start = from;
    for (let count = 0; cursor.next() && cursor.offset < to; count++) {
      if (count % maxDecodedRecords === 0 && cursor.offset > start) {
        parts.push({ from: start, to: cursor.offset });
        start = cursor.offset;
      }
      if (count % 1024 === 0 && this.#scheduler.mustYield) await this.#scheduler.yield();
    }
    return [...parts, { from: start, to }];
  }

  async #decode(cursor: RecordCursor, { from, to }: OffsetRange): Promise<BatchRecord[]> {
    const records: BatchRecord[] = [];
    for (let count = 0; cursor.next() && cursor.offset < to; count++) {
      if (cursor.offset >= from) records.push(new BatchRecord(cursor));
      if (count % 1024 === 0 && this.#scheduler.mustYield) await this.#scheduler.yield();
    }
    return records;
  }
}
