/**
 * Limits the producer state of all logs on a broker. A leader rejects the batches of a producer that is unknown to the
 * partition while the limit is reached. Known producers and replicated batches are never rejected.
 *
 * The last tenth of the limit is reserved for partitions with few producers, so that an application that floods its own
 * topics with producer IDs does not lock out the others.
 */
import type { Millis, StateLimit } from '@tidelog/core';
import { ErrorCode, type BatchHeader } from '@tidelog/protocol';
import { reject } from './admission.ts';
import type { Rejected } from './outcomes.ts';

/** How long after a rejection the producer's later batches may still be in flight. */
const inFlightWindowMs: Millis = 30_000;
const expiryIntervalMs: Millis = 1000;
const rememberedMax = 20_000;
/** Each log may exceed `rememberedMax` by this many batches, so that a flood on one log cannot block another. */
const rememberedPerLog = 16;
/** A partition with at least this many producers may use only `crowdedShare` of the limit. */
const crowdedProducers = 100;
const crowdedShare = 0.9;

interface LimitedLog {
  readonly name: string;
  readonly producers: { readonly size: number };
}

interface LogRejections {
  remembered: number;
  /** The time of the latest rejection that there was no capacity to remember. */
  overflowedAt: Millis;
}

interface RejectedBatch {
  readonly baseSequence: number;
  readonly at: Millis;
  readonly ofLog: LogRejections;
}

export class ProducerLimit {
  readonly #limit: StateLimit;
  /**
   * The first rejected batch of each producer in each partition. An unknown producer may start at any sequence number,
   * so a later batch would overtake the rejected one if capacity became available between the two.
   */
  readonly #rejected = new Map<string, RejectedBatch>();
  readonly #logs = new WeakMap<LimitedLog, LogRejections>();
  #expiredAt: Millis = -Infinity;

  constructor(limit: StateLimit) {
    this.#limit = limit;
  }

  /** Admits the first batch of a producer in the log, or returns a retriable error. */
  admit(log: LimitedLog, header: BatchHeader, now: Millis): Rejected | undefined {
    this.#forget(keyOf(log, header));
    const share = log.producers.size < crowdedProducers ? 1 : crowdedShare;
    return this.#limit.admit(1, now, share) ? undefined : this.#reject(log, header, now);
  }

  /**
   * Returns the same retriable error for a batch that may follow one that `admit` rejected. After an overflow, that is
   * any batch with a sequence above 0, unless it is a retry: a producer retries its earliest batch first.
   */
  checkOrder(log: LimitedLog, header: BatchHeader, now: Millis): Rejected | undefined {
    this.#expire(now);
    const first = this.#rejected.get(keyOf(log, header));
    if (first !== undefined) return first.baseSequence < header.baseSequence ? overLimit(header) : undefined;
    const hasOverflowed = now - (this.#logs.get(log)?.overflowedAt ?? -Infinity) < inFlightWindowMs;
    return hasOverflowed && header.baseSequence > 0 ? this.#reject(log, header, now) : undefined;
  }

  #reject(log: LimitedLog, header: BatchHeader, now: Millis): Rejected {
    const ofLog = this.#logs.get(log) ?? { remembered: 0, overflowedAt: -Infinity };
    this.#logs.set(log, ofLog);
    if (this.#rejected.size < rememberedMax || ofLog.remembered < rememberedPerLog) {
      this.#rejected.set(keyOf(log, header), { baseSequence: header.baseSequence, at: now, ofLog });
      ofLog.remembered++;
    } else ofLog.overflowedAt = now;
    return overLimit(header);
  }

  #forget(key: string): void {
    const batch = this.#rejected.get(key);
    if (batch === undefined) return;
    batch.ofLog.remembered--;
    this.#rejected.delete(key);
  }

  #expire(now: Millis): void {
    if (now - this.#expiredAt < expiryIntervalMs) return;
    this.#expiredAt = now;
    for (const [key, { at }] of this.#rejected) {
      if (now - at < inFlightWindowMs) return;
      this.#forget(key);
    }
  }
}

function keyOf(log: LimitedLog, { producerId, producerEpoch }: BatchHeader): string {
  return `${log.name}/${producerId}/${producerEpoch}`;
}

function overLimit({ producerId }: BatchHeader): Rejected {
  const detail =
    `producer ${producerId} is new to this partition, and the broker has reached max.producer.ids. Raise ` +
    'it, or reuse producer instances instead of creating new ones';
  // Every producer retries this error, whereas librdkafka fails the batch on THROTTLING_QUOTA_EXCEEDED.
  return { ...reject(ErrorCode.NOT_ENOUGH_REPLICAS, detail), isOverProducerLimit: true };
}
