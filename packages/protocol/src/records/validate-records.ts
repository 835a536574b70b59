/**
 * Validates the records of a produced batch without materializing them: their count, order and structure, their keys if
 * the topic is compacted, and their timestamps. Compressed records are first decompressed, subject to a size limit.
 *
 * One invalid record rejects the whole batch. Up to 1,000 invalid records are reported by index (KIP-467).
 * INVALID_TIMESTAMP takes precedence over INVALID_RECORD.
 */
import { Chunks, must, runSteps, type Steps } from '@tidelog/base';
import { ErrorCode, ProtocolError } from '../errors.ts';
import { attributeBits, batchHeaderLength, type BatchHeader } from './batch-header.ts';
import { isTooLarge } from './compression/compression-errors.ts';
import { findZstdFramingError, findZstdSizeMismatch } from './compression/compression-zstd.ts';
import { decompressInSteps } from './compression/compression.ts';
import { PieceCursor } from './piece-cursor.ts';
import { RecordCursor } from './record-cursor.ts';
import { newRecordWalk, walkRecords, walkRecordsInSteps, type RecordWalk } from './record-walk.ts';
import { minTimestamp, validateCounts, validateTimestamps, type OffsetRules } from './validate-header.ts';
import { readVarint } from './varint.ts';

interface RecordError {
  readonly batchIndex: number;
  readonly message: string;
}

export interface RecordErrors {
  /** NONE if the records are valid. */
  readonly error: ErrorCode;
  readonly detail: string;
  readonly recordErrors: readonly RecordError[];
  /**
   * The largest record timestamp, which can differ from the value in the batch header. As in Kafka, it is -1 if no
   * record has a timestamp from 1970 on, so indexes and retention treat such a batch like one without timestamps.
   */
  readonly maxTimestamp: number;
}

/** The decompression budget that all batches of one request share: the bytes used so far, and the limit. */
export interface Decompressed {
  bytes: number;
  readonly maxBytes: number;
}

export interface ValidationOptions extends OffsetRules {
  /** True if every record must have a key, as in a compacted topic. */
  readonly requireKeys: boolean;
  /** The allowed range of record timestamps, inclusive, in Unix milliseconds. */
  readonly timestampWindow?: TimestampWindow | undefined;
  /** The maximum decompressed size of this batch. */
  readonly maxBytes: number;
  /** The maximum decompressed size of one record of a compressed batch. Defaults to `maxBytes`. */
  readonly maxRecordBytes?: number;
  /**
   * The decompression budget that all batches of the request share. This call adds the batch's decompressed size to it.
   * The request's first compressed batch is limited only by `maxBytes`.
   */
  readonly decompressed?: Decompressed | undefined;
}

interface TimestampWindow {
  readonly earliest: number;
  readonly latest: number;
}

const maxRecordErrors = 1000;
const bytesPerStep = 256 * 1024;
const recordsPerStep = 16_384;
const inOneStep = { isProduced: true, isShared: true };
const inSteps = { isProduced: true };
const noErrors: readonly RecordError[] = [];

/** Validates the records of one batch. `batch` must contain exactly that batch. */
export function validateRecords(batch: Chunks, header: BatchHeader, options: ValidationOptions): RecordErrors {
  return must(validateRecordsUpTo(batch, header, options, { maxBytes: Infinity }));
}

/** Limits the decompression of a batch that is validated without yielding. */
interface StepLimit {
  readonly maxBytes: number;
  /** Returns true if the step has taken too long. A small output does not rule that out. */
  readonly isOverdue?: (() => boolean) | undefined;
}

/**
 * Like `validateRecords`, but returns undefined if the decompression exceeds `limit`. The request's budget is then
 * unchanged, and the caller continues with `validateRecordsInSteps`.
 */
export function validateRecordsUpTo(
  batch: Chunks,
  header: BatchHeader,
  options: ValidationOptions,
  limit: StepLimit,
): RecordErrors | undefined {
  const wrong = checkHeaders(batch, header, options);
  if (wrong !== undefined) return wrong;
  const { codec } = header;
  if (codec === 'none') return validatePayload(batch, batchHeaderLength, header, options);
  if (codec === 'unknown')
    return rejected(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      `unknown compression codec ${header.attributes & attributeBits.codec}`,
    );
  const allowed = allowedBytes(options);
  if (allowed <= 0) return rejected(ErrorCode.KAFKA_STORAGE_ERROR, budgetExhausted);
  let payload: Buffer;
  try {
    const maxBytes = Math.min(allowed, limit.maxBytes);
    const steps = decompressInSteps(codec, batch.slice(batchHeaderLength), maxBytes, inOneStep);
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) if (limit.isOverdue?.() === true) return undefined;
    payload = step.value;
  } catch (error) {
    if (limit.maxBytes < allowed && isTooLarge(error)) return undefined;
    return onDecompressionFailed(error, header, options);
  }
  return (
    onDecompressed(batch, header, payload, options) ??
    checkRecordSizes(validatePayload(Chunks.of(payload), 0, header, options), payload, options)
  );
}

/**
 * Like `validateRecords`, but yields after each step. It holds the decompressed records between its steps, so the
 * caller must limit the number of compressed batches that it validates at once.
 */
export function* validateRecordsInSteps(
  batch: Chunks,
  header: BatchHeader,
  options: ValidationOptions,
): Steps<RecordErrors> {
  const { codec } = header;
  if (codec === 'unknown' || checkHeaders(batch, header, options) !== undefined)
    return validateRecords(batch, header, options);
  if (codec === 'none') return yield* validatePayloadInSteps(batch.slice(batchHeaderLength), header, options);
  const allowed = allowedBytes(options);
  if (allowed <= 0) return rejected(ErrorCode.KAFKA_STORAGE_ERROR, budgetExhausted);
  let payload: Buffer;
  try {
    payload = yield* decompressInSteps(codec, batch.slice(batchHeaderLength), allowed, inSteps);
  } catch (error) {
    return onDecompressionFailed(error, header, options);
  }
  return (
    onDecompressed(batch, header, payload, options) ??
    checkRecordSizes(yield* validatePayloadInSteps(Chunks.of(payload), header, options), payload, options)
  );
}

/** Returns the size to which the request's next batch may decompress. */
function allowedBytes({ maxBytes, decompressed }: ValidationOptions): number {
  if (decompressed === undefined || decompressed.bytes === 0) return maxBytes;
  return Math.min(maxBytes, decompressed.maxBytes - decompressed.bytes);
}

/** The size of the output is unknown, so the request's budget is charged with the most that the batch was allowed. */
function onDecompressionFailed(error: unknown, header: BatchHeader, options: ValidationOptions): RecordErrors {
  if (!(error instanceof ProtocolError)) throw error;
  const allowed = allowedBytes(options);
  if (options.decompressed !== undefined) options.decompressed.bytes += allowed;
  if (!isTooLarge(error)) return rejected(error.code, error.detail);
  if (allowed < options.maxBytes) return rejected(ErrorCode.KAFKA_STORAGE_ERROR, budgetExhausted);
  // The Java producer splits a batch and retries after MESSAGE_TOO_LARGE, but fails its records after INVALID_RECORD.
  const code = header.recordCount > 1 ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.INVALID_RECORD;
  return rejected(code, `${error.detail} ${limitSetting}`);
}

/** Charges the request's budget. Returns an error if consumers could not decompress the batch. */
function onDecompressed(
  batch: Chunks,
  header: BatchHeader,
  payload: Buffer,
  { decompressed }: ValidationOptions,
): RecordErrors | undefined {
  if (decompressed !== undefined) decompressed.bytes += payload.length;
  if (header.codec !== 'zstd') return undefined;
  const detail = findZstdSizeMismatch(batch.slice(batchHeaderLength), payload.length);
  // Newer versions of Node.js reject such a frame during decompression, which gives the same error.
  return detail === undefined ? undefined : rejected(ErrorCode.CORRUPT_MESSAGE, detail);
}

function checkRecordSizes(result: RecordErrors, payload: Buffer, options: ValidationOptions): RecordErrors {
  const { maxRecordBytes = options.maxBytes } = options;
  if (result.error !== ErrorCode.NONE || payload.length <= maxRecordBytes) return result;
  return findOversizedRecord(payload, maxRecordBytes) ?? result;
}

function checkHeaders(batch: Chunks, header: BatchHeader, rules: OffsetRules): RecordErrors | undefined {
  if (header.sizeInBytes !== batch.byteLength || batch.byteLength < batchHeaderLength) {
    const detail = `invalid batch size ${header.sizeInBytes}: ${batch.byteLength} bytes were received`;
    return rejected(ErrorCode.CORRUPT_MESSAGE, detail);
  }
  const wrong = validateCounts(header, rules) ?? validateTimestamps(header);
  if (wrong !== undefined) return rejected(wrong.error, wrong.detail);
  if (header.codec !== 'zstd') return undefined;
  const framingError = findZstdFramingError(batch.contiguous(batchHeaderLength, batch.byteLength - batchHeaderLength));
  return framingError && rejected(framingError.code, framingError.detail);
}

const limitSetting = '(max.decompressed.message.bytes)';

/** Reads only the length of each record, so the payload must already be validated. */
function findOversizedRecord(payload: Buffer, maxRecordBytes: number): RecordErrors | undefined {
  const cursor = { at: 0 };
  for (let batchIndex = 0; cursor.at < payload.length; batchIndex++) {
    const size = readVarint(payload, cursor, payload.length);
    cursor.at += size;
    if (size <= maxRecordBytes) continue;
    const message = `a record decompresses to ${size} bytes, above the limit of ${maxRecordBytes} ${limitSetting}`;
    return { ...rejected(ErrorCode.INVALID_RECORD, message), recordErrors: [{ batchIndex, message }] };
  }
  return undefined;
}

/** Returned with a retriable error code, so that the producer resends the batch in a request with fewer batches. */
const budgetExhausted = 'earlier batches in this request exhausted the per-request decompression limit';

function validatePayload(bytes: Chunks, start: number, header: BatchHeader, options: ValidationOptions): RecordErrors {
  const walk = newRecordWalk(header);
  walkRecords(bytes, start, walk);
  return resultOf(walk, header, options) ?? runSteps(findRecordErrors(bytes.slice(start), header, options));
}

function* validatePayloadInSteps(
  payload: Chunks,
  header: BatchHeader,
  options: ValidationOptions,
): Steps<RecordErrors> {
  const walk = newRecordWalk(header);
  yield* walkRecordsInSteps(new PieceCursor(payload, 0), walk, bytesPerStep);
  return resultOf(walk, header, options) ?? (yield* findRecordErrors(payload, header, options));
}

/** Returns the result of a completed scan, or undefined if the records must be checked one by one. */
function resultOf(walk: RecordWalk, header: BatchHeader, options: ValidationOptions): RecordErrors | undefined {
  if (walk.failure !== undefined) {
    const { index: batchIndex, failure: message } = walk;
    const recordErrors = batchIndex < walk.recordCount ? [{ batchIndex, message }] : noErrors;
    return { error: ErrorCode.INVALID_RECORD, detail: message, recordErrors, maxTimestamp: -1 };
  }
  const appendTime = header.timestampType === 'LogAppendTime';
  const maxTimestamp = appendTime ? header.maxTimestamp : Math.max(-1, header.baseTimestamp + walk.maxTimestampDelta);
  const keysMissing = options.requireKeys && walk.sawNullKey;
  if (!keysMissing && (appendTime || areTimestampsValid(header.baseTimestamp, walk, options.timestampWindow))) {
    return { error: ErrorCode.NONE, detail: '', recordErrors: noErrors, maxTimestamp };
  }
  return undefined;
}

function areTimestampsValid(baseTimestamp: number, walk: RecordWalk, window: TimestampWindow | undefined): boolean {
  const min = baseTimestamp + walk.minTimestampDelta;
  const max = baseTimestamp + walk.maxTimestampDelta;
  if (walk.sawUnsafeTimestamp || min < minTimestamp || max > Number.MAX_SAFE_INTEGER) return false;
  return window === undefined || (min >= window.earliest && max <= window.latest);
}

/** Scans a batch that may have invalid keys or timestamps, and reports the index and reason of each invalid record. */
function* findRecordErrors(
  payload: Chunks,
  header: BatchHeader,
  { requireKeys, timestampWindow }: ValidationOptions,
): Steps<RecordErrors> {
  const cursor = new RecordCursor(payload.toBuffer(), header);
  const window = header.timestampType === 'LogAppendTime' ? undefined : timestampWindow;
  const recordErrors: RecordError[] = [];
  let badTimes = false;
  let maxTimestamp = -1;
  for (let batchIndex = 0; cursor.next(); batchIndex++) {
    if (batchIndex % recordsPerStep === 0) yield;
    const { timestamp } = cursor;
    const badTime = isBadTime(timestamp, window);
    const keyMissing = requireKeys && cursor.keyLength < 0;
    if (timestamp > maxTimestamp) maxTimestamp = timestamp;
    if (!badTime && !keyMissing) continue;
    badTimes ||= badTime;
    if (recordErrors.length === maxRecordErrors) continue;
    const message = badTime
      ? `timestamp ${timestamp} is outside the allowed range ${window?.earliest ?? minTimestamp} to ` +
        `${window?.latest ?? Number.MAX_SAFE_INTEGER}`
      : 'a record in a compacted topic must have a key';
    recordErrors.push({ batchIndex, message });
  }
  if (recordErrors.length === 0) return { error: ErrorCode.NONE, detail: '', recordErrors, maxTimestamp };
  const error = badTimes ? ErrorCode.INVALID_TIMESTAMP : ErrorCode.INVALID_RECORD;
  return { error, detail: recordErrors[0]?.message ?? '', recordErrors, maxTimestamp };
}

/** Returns true if a timestamp is invalid or outside the window. A missing timestamp (-1) is always accepted. */
function isBadTime(timestamp: number, window: TimestampWindow | undefined): boolean {
  if (timestamp === -1) return false;
  if (!(timestamp >= minTimestamp && timestamp <= Number.MAX_SAFE_INTEGER)) return true;
  return window !== undefined && (timestamp < window.earliest || timestamp > window.latest);
}

function rejected(error: ErrorCode, detail: string): RecordErrors {
  return { error, detail, recordErrors: noErrors, maxTimestamp: -1 };
}
