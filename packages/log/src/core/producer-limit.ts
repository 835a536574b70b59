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
const rememberedMax = 10_000;
/** A partition with at least this many producers may use only `crowdedShare` of the limit. */
const crowdedProducers = 100;
const crowdedShare = 0.9;

interface LimitedLog {
  readonly name: string;
  readonly producers: { readonly size: number };
}

interface RejectedBatch {
  readonly baseSequence: number;
  readonly at: Millis;
}

/** Recently rejected batches, in two generations of which the older one is dropped. */
class RejectedBatches {
  #recent = new Map<string, RejectedBatch>();
  #older = new Map<string, RejectedBatch>();

  add(key: string, { baseSequence }: BatchHeader, now: Millis): void {
    if (this.#recent.size >= rememberedMax) [this.#older, this.#recent] = [this.#recent, new Map()];
    this.#recent.set(key, { baseSequence, at: now });
  }

  hasEarlier(key: string, { baseSequence }: BatchHeader, now: Millis): boolean {
    const first = this.#recent.get(key) ?? this.#older.get(key);
    return first !== undefined && now - first.at < inFlightWindowMs && first.baseSequence < baseSequence;
  }
}

export class ProducerLimit {
  readonly #limit: StateLimit;
  /**
   * The first rejected batch of each producer in each partition. An unknown producer may start at any sequence number,
   * so a later batch would overtake the rejected one if capacity became available between the two.
   */
  readonly #byPartition = new RejectedBatches();
  /** A producer's batches with sequence 0 share an entry, because a new fleet sends one to each of many partitions. */
  readonly #byProducer = new RejectedBatches();

  constructor(limit: StateLimit) {
    this.#limit = limit;
  }

  /** Admits the first batch of a producer in the log, or returns a retriable error. */
  admit(log: LimitedLog, header: BatchHeader, now: Millis): Rejected | undefined {
    const share = log.producers.size < crowdedProducers ? 1 : crowdedShare;
    if (this.#limit.admit(1, now, share)) return undefined;
    if (header.baseSequence === 0) this.#byProducer.add(producerKeyOf(header), header, now);
    else this.#byPartition.add(keyOf(log, header), header, now);
    return overLimit(header);
  }

  /** Returns the same retriable error for a batch that may follow one that `admit` rejected. */
  checkOrder(log: LimitedLog, header: BatchHeader, now: Millis): Rejected | undefined {
    const key = keyOf(log, header);
    if (this.#byPartition.hasEarlier(key, header, now)) return overLimit(header);
    if (!this.#byProducer.hasEarlier(producerKeyOf(header), header, now)) return undefined;
    // If the producer was evicted from this partition, this is its first rejected batch here.
    this.#byPartition.add(key, header, now);
    return overLimit(header);
  }
}

function producerKeyOf({ producerId, producerEpoch }: BatchHeader): string {
  return `${producerId}/${producerEpoch}`;
}

function keyOf(log: LimitedLog, header: BatchHeader): string {
  return `${log.name}/${producerKeyOf(header)}`;
}

function overLimit({ producerId }: BatchHeader): Rejected {
  const detail =
    `producer ${producerId} is new to this partition, and the broker has reached max.producer.ids. Raise ` +
    'it, or reuse producer instances instead of creating new ones';
  // Every producer retries this error, whereas librdkafka fails the batch on THROTTLING_QUOTA_EXCEEDED.
  return { ...reject(ErrorCode.NOT_ENOUGH_REPLICAS, detail), isOverProducerLimit: true };
}
