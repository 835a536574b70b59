/**
 * Validates batches before they enter the log, like Kafka's LogValidator. Batches from clients and coordinators get an
 * offset and a leader epoch, and the broker's timestamp or codec if the topic requires it. Replicated batches are
 * accepted unchanged after a CRC check. These functions modify nothing except the bytes of the batch.
 */
import { Chunks, type Steps } from '@tidelog/base';
import {
  batchHeaderLength,
  codecId,
  compress,
  ErrorCode,
  isGapBatch,
  isTooLarge,
  patchBatch,
  patchTimestamps,
  ProtocolError,
  readBatchHeader,
  readControlRecord,
  readEndTxnMarker,
  recordCursor,
  recordsPayload,
  validateClientFrame,
  validateClientHeader,
  validateRecords,
  validateRecordsInSteps,
  validateRecordsUpTo,
  verifyCrc,
  writeBatchHeader,
  type BatchHeader,
  type Codec,
  type RecordErrors,
  type ValidationOptions,
} from '@tidelog/protocol';
import type { LogConfig } from './log-config.ts';
import type { AppendOptions, RecordError, Rejected } from './outcomes.ts';
import type { TransactionMarker } from './producer-entry.ts';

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

/**
 * Recompression blocks the event loop, and a topic's owner can configure a slow codec and level. To bound the time,
 * these three limits cap the level by the batch's decompressed size. Up to the first limit, any level is allowed. Up to
 * the second, the level is at most the codec's default. Up to the third, the fastest level is used. A larger batch
 * keeps the producer's codec.
 */
const maxBytesAtAnyLevel = 64 * 1024;
const maxBytesAtDefaultLevel = 1024 * 1024;
const maxRecompressedBytes = 2 * 1024 * 1024;

/** Above the default of max.message.bytes, so that ordinary batches are validated in one step. */
const maxBytesInOneStep = 2 * 1024 * 1024;

/** Validates a client's batch and applies the topic's timestamp type and compression codec. */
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
  return recompressed(stamped, config);
}

/** Returns true if scanning the records of the batch in one step could block the event loop. */
export function mayBeLargeBatch({ sizeInBytes, codec }: BatchHeader, config: LogConfig): boolean {
  return (sizeInBytes > maxBytesInOneStep || codec !== 'none') && sizeInBytes <= config.maxMessageBytes;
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

/** Checks a batch from a coordinator in this process. Its records are trusted and not validated. */
export function checkCoordinatorBatch(
  records: Chunks,
  config: LogConfig,
  options: AppendOptions,
): CheckedBatch | Rejected {
  const header = readBatchHeader(records, 0);
  if (header?.magic !== 2 || header.sizeInBytes !== records.byteLength || header.recordCount < 1) {
    return reject(
      ErrorCode.INVALID_RECORD,
      `expected exactly one non-empty record batch in ${records.byteLength} bytes`,
    );
  }
  const stamped = stampTime(records, header, config, options, header.maxTimestamp);
  return options.isVerbatim === true ? stamped : recompressed(stamped, config);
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

/**
 * Recompresses the batch if the topic's codec differs from the producer's, and checks the size of the result. Control
 * batches are unchanged.
 */
function recompressed(batch: CheckedBatch, config: LogConfig): CheckedBatch | Rejected {
  const { header, records } = batch;
  if (config.compressionType === 'producer' || header.isControl) return fits(batch, config);
  const codec: Codec = config.compressionType === 'uncompressed' ? 'none' : config.compressionType;
  if (header.codec === codec) return fits(batch, config);
  // Copy the records as bytes instead of decoding them, because as objects they could take a hundred times as much
  // memory.
  const payload = payloadUpTo(batch, codec === 'none' ? config.maxMessageBytes : maxRecompressedBytes);
  if (payload === undefined && codec !== 'none') return fits(batch, config);
  if (payload === undefined) {
    const detail = `the decompressed batch exceeds max.message.bytes (${config.maxMessageBytes})`;
    return reject(ErrorCode.MESSAGE_TOO_LARGE, `${detail}, and compression.type is uncompressed`);
  }
  const compressed = compress(codec, payload, levelFor(codec, payload.length, config.compressionLevel));
  const bytes = Buffer.concat([records.contiguous(0, batchHeaderLength), compressed]);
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
    attributes: (header.attributes & ~7) | codecId(codec),
  });
  const rebuilt = Chunks.of(bytes);
  return fits({ ...batch, records: rebuilt, header: readBatchHeader(rebuilt, 0) ?? header }, config);
}

/** Returns the decompressed records, or undefined if they exceed `maxBytes`. */
function payloadUpTo({ records, header }: CheckedBatch, maxBytes: number): Buffer | undefined {
  if (header.codec === 'none' && header.sizeInBytes - batchHeaderLength > maxBytes) return undefined;
  try {
    return recordsPayload(records, header, maxBytes);
  } catch (error) {
    if (isTooLarge(error)) return undefined;
    throw error;
  }
}

/** Returns the compression level for a payload of this size. Undefined stands for the codec's default. */
function levelFor(codec: Codec, bytes: number, configured: number | undefined): number | undefined {
  if (bytes <= maxBytesAtAnyLevel) return configured;
  const maxLevel = bytes > maxBytesAtDefaultLevel ? 1 : codec === 'gzip' ? 6 : 3;
  return Math.min(configured ?? maxLevel, maxLevel);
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
  if (magic !== 2 || batchLength < 49 || lastOffsetDelta < 0 || !Number.isSafeInteger(baseOffset)) {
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
