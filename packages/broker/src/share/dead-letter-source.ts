/** Reads the archiving records of a share-partition from the log and adds them to a batch of dead letters. */
import type { Scheduler } from '@tidelog/base';
import {
  batchHeaderLength,
  BatchRecord,
  buildBatchAsync,
  decompressInSteps,
  ErrorCode,
  errorName,
  ProtocolError,
  RecordCursor,
} from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import { deletedReason, type DeadLetterBatch, type FailedRecord } from './core/dead-letter-batch.ts';
import type { RangeSet } from './core/record-ranges.ts';
import type { ShareBatch, ShareLog } from './share-log.ts';

const readBytes = 256 * 1024;

/** Adds dead letters without a copy of the record, for the archiving offsets from `from` to `to` inclusive. */
export function addReferences(
  letters: DeadLetterBatch,
  archiving: RangeSet,
  { from = 0, to = Infinity, reason }: { readonly from?: number; readonly to?: number; readonly reason?: string },
): void {
  for (const { offset, deliveryCount } of offsetsOf(archiving, from, to)) {
    if (!letters.add({ offset, deliveryCount, original: reason })) return;
  }
}

/**
 * Copies the first records in the Archiving state from the log into `letters`. Returns the encoded batch of dead
 * letters, or an error message if the log cannot be read or the first record does not fit.
 */
export async function copyRecords(
  letters: DeadLetterBatch,
  archiving: RangeSet,
  { log, replica, scheduler }: { readonly log: ShareLog; readonly replica: Replica; readonly scheduler: Scheduler },
): Promise<Buffer | string> {
  const { logStartOffset } = replica;
  // Use the same decompression limit as Produce, so that every batch can be copied unless the operator has lowered the
  // limit since the batch was written.
  const maxBytes = replica.log?.config.maxDecompressedBatchBytes ?? 0;
  const from = archiving.nextOffset();
  if (from < logStartOffset) {
    addReferences(letters, archiving, { from, to: logStartOffset - 1, reason: deletedReason });
    return letters.build();
  }
  const { error, batches, release } = await log.read(from, readBytes, { readCommitted: false });
  if (batches.length === 0) {
    return `offset ${from} cannot be read ${error === ErrorCode.NONE ? 'yet' : `(${errorName(error)})`}`;
  }
  let next = from;
  for (const batch of batches) {
    if (archiving.nextOffset(next) > batch.lastOffset) continue;
    const cursor = await cursorOf(batch, maxBytes, scheduler);
    const isComplete = addBatch(letters, { batch, cursor, offsets: offsetsOf(archiving, next, batch.lastOffset) });
    // Stop after a compressed batch. The dead letters keep its decompressed bytes in memory, and a second batch would
    // add to them.
    if (!isComplete || batch.header.codec !== 'none') break;
    next = batch.lastOffset + 1;
  }
  const { toCompress } = letters;
  const bytes = letters.build(toCompress && (await buildBatchAsync(toCompress)));
  release?.();
  return bytes;
}

type ArchivingOffset = Pick<FailedRecord, 'offset' | 'deliveryCount'>;

function* offsetsOf(archiving: RangeSet, from: number, to: number): Generator<ArchivingOffset> {
  for (let offset = archiving.nextOffset(from); offset <= to && offset < Infinity;) {
    yield { offset, deliveryCount: archiving.ceiling(offset)?.deliveryCount ?? 0 };
    offset = archiving.nextOffset(offset + 1);
  }
}

/** Returns a cursor over the batch's records, or an error message if the batch cannot be decompressed. */
async function cursorOf(
  { header, bytes }: ShareBatch,
  maxBytes: number,
  scheduler: Scheduler,
): Promise<RecordCursor | string> {
  const { codec, sizeInBytes, recordCount } = header;
  if (codec === 'unknown') return 'its batch has an unknown compression codec';
  const payload = bytes.slice(batchHeaderLength, sizeInBytes);
  if (codec === 'none' || recordCount === 0) return new RecordCursor(payload.toBuffer(), header);
  try {
    return new RecordCursor(await scheduler.run(decompressInSteps(codec, payload, maxBytes)), header);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return `its batch cannot be decompressed (${error.message})`;
  }
}

interface SourceBatch {
  readonly batch: ShareBatch;
  readonly cursor: RecordCursor | string;
  readonly offsets: Iterable<ArchivingOffset>;
}

/** Returns false if `letters` is full. */
function addBatch(letters: DeadLetterBatch, { batch, cursor, offsets }: SourceBatch): boolean {
  const codec = batch.header.codec === 'unknown' ? 'none' : batch.header.codec;
  for (const failed of offsets) {
    try {
      const original = typeof cursor === 'string' ? cursor : seek(cursor, failed.offset);
      if (!letters.add({ ...failed, original, codec })) return false;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      letters.add({ ...failed, original: `it is malformed (${error.message})` });
      return false;
    }
  }
  return true;
}

function seek(cursor: RecordCursor, offset: number): BatchRecord | string {
  while (cursor.offset < offset) if (!cursor.next()) return deletedReason;
  return cursor.offset === offset ? new BatchRecord(cursor) : deletedReason;
}
