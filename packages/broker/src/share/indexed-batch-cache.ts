/** Keeps the batches that share groups acquire in parts, so that the leader decompresses and indexes each only once. */
import { crc32c, type Chunks, type Steps } from '@tidelog/base';
import { Semaphore } from '@tidelog/log';
import type { RequestContext } from '@tidelog/net';
import {
  batchHeaderLength,
  crcStart,
  decompressInSteps,
  isTooLarge,
  ProtocolError,
  type BatchSlice,
} from '@tidelog/protocol';
import { LRUCache } from 'lru-cache';
import type { Replica } from '../replication/replica.ts';
import { IndexedBatch } from './indexed-batch.ts';

const cacheBytes = 64 * 1024 * 1024;
/** An estimate for the key and the objects of an entry. */
const entryOverheadBytes = 1024;
/** The batches of producers with default settings decompress to at most this size. */
const maxOrdinaryBytes = 1024 * 1024;
/** A batch that decompresses to more than this is not trimmed. */
const maxDecompressedBytes = 16 * 1024 * 1024;
const bytesPerStep = 256 * 1024;

/** The request that needs a batch. The work counts toward its `request_percentage` quota. */
export type IndexingContext = Pick<RequestContext, 'inSteps' | 'onClose'>;

type BatchOwner = Pick<Replica, 'topicId' | 'partition'>;
type StoredBatch = Pick<BatchSlice, 'header' | 'bytes'>;

/** A batch, or the reason why it must stay whole. */
type Entry = IndexedBatch | 'corrupt' | 'tooLarge';

export class IndexedBatchCache {
  readonly #entries = new LRUCache<string, Entry>({
    maxSize: cacheBytes,
    sizeCalculation: (entry) => entryOverheadBytes + (entry instanceof IndexedBatch ? entry.retainedBytes : 0),
  });
  /** Large batches are decompressed one at a time, which bounds their memory. Ordinary ones do not wait for them. */
  readonly #largeBatches = new Semaphore(1);

  /** Returns undefined if the batch cannot be trimmed, or if the connection closes while the batch waits. */
  get(
    owner: BatchOwner,
    batch: StoredBatch,
    context: IndexingContext,
  ): IndexedBatch | undefined | Promise<IndexedBatch | undefined> {
    return context.inSteps(this.#getInSteps(keyOf(owner, batch), batch, context));
  }

  delete(owner: BatchOwner, batch: StoredBatch): void {
    this.#entries.delete(keyOf(owner, batch));
  }

  *#getInSteps(
    key: string,
    batch: StoredBatch,
    context: IndexingContext,
  ): Steps<IndexedBatch | undefined, Promise<void>> {
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      entry = yield* load(batch, maxOrdinaryBytes);
      if (entry === 'tooLarge') {
        const steps = load(batch, maxDecompressedBytes);
        entry = yield* this.#largeBatches.runSteps(steps, (cancel) => context.onClose(cancel));
      }
      if (entry !== undefined) this.#entries.set(key, entry);
    }
    return entry instanceof IndexedBatch ? entry : undefined;
  }
}

/** Compaction changes a batch's record count, and an unclean election reuses its offsets in another leader epoch. */
function keyOf({ topicId, partition }: BatchOwner, { header }: StoredBatch): string {
  return [topicId, partition, header.baseOffset, header.partitionLeaderEpoch, header.recordCount, header.crc].join();
}

function* load({ header, bytes }: StoredBatch, maxBytes: number): Steps<Entry> {
  // A trimmed batch gets a new checksum, which would hide any corruption from the consumer.
  if (header.codec === 'unknown' || (yield* checksumOf(bytes.slice(crcStart))) !== header.crc) return 'corrupt';
  const payload = bytes.slice(batchHeaderLength);
  try {
    // Uncompressed records are copied, because the log reuses the buffer of a read.
    const steps = header.codec === 'none' ? copyOf(payload) : decompressInSteps(header.codec, payload, maxBytes);
    return yield* IndexedBatch.build(header, yield* steps);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return isTooLarge(error) ? 'tooLarge' : 'corrupt';
  }
}

function* checksumOf(bytes: Chunks): Steps<number> {
  let crc = 0;
  for (const part of partsOf(bytes)) {
    crc = crc32c(part, crc);
    yield;
  }
  return crc;
}

function* copyOf(bytes: Chunks): Steps<Buffer> {
  const copy = Buffer.allocUnsafe(bytes.byteLength);
  let position = 0;
  for (const part of partsOf(bytes)) {
    position += part.copy(copy, position);
    yield;
  }
  return copy;
}

function* partsOf({ pieces }: Chunks): Generator<Buffer> {
  for (const piece of pieces) {
    for (let at = 0; at < piece.length; at += bytesPerStep) yield piece.subarray(at, at + bytesPerStep);
  }
}
