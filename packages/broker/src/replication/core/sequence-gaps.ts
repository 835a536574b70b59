/**
 * Masks OUT_OF_ORDER_SEQUENCE_NUMBER when the sequence gap was probably caused by a retriable rejection.
 *
 * An idempotent producer has up to five batches in flight. If one is rejected for a transient reason (disk full, too
 * few in-sync replicas) and the condition then clears, the following batches have a sequence gap.
 * OUT_OF_ORDER_SEQUENCE_NUMBER would be accurate, but librdkafka reacts by bumping its producer epoch for all
 * partitions. If a batch on another partition had timed out after reaching the log, its retry would then be appended as
 * a duplicate. To avoid this, the following batches get the same error as the rejected batch, and the producer retries
 * them in order.
 */
import type { Millis } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';

/** How long after a rejection the broker expects batches that the producer sent before it saw the error. */
const inFlightWindowMs: Millis = 10_000;

export class SequenceGaps {
  #error: ErrorCode = ErrorCode.NONE;
  #until: Millis = -Infinity;

  /** Records a batch's error and returns the error to report to the producer. */
  mapError(error: ErrorCode, now: Millis): ErrorCode {
    if (error === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return now < this.#until ? this.#error : error;
    if (!retriableErrors.has(error)) return error;
    this.#error = error;
    this.#until = now + inFlightWindowMs;
    return error;
  }
}

const retriableErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
]);
