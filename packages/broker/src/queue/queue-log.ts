/** Reads the log of a queue: in order to build the index, and by offset to serve jobs. */
import { Chunks, must, Scheduler, type World } from '@tidelog/core';
import type { ReadOutcome } from '@tidelog/log';
import {
  batchesOf,
  BatchRecord,
  buildBatch,
  ErrorCode,
  ProtocolError,
  recordCursor,
  recordsOf,
  verifyCrc,
  type RecordCursor,
} from '@tidelog/protocol';
import type { RemoteReads } from '../fetch/remote-reads.ts';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';
import { ShareLog } from '../share/share-log.ts';

export interface QueueLogDeps {
  readonly world: World;
  readonly replicas: Replicas;
  readonly remoteReads: RemoteReads;
}

interface Scan {
  readonly from: number;
  readonly to: number;
  /** Skips aborted records. `to` must then not exceed the last stable offset. */
  readonly readCommitted: boolean;
  /** `isProduced` is false for the records that a leader has written, whose batches have no producer ID. */
  readonly onRecord: (record: RecordCursor, isProduced: boolean) => void;
}

type StoredRecord = Pick<BatchRecord, 'key' | 'value' | 'timestamp' | 'headers'>;

const scanBytes = 1024 * 1024;
const lookupBytes = 32 * 1024;

export class QueueLog {
  readonly #replica: Replica;
  readonly #scheduler: Scheduler;
  readonly #log: ShareLog;
  /** The records of the latest lookup's batch by offset, because jobs mostly run in the order of the log. */
  #cached = new Map<number, BatchRecord>();
  #isClosed = false;

  constructor(deps: QueueLogDeps, replica: Replica) {
    this.#replica = replica;
    this.#scheduler = Scheduler.of(deps.world);
    this.#log = new ShareLog(deps, replica, () => undefined);
  }

  /** Visits the committed records in a range. Supports one scan at a time. */
  async scan({ from, to, readCommitted, onRecord }: Scan): Promise<void> {
    for (let offset = from; offset < to && !this.#isClosed;) {
      const { error, batches, release } = await this.#log.read(offset, scanBytes, { readCommitted });
      if (error !== ErrorCode.NONE) throw new ProtocolError(error, `cannot read offset ${offset}`);
      for (const { header, bytes, isVisible } of batches) {
        if (!isVisible || header.baseOffset >= to) continue;
        if (!verifyCrc(bytes, 0, header)) {
          // The log has not noticed the corruption. It does in this read, and an intact replica then takes over.
          const recheck = await this.#readVerified(header.baseOffset);
          if (recheck.kind === 'data') recheck.release?.();
          throw new ProtocolError(ErrorCode.CORRUPT_MESSAGE, `the batch at offset ${header.baseOffset} is corrupt`);
        }
        for (const cursor = recordCursor(bytes, header); cursor.next();) {
          if (cursor.offset >= offset && cursor.offset < to) onRecord(cursor, header.producerId >= 0);
        }
        if (this.#scheduler.mustYield) await this.#scheduler.yield();
      }
      // If there is no batch, compaction has removed the rest of the range.
      offset = batches.at(-1)?.header.nextOffset ?? to;
      release?.();
    }
  }

  /**
   * Returns the committed record at each offset, or undefined if it has been compacted or is corrupt. While another
   * replica can take over from a corrupt one, it throws a retriable ProtocolError instead.
   */
  async lookUp(offsets: readonly number[]): Promise<(StoredRecord | undefined)[]> {
    const records: (StoredRecord | undefined)[] = [];
    for (const offset of offsets) {
      const record = this.#cached.get(offset) ?? (await this.#readBatch(offset)).get(offset);
      records.push(record && detached(record));
    }
    return records;
  }

  dropCache(): void {
    if (this.#cached.size > 0) this.#cached = new Map();
  }

  close(): void {
    this.#isClosed = true;
    this.#log.close();
  }

  #readVerified(offset: number): ReadOutcome | Promise<ReadOutcome> {
    return this.#replica.read({
      offset,
      maxBytes: lookupBytes,
      minOneBatch: true,
      upTo: 'highWatermark',
      rechecks: true,
    });
  }

  async #readBatch(offset: number): Promise<Map<number, BatchRecord>> {
    if (this.#scheduler.mustYield) await this.#scheduler.yield();
    const read = await this.#readVerified(offset);
    const { log, inSyncReplicas } = this.#replica;
    if (read.kind === 'error' && (read.detail !== log?.corruption?.message || inSyncReplicas.length > 1))
      throw new ProtocolError(read.error, read.detail);
    const records = new Map<number, BatchRecord>();
    if (read.kind !== 'data') return records;
    const [batch] = batchesOf(read.records);
    const cursor = batch && recordCursor(Chunks.of(Buffer.from(batch.bytes.toBuffer())), batch.header);
    read.release?.();
    while (cursor?.next() === true) records.set(cursor.offset, new BatchRecord(cursor));
    return (this.#cached = records);
  }
}

/** Drops the offset. Copies a small record out of a large batch, so that a response cannot retain hundreds of those. */
function detached(record: BatchRecord): StoredRecord {
  const plain = ({ key, value, timestamp, headers }: StoredRecord): StoredRecord => ({
    key,
    value,
    timestamp,
    headers,
  });
  if (record.memory.length - record.size <= lookupBytes) return plain(record);
  const [copy] = recordsOf(Chunks.of(buildBatch({ records: [plain(record)] })));
  return plain(must(copy));
}
