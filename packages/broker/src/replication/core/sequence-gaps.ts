/**
 * What a producer hears of a batch that comes with a gap in its sequence because one before it was rejected for now.
 *
 * An idempotent producer has up to five batches under way. One is rejected (no room, too few in-sync replicas), and
 * by the time the next ones are looked at they could be had: OUT_OF_ORDER_SEQUENCE_NUMBER would be true. But
 * librdkafka raises its producer epoch then, for all partitions: what has timed out in another one and stands in its
 * log is appended a second time, under a sequence that nobody knows. So the batches behind a rejected one are rejected
 * as it was, and the producer repeats them in order.
 */
import type { Millis } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';

/** How long batches that were sent before their producer heard of a rejection may be under way. */
const underWayMs: Millis = 10_000;

export class SequenceGaps {
  #error: ErrorCode = ErrorCode.NONE;
  #until: Millis = -Infinity;

  /** The error to answer instead of that of a rejected batch. */
  judge(error: ErrorCode, now: Millis): ErrorCode {
    if (error === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return now < this.#until ? this.#error : error;
    if (!rejectedForNow.has(error)) return error;
    this.#error = error;
    this.#until = now + underWayMs;
    return error;
  }
}

const rejectedForNow: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
]);
