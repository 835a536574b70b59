/**
 * Limits the producer state of all logs on a broker. A leader rejects the batches of a producer that is unknown to the
 * partition while the limit is reached. Known producers and replicated batches are never rejected; see ProducerBudget.
 *
 * The last tenth of the limit is reserved for partitions with few producers, so that an application that floods its own
 * topics with producer IDs does not lock out the others.
 *
 * An unknown producer may start at any sequence number, so its second batch could overtake a first one that was
 * rejected with a retriable error (KAFKA-15591). This class prevents that, both for the limit and for the broker's
 * other errors.
 */
import type { Millis, StateLimit, Uuid } from '@tidelog/base';
import { ErrorCode, type BatchHeader } from '@tidelog/protocol';
import { reject } from '../admission.ts';
import type { Rejected } from '../outcomes.ts';
import { sequenceDistance } from './producer-entry.ts';

/** How long after a rejection the producer's later batches may still be in flight. */
export const inFlightWindowMs: Millis = 30_000;
const expiryIntervalMs: Millis = 1000;
const rememberedMax = 20_000;
/** Each log may exceed `rememberedMax` by this many batches, so that a flood on one log cannot block another. */
const rememberedPerLog = 16;
/** The capacity for `onRejected`. Any client can use it up, so it must leave capacity for the limit's rejections. */
const reportedMax = rememberedMax / 2;
/** A partition with at least this many producers may use only `crowdedShare` of the limit. */
export const crowdedProducers = 100;
export const crowdedShare = 0.9;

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
  /** The first rejected batch of each producer in each partition, ordered by the time of the rejection. */
  readonly #rejected = new Map<string, RejectedBatch>();
  readonly #logs = new WeakMap<LimitedLog, LogRejections>();
  /** Counts the batches of `onRejected`, whose logs may not exist. */
  readonly #reported: LogRejections = { remembered: 0, overflowedAt: -Infinity };
  #expiredAt: Millis = -Infinity;

  constructor(limit: StateLimit) {
    this.#limit = limit;
  }

  /** Admits the first batch of a producer in the log, or returns a retriable error. */
  admit(log: LimitedLog, header: BatchHeader, now: Millis): Rejected | undefined {
    this.#forget(keyOf(log.name, header));
    const share = log.producers.size < crowdedProducers ? 1 : crowdedShare;
    return this.#limit.admit(1, now, share) ? undefined : this.#reject(log, header, now);
  }

  /**
   * Records that the broker has rejected a batch of an unknown producer with a retriable error. `name` is the log's
   * name or an `aliasOf` it. Later batches do not renew the entry, so it expires if the producer abandons the rejected
   * batch.
   */
  onRejected(name: string, header: BatchHeader, now: Millis): void {
    this.#expire(now);
    const key = keyOf(name, header);
    if (this.#overtakes(name, header)) return;
    const ofLog = this.#rejected.get(key)?.ofLog ?? this.#reported;
    this.#forget(key);
    if (ofLog === this.#reported && ofLog.remembered >= reportedMax) return;
    this.#rejected.set(key, { baseSequence: header.baseSequence, at: now, ofLog });
    ofLog.remembered++;
  }

  /**
   * Returns a retriable error for a batch that may follow a rejected one. After an overflow, that is any batch with a
   * sequence above 0, unless it is a retry: a producer retries its earliest batch first.
   */
  checkOrder(log: LimitedLog, header: BatchHeader, now: Millis, alias = log.name): Rejected | undefined {
    this.#expire(now);
    if (this.#overtakes(log.name, header) || this.#overtakes(alias, header)) return overtaking(header);
    if (this.#rejected.has(keyOf(log.name, header))) return undefined;
    const hasOverflowed = now - (this.#logs.get(log)?.overflowedAt ?? -Infinity) < inFlightWindowMs;
    return hasOverflowed && header.baseSequence > 0 ? this.#reject(log, header, now) : undefined;
  }

  #overtakes(name: string, header: BatchHeader): boolean {
    const rejected = this.#rejected.get(keyOf(name, header));
    return rejected !== undefined && sequenceDistance(rejected.baseSequence, header.baseSequence) > 0;
  }

  #reject(log: LimitedLog, header: BatchHeader, now: Millis): Rejected {
    const ofLog = this.#logs.get(log) ?? { remembered: 0, overflowedAt: -Infinity };
    this.#logs.set(log, ofLog);
    if (this.#rejected.size < rememberedMax || ofLog.remembered < rememberedPerLog) {
      this.#rejected.set(keyOf(log.name, header), { baseSequence: header.baseSequence, at: now, ofLog });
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

/**
 * Names a partition whose topic ID the broker cannot resolve yet. The broker cannot authorize such a batch, so the name
 * is valid on one connection only, and a client cannot use it to block another client's producer.
 */
export function aliasOf(connectionId: number, { topicId, partition }: { topicId: Uuid; partition: number }): string {
  return `${connectionId}/${topicId}/${partition}`;
}

function keyOf(name: string, { producerId, producerEpoch }: BatchHeader): string {
  return `${name}/${producerId}/${producerEpoch}`;
}

function overtaking({ producerId, baseSequence }: BatchHeader): Rejected {
  return retryLater(`producer ${producerId} must retry an earlier, rejected batch before sequence ${baseSequence}`);
}

function overLimit({ producerId }: BatchHeader): Rejected {
  return retryLater(
    `producer ${producerId} is new to this partition, and the broker has reached max.producer.ids. Raise ` +
      'it, or reuse producer instances instead of creating new ones',
  );
}

function retryLater(detail: string): Rejected {
  // Every producer retries this error, whereas librdkafka fails the batch on THROTTLING_QUOTA_EXCEEDED.
  return { ...reject(ErrorCode.NOT_ENOUGH_REPLICAS, detail), isOverProducerLimit: true };
}
