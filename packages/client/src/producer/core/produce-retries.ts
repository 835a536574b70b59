/** Decides whether, when and in what form a failed batch is sent again. */
import { Chunks, must, type Backoff, type Millis, type Random } from '@tidelog/base';
import { ErrorCode, isRetriable, recordsOf } from '@tidelog/protocol';
import { RetryBackoff } from '../../cluster/core/backoff.ts';
import { Batch, sizeMargin } from './batch.ts';

type ProduceOutcome =
  | 'delivered'
  /** A retriable error: resend the same batch. */
  | 'retry'
  /**
   * The broker no longer has the producer's preceding sequence numbers, so resend the batch under a new epoch. See
   * `PartitionQueue`.
   */
  | 'newEpoch'
  /** The broker may accept parts of the batch, so split it. */
  | 'split'
  | 'rejected';

/**
 * Classifies the error code that a Produce response returns for a batch.
 *
 * `groupCount` is the number of atomic groups in the batch, if it has any.
 */
export function produceOutcome(errorCode: number, recordCount: number, groupCount?: number): ProduceOutcome {
  switch (errorCode) {
    case ErrorCode.NONE:
    // An earlier attempt already wrote the batch.
    case ErrorCode.DUPLICATE_SEQUENCE_NUMBER:
      return 'delivered';
    case ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER:
    case ErrorCode.UNKNOWN_PRODUCER_ID:
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return 'newEpoch';
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
      return (groupCount ?? recordCount) > 1 ? 'split' : 'rejected';
    // An invalid record must fail only its own atomic group.
    case ErrorCode.INVALID_RECORD:
    case ErrorCode.INVALID_TIMESTAMP:
      return (groupCount ?? 0) > 1 ? 'split' : 'rejected';
    default:
      return isRetriable(errorCode) ? 'retry' : 'rejected';
  }
}

/** A leader election usually takes tens of milliseconds, so the first refreshes follow each other closely. */
const electionBackoff: Backoff = { baseMs: 10, maxMs: 100 };
/** The backoff starts over when the producer has not needed a refresh for this long. */
const resetAfterMs: Millis = 1000;

/** The delay between the metadata refreshes of a producer that is waiting for a partition leader. */
export class RefreshBackoff {
  readonly #backoff: RetryBackoff;
  #resetsAt: Millis = -Infinity;

  /** If the application has set `retryBackoffMs` (retry.backoff.ms), every delay has that length, before jitter. */
  constructor(random: Random, retryBackoffMs: Millis | undefined) {
    const backoff = retryBackoffMs === undefined ? electionBackoff : { baseMs: retryBackoffMs, maxMs: retryBackoffMs };
    this.#backoff = new RetryBackoff(random, backoff);
  }

  /** Counts a refresh that completed at `now` and returns the delay before the next one. */
  next(now: Millis): Millis {
    if (now >= this.#resetsAt) this.#backoff.reset();
    const delayMs = this.#backoff.next();
    this.#resetsAt = now + delayMs + resetAfterMs;
    return delayMs;
  }
}

/**
 * Splits a batch that is too large for its topic or link. The client does not know the topic's max.message.bytes, so
 * the default is two halves. A batch of atomic groups is split only between two groups.
 */
export function splitBatch(batch: Batch, maxParts = 2): Batch[] {
  const { groupStarts, createdAt, codec, byteLength } = batch;
  const units = groupStarts?.length ?? batch.count;
  const length = Math.min(units, maxParts);
  const ends = Array.from({ length: length - 1 }, (_, index) => {
    const unit = ((index + 1) * units) / length;
    return groupStarts?.[Math.floor(unit)] ?? Math.ceil(unit);
  });
  const starts = new Set(groupStarts);
  const parts = Array.from(
    { length },
    () => new Batch(createdAt, codec, Math.ceil((sizeMargin * byteLength) / length)),
  );
  const receipts = new Map(batch.receipts.map(({ index, receipt }) => [index, receipt]));
  let index = 0;
  let partIndex = 0;
  for (const { key, value, headers, timestamp } of recordsOf(Chunks.of(batch.toBytes(false)))) {
    if (index === ends[partIndex]) partIndex++;
    const part = must(parts[partIndex]);
    const pairs = headers.map((header) => [header.key, header.value] as const);
    const atomic = starts.has(index) ? 'first' : undefined;
    part.append({ key, value, headers: pairs, timestamp, atomic }, Infinity, receipts.get(index));
    index++;
  }
  batch.delegateTo(parts);
  for (const part of parts) part.close();
  return parts;
}
