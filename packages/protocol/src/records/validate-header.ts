/**
 * Validates the header of a produced batch before its records are read. Sequence numbers and the allowed codecs are
 * checked elsewhere.
 *
 * The caller must verify the CRC after `validateClientFrame` and before `validateClientHeader`. This order ensures that
 * a batch corrupted in transit fails with CORRUPT_MESSAGE, which clients retry.
 */
import { ErrorCode } from '../errors.ts';
import { attributeBits, batchHeaderLength, type BatchHeader } from './batch-header.ts';
import { isGapBatch, maxOffsetsPerBatch, unusedOffsetsOf } from './offset-gaps.ts';

export interface BatchError {
  readonly error: ErrorCode;
  readonly detail: string;
}

export interface OffsetRules {
  /** True if a batch may have fewer records than offsets (message.offset.gaps.enable). */
  readonly allowsOffsetGaps?: boolean;
}

export interface HeaderLimits {
  /** The number of bytes that the client sent for the partition, including the batch header. */
  readonly available: number;
  /** The maximum size of a batch in bytes (max.message.bytes). */
  readonly maxMessageBytes: number;
}

/**
 * Checks the header fields that the CRC does not cover. Returns undefined if the bytes are exactly one complete batch
 * and those fields are valid, and the error otherwise.
 */
export function validateClientFrame(header: BatchHeader, limits: HeaderLimits): BatchError | undefined {
  if (header.magic !== 2) return invalid(`unsupported record format (magic ${header.magic}): only magic 2 is accepted`);
  if (header.sizeInBytes < batchHeaderLength || header.sizeInBytes > limits.available) {
    const detail = `invalid batch size ${header.sizeInBytes}: ${limits.available} bytes were received`;
    return { error: ErrorCode.CORRUPT_MESSAGE, detail };
  }
  if (header.sizeInBytes < limits.available)
    return invalid('a Produce request must have exactly one record batch per partition');
  if (header.sizeInBytes > limits.maxMessageBytes) {
    const detail = `batch size ${header.sizeInBytes} exceeds max.message.bytes (${limits.maxMessageBytes})`;
    return { error: ErrorCode.MESSAGE_TOO_LARGE, detail };
  }
  if (header.baseOffset !== 0) return invalid(`a produced batch must have base offset 0, not ${header.baseOffset}`);
  return undefined;
}

/** Checks the header fields that the CRC covers. Returns undefined if they are valid for a produced batch. */
export function validateClientHeader(header: BatchHeader, rules: OffsetRules = {}): BatchError | undefined {
  return validateCounts(header, rules) ?? validateProducer(header) ?? validateAttributes(header);
}

/** Checks that the record count matches the last offset delta, unless the batch may skip offsets. */
export function validateCounts(header: BatchHeader, { allowsOffsetGaps }: OffsetRules): BatchError | undefined {
  const { recordCount, lastOffsetDelta } = header;
  const skipsOffsets = recordCount >= 0 && unusedOffsetsOf(header) > 0;
  if (skipsOffsets && allowsOffsetGaps === true) return validateGaps(header);
  const hint = skipsOffsets ? ' (message.offset.gaps.enable is false)' : '';
  if (recordCount <= 0) {
    return invalid(`invalid record count ${recordCount}: a batch must have at least one record${hint}`);
  }
  if (lastOffsetDelta !== recordCount - 1) {
    return invalid(`last offset delta ${lastOffsetDelta} does not match the record count ${recordCount}${hint}`);
  }
  return undefined;
}

function validateGaps(header: BatchHeader): BatchError | undefined {
  const offsetCount = header.lastOffsetDelta + 1;
  if (offsetCount > maxOffsetsPerBatch)
    return invalid(`the batch spans ${offsetCount} offsets, but the maximum is ${maxOffsetsPerBatch}`);
  if (header.isTransactional) return invalid('a transactional batch cannot skip offsets');
  if (header.recordCount > 0) return undefined;
  if (isGapBatch(header) && header.maxTimestamp === -1 && header.codec === 'none') return undefined;
  return invalid('an empty batch must have a base timestamp, a maximum timestamp of -1 and no compression');
}

function validateProducer({
  producerId,
  producerEpoch,
  baseSequence,
  isTransactional,
}: BatchHeader): BatchError | undefined {
  if (producerId < -1 || !Number.isSafeInteger(producerId)) return invalid(`invalid producer ID ${producerId}`);
  if (producerId >= 0 && producerEpoch < 0)
    return invalid(`invalid epoch ${producerEpoch} for producer ID ${producerId}`);
  if (producerId >= 0 && baseSequence < 0)
    return invalid(`invalid base sequence ${baseSequence} for producer ID ${producerId}`);
  if (producerId < 0 && isTransactional) return invalid('a transactional batch must have a producer ID');
  return undefined;
}

function validateAttributes(header: BatchHeader): BatchError | undefined {
  if (header.codec === 'unknown') {
    return {
      error: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      detail: `unknown compression codec ${header.attributes & attributeBits.codec}`,
    };
  }
  if (header.isControl) return invalid('clients cannot produce control batches');
  if (header.hasDeleteHorizon) return invalid('a produced batch must not have a delete horizon');
  if (header.timestampType === 'LogAppendTime') {
    return {
      error: ErrorCode.INVALID_TIMESTAMP,
      detail: 'a produced batch must use timestamp type CreateTime, not LogAppendTime',
    };
  }
  return validateTimestamps(header);
}

/**
 * The earliest supported timestamp, which is also the earliest JavaScript Date. It leaves enough of the safe integer
 * range for compaction to express the timestamp relative to a delete horizon.
 */
export const minTimestamp = -8_640_000_000_000_000;

/** Checks that both header timestamps are safe integers from `minTimestamp` on. */
export function validateTimestamps({ baseTimestamp, maxTimestamp }: BatchHeader): BatchError | undefined {
  if (Number.isSafeInteger(baseTimestamp) && baseTimestamp >= minTimestamp) {
    if (Number.isSafeInteger(maxTimestamp) && maxTimestamp >= minTimestamp) return undefined;
  }
  return {
    error: ErrorCode.INVALID_TIMESTAMP,
    detail: `invalid batch timestamps: base ${baseTimestamp}, maximum ${maxTimestamp}`,
  };
}

function invalid(detail: string): BatchError {
  return { error: ErrorCode.INVALID_RECORD, detail };
}
