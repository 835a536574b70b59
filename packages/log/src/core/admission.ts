/**
 * Validates batches before they enter the log, like Kafka's LogValidator. Batches from clients and coordinators get an
 * offset and a leader epoch, and the broker's timestamp if the topic requires it. Replicated batches are
 * accepted unchanged after a CRC check. These functions modify nothing except the bytes of the batch.
 */
import { Chunks, type Steps } from '@tidelog/base';
import {
  attributeBits,
  batchHeaderLength,
  codecId,
  ErrorCode,
  isGapBatch,
  patchBatch,
  patchTimestamps,
  ProtocolError,
  readBatchHeader,
  readControlRecord,
  readEndTxnMarker,
  recordCursor,
  validateClientFrame,
  validateClientHeader,
  validateRecords,
  validateRecordsInSteps,
  validateRecordsUpTo,
  verifyCrc,
  writeBatchHeader,
  type BatchHeader,
  type RecordErrors,
  type ValidationOptions,
} from '@tidelog/protocol';
import { currentMagic, minBatchLength } from './batch-layout.ts';
import type { LogConfig } from './log-config.ts';
import type { AppendOptions, RecompressedRecords, RecordError, Rejected } from './outcomes.ts';
import type { TransactionMarker } from './producers/producer-entry.ts';

/** A validated batch with its final offsets. */
export interface AdmittedBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly sizeInBytes: number;
  readonly maxTimestamp: number;
  readonly leaderEpoch: number;
  /**
   * The batch header as received. If the log assigned a base offset and leader epoch, they are in the fields above and
   * not in this header.
   */
  readonly header: BatchHeader;
  readonly marker: TransactionMarker | undefined;
}

/** A batch that has passed all checks that do not depend on the log's state. */
export interface CheckedBatch {
  readonly kind: 'checked';
  readonly records: Chunks;
  readonly header: BatchHeader;
  readonly logAppendTimeMs: number;
}

const noRecordErrors: readonly RecordError[] = [];

export function reject(error: ErrorCode, detail: string, recordErrors = noRecordErrors): Rejected {
  return { kind: 'rejected', error, detail, recordErrors };
}

/** Above the default of max.message.bytes, so that ordinary batches are validated in one step. */
const maxBytesInOneStep = 2 * 1024 * 1024;

/** Validates a client's batch, and applies the topic's timestamp type and the caller's recompression. */
export function checkClientBatch(records: Chunks, config: LogConfig, options: AppendOptions): CheckedBatch | Rejected {
  const header = options.header ?? readBatchHeader(records, 0);
  if (header === undefined)
    return reject(ErrorCode.INVALID_RECORD, `${records.byteLength} bytes are too few for a record batch`);
  const { maxMessageBytes } = config;
  const unframed = validateClientFrame(header, { available: records.byteLength, maxMessageBytes });
  if (unframed !== undefined) return reject(unframed.error, unframed.detail);
  if (!verifyCrc(records, 0, header)) return reject(ErrorCode.CORRUPT_MESSAGE, 'the batch has an invalid CRC');
  const wrong = validateClientHeader(header, config);
  if (wrong !== undefined) return reject(wrong.error, wrong.detail);
  const errors = options.validated ?? validateRecords(records, header, validationOf(config, options));
  if (errors.error !== ErrorCode.NONE) return reject(errors.error, errors.detail, errors.recordErrors);
  if (isGapBatch(header)) return { kind: 'checked', records, header, logAppendTimeMs: -1 };
  const stamped = stampTime(records, header, config, options, errors.maxTimestamp);
  const recompressed = options.validated?.recompressed;
  return fits(recompressed === undefined ? stamped : withRecords(stamped, recompressed), config);
}

/** Returns true if scanning the records of the batch in one step could block the event loop. */
export function mayBeLargeBatch({ sizeInBytes, codec }: BatchHeader): boolean {
  return sizeInBytes > maxBytesInOneStep || codec !== 'none';
}

type BatchValidation = Pick<AppendOptions, 'wallNow' | 'decompressed'> & { readonly config: LogConfig };

/**
 * Validates the records of a batch in one step. Returns undefined if they are too large for that, before or after
 * decompression, or if `isOverdue` returns true meanwhile. The caller passes the result to the append as `validated`.
 */
export function validateSmallBatch(
  records: Chunks,
  header: BatchHeader,
  options: BatchValidation & { readonly isOverdue?: () => boolean },
): RecordErrors | undefined {
  if (header.sizeInBytes > maxBytesInOneStep) return undefined;
  const limit = { maxBytes: maxBytesInOneStep, isOverdue: options.isOverdue };
  return validateRecordsUpTo(records, header, validationOf(options.config, options), limit);
}

/** Like `validateSmallBatch`, but for a batch of any size, in short steps. */
export function validateLargeBatch(
  records: Chunks,
  header: BatchHeader,
  options: BatchValidation,
): Steps<RecordErrors> {
  return validateRecordsInSteps(records, header, validationOf(options.config, options));
}

function validationOf(
  config: LogConfig,
  { wallNow, decompressed }: Pick<AppendOptions, 'wallNow' | 'decompressed'>,
): ValidationOptions {
  const byCreateTime = config.messageTimestampType === 'CreateTime';
  return {
    allowsOffsetGaps: config.allowsOffsetGaps,
    requireKeys: config.cleanupPolicy.includes('compact'),
    timestampWindow: byCreateTime
      ? { earliest: wallNow - config.messageTimestampBeforeMaxMs, latest: wallNow + config.messageTimestampAfterMaxMs }
      : undefined,
    maxBytes: config.maxDecompressedBatchBytes,
    maxRecordBytes: config.maxDecompressedMessageBytes,
    decompressed,
  };
}

/** Checks a batch from a coordinator in this process. Its records are trusted, and keep their codec. */
export function checkCoordinatorBatch(
  records: Chunks,
  config: LogConfig,
  options: AppendOptions,
): CheckedBatch | Rejected {
  const header = readBatchHeader(records, 0);
  if (header?.magic !== currentMagic || header.sizeInBytes !== records.byteLength || header.recordCount < 1) {
    return reject(
      ErrorCode.INVALID_RECORD,
      `expected exactly one non-empty record batch in ${records.byteLength} bytes`,
    );
  }
  const stamped = stampTime(records, header, config, options, header.maxTimestamp);
  return options.isVerbatim === true ? stamped : fits(stamped, config);
}

function stampTime(
  records: Chunks,
  header: BatchHeader,
  config: LogConfig,
  options: AppendOptions,
  maxTimestamp: number,
): CheckedBatch {
  const byAppendTime = config.messageTimestampType === 'LogAppendTime';
  if (!byAppendTime && maxTimestamp === header.maxTimestamp) {
    return { kind: 'checked', records, header, logAppendTimeMs: -1 };
  }
  const time = byAppendTime ? options.wallNow : maxTimestamp;
  const timestampType = byAppendTime ? 'LogAppendTime' : 'CreateTime';
  patchTimestamps(records, 0, header, { timestampType, maxTimestamp: time });
  const patched = readBatchHeader(records, 0) ?? header;
  return { kind: 'checked', records, header: patched, logAppendTimeMs: byAppendTime ? time : -1 };
}

/** Returns the batch with its records in another codec. */
function withRecords(batch: CheckedBatch, { codec, payload }: RecompressedRecords): CheckedBatch {
  const { header, records } = batch;
  const bytes = Buffer.concat([records.contiguous(0, batchHeaderLength), payload]);
  const { baseOffset, partitionLeaderEpoch, lastOffsetDelta, baseTimestamp, maxTimestamp, recordCount } = header;
  const { producerId, producerEpoch, baseSequence } = header;
  writeBatchHeader(bytes, {
    baseOffset,
    partitionLeaderEpoch,
    lastOffsetDelta,
    baseTimestamp,
    maxTimestamp,
    recordCount,
    producerId,
    producerEpoch,
    baseSequence,
    attributes: (header.attributes & ~attributeBits.codec) | codecId(codec),
  });
  const rebuilt = Chunks.of(bytes);
  return { ...batch, records: rebuilt, header: readBatchHeader(rebuilt, 0) ?? header };
}

function fits(batch: CheckedBatch, config: LogConfig): CheckedBatch | Rejected {
  const size = batch.header.sizeInBytes;
  if (size > config.maxMessageBytes) {
    const detail = `the batch is ${size} bytes, but max.message.bytes is ${config.maxMessageBytes}`;
    return reject(ErrorCode.MESSAGE_TOO_LARGE, detail);
  }
  if (size > config.segmentBytes) {
    return reject(
      ErrorCode.RECORD_LIST_TOO_LARGE,
      `the batch is ${size} bytes, but segment.bytes is ${config.segmentBytes}`,
    );
  }
  return batch;
}

/** Assigns the base offset and leader epoch, and writes them into the batch's bytes. */
export function assign(
  { records, header }: CheckedBatch,
  { firstOffset, leaderEpoch, marker }: Pick<AdmittedBatch, 'firstOffset' | 'leaderEpoch' | 'marker'>,
): AdmittedBatch {
  patchBatch(records, 0, { baseOffset: firstOffset, partitionLeaderEpoch: leaderEpoch });
  return admitted(header, firstOffset, leaderEpoch, marker);
}

function admitted(
  header: BatchHeader,
  firstOffset: number,
  leaderEpoch: number,
  marker: TransactionMarker | undefined,
): AdmittedBatch {
  return {
    firstOffset,
    lastOffset: firstOffset + header.lastOffsetDelta,
    sizeInBytes: header.sizeInBytes,
    maxTimestamp: header.maxTimestamp,
    leaderEpoch,
    header,
    marker,
  };
}

/** The leading batches of a replicated append that are complete and within the epoch limit, with their total size. */
export interface ReplicatedRun {
  readonly kind: 'run';
  readonly batches: readonly AdmittedBatch[];
  readonly byteLength: number;
}

export function checkReplicated(records: Chunks, options: AppendOptions, nextOffset: number): ReplicatedRun | Rejected {
  const batches: AdmittedBatch[] = [];
  let at = 0;
  let expected = nextOffset;
  for (;;) {
    const header = readBatchHeader(records, at);
    if (header === undefined || at + header.sizeInBytes > records.byteLength) break;
    if (header.partitionLeaderEpoch > options.leaderEpoch) break;
    const wrong = wrongWithReplicated(header, expected);
    if (wrong !== undefined) return wrong;
    if (!verifyCrc(records, at, header)) {
      return reject(ErrorCode.CORRUPT_MESSAGE, `the batch at offset ${header.baseOffset} has an invalid CRC`);
    }
    const marker = readMarker(records, at, header);
    batches.push(admitted(header, header.baseOffset, header.partitionLeaderEpoch, marker));
    expected = header.nextOffset;
    at += header.sizeInBytes;
  }
  return { kind: 'run', batches, byteLength: at };
}

function wrongWithReplicated(header: BatchHeader, expected: number): Rejected | undefined {
  const { baseOffset, lastOffsetDelta, magic, batchLength } = header;
  if (
    magic !== currentMagic ||
    batchLength < minBatchLength ||
    lastOffsetDelta < 0 ||
    !Number.isSafeInteger(baseOffset)
  ) {
    return reject(ErrorCode.CORRUPT_MESSAGE, `invalid batch header at expected offset ${expected}`);
  }
  if (baseOffset < expected) {
    return reject(
      ErrorCode.OFFSET_OUT_OF_RANGE,
      `the batch starts at offset ${baseOffset}, but the log's next offset is ${expected}`,
    );
  }
  return undefined;
}

/** Returns the transaction marker in a control batch, or undefined for any other batch. */
export function readMarker(records: Chunks, at: number, header: BatchHeader): TransactionMarker | undefined {
  if (!header.isControl || !header.isTransactional) return undefined;
  try {
    const cursor = recordCursor(records.slice(at, at + header.sizeInBytes), header);
    const name = cursor.next() ? readControlRecord(cursor.key())?.name : undefined;
    if (name !== 'COMMIT' && name !== 'ABORT') return undefined;
    const coordinatorEpoch = readEndTxnMarker(cursor.value())?.coordinatorEpoch ?? -1;
    return { type: name === 'COMMIT' ? 'commit' : 'abort', coordinatorEpoch };
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return undefined;
}
