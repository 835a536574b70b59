/**
 * The batches of one partition: those that wait, and those that are on their way. Whatever happens to one of them, the
 * broker gets them in the order in which their records were accepted.
 *
 *   waiting ──next, sent──▶ in flight ──settled──▶ delivered | given up
 *      ▲                        └─ to be sent again ─▶ returned
 *      └─────── when nothing is in flight, in order ──────┘
 *
 * Sequence numbers are what a broker knows repetitions and gaps by (KIP-98). They are given once and kept over all
 * attempts, since the broker may have taken a batch whose answer was lost. Only when it says that the first batch of
 * all does not follow what it has, which means that it never took it, all begin again under a new epoch.
 *
 * A broker that knows nothing of a producer takes whatever comes first for the beginning. So the first batch goes
 * alone: were it rejected (it may be too large), the second would be in the log before it.
 */
import { assert, type Millis } from '@tidelog/core';
import type { Batch, Identity } from './batch.ts';

/** A batch is not in the log yet and may be sent again. */
export type Again =
  /** As it was. */
  | 'same'
  /** The broker does not know this producer, or has records of it missing. */
  | 'newEpoch';

const maxSequence = 0x8000_0000;
const maxEpoch = 32_766;
/** Brokers forget a producer that is silent for producer.id.expiration.ms, a day by default. */
const knownForMs: Millis = 600_000;
/** What a batch may begin with that may stay small. */
const expectedBytesMax = 64 * 1024;

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  /** In order; only the last may be open. */
  readonly #waiting: Batch[] = [];
  /** In order, too. */
  readonly #inFlight: Batch[] = [];
  readonly #returned: Batch[] = [];
  #sentTo = -1;
  /** Until then the broker is sure to know the sequence numbers that it had last. */
  #knownUntil: Millis = -Infinity;
  #needsEpoch = false;
  #identity: Identity | undefined;
  #nextSequence = 0;
  #notBefore: Millis = -Infinity;
  #failures = 0;
  #nextOrdinal = 0;
  #spentId = -1;
  #expectedBytes = 0;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  /** All that are not settled. */
  get batches(): readonly Batch[] {
    return [...this.#inFlight, ...this.#returned, ...this.#waiting];
  }

  get isEmpty(): boolean {
    return this.#waiting.length + this.#inFlight.length + this.#returned.length === 0;
  }

  /** Attempts in a row that failed. */
  get failures(): number {
    return this.#failures;
  }

  /** The batch that still takes records, if there is one. */
  get open(): Batch | undefined {
    const last = this.#waiting.at(-1);
    return last?.isOpen === true ? last : undefined;
  }

  /** About what the next batch will hold: a little more than the last one that was sent. */
  get expectedBytes(): number {
    return this.#expectedBytes;
  }

  add(batch: Batch): void {
    this.open?.close();
    batch.ordinal = this.#nextOrdinal++;
    this.#waiting.push(batch);
  }

  /** The next batch to send, whether or not it is time for it. */
  get head(): Batch | undefined {
    return this.#waiting[0];
  }

  /** Whether it waits after a failure. Where another broker leads by now there is nothing to wait for. */
  isHeldBack(leader: number | undefined, now: Millis): boolean {
    return now < this.#notBefore && leader === this.#sentTo;
  }

  /** Whether the head may be sent to this broker, as far as order is concerned. */
  maySend(nodeId: number, now: Millis): boolean {
    if (this.#waiting.length === 0 || this.#returned.length > 0) return false;
    // What is on its way to a former leader may still arrive there.
    return this.#inFlight.length === 0 || (this.#sentTo === nodeId && now < this.#knownUntil);
  }

  /** Whether it has used up all epochs of a producer id, so that it needs another id before it can go on. */
  hasSpent({ producerId }: Identity): boolean {
    return this.#spentId === producerId;
  }

  /** When the wait after a failure is over. */
  get notBefore(): Millis {
    return this.#notBefore;
  }

  /** Takes the head out to be sent. `identity` is the producer's; undefined for one that is not idempotent. */
  send(nodeId: number, identity: Identity | undefined): Batch {
    const batch = this.#waiting.shift();
    assert(batch !== undefined, 'nothing to send');
    batch.close();
    batch.attempts++;
    this.#expectedBytes = Math.min(Math.ceil(batch.byteLength * 1.1), expectedBytesMax);
    this.#sentTo = nodeId;
    if (identity !== undefined && batch.sequence < 0) this.#number(batch, identity);
    this.#inFlight.push(batch);
    return batch;
  }

  /** It is in the log, or given up: either way it is not sent again. */
  settled(batch: Batch, { delivered }: { readonly delivered: boolean }): void {
    this.#land(batch);
    if (delivered) {
      this.#failures = 0;
      this.#knownUntil = batch.createdAt + knownForMs;
    }
    this.#restore();
  }

  /** It is not in the log, or nobody knows. */
  failed(batch: Batch, again: Again, notBefore: Millis): void {
    if (again === 'newEpoch' && this.isNext(batch)) this.#needsEpoch = true;
    this.#land(batch);
    this.#returned.push(batch);
    this.#notBefore = Math.max(this.#notBefore, notBefore);
    this.#restore();
  }

  /** Whether a batch in flight follows what the log has; else an earlier one that is sent again explains a gap. */
  isNext(batch: Batch): boolean {
    return this.#returned.length === 0 && this.#inFlight[0] === batch;
  }

  /** Replaces a batch that is too large by smaller ones with the same records. */
  split(batch: Batch, parts: readonly Batch[]): void {
    this.#land(batch);
    let { sequence } = batch;
    for (const part of parts) {
      part.ordinal = batch.ordinal;
      part.identity = batch.identity;
      part.sequence = sequence;
      if (sequence >= 0) sequence = (sequence + part.count) % maxSequence;
    }
    this.#returned.push(...parts);
    this.#restore();
  }

  /** Takes out batches that were not delivered by a time; those in flight are left until their request ends. */
  expire(isDue: (batch: Batch) => boolean): Batch[] {
    const due: Batch[] = [];
    while (this.#waiting[0] !== undefined && isDue(this.#waiting[0])) due.push(this.#waiting.shift() as Batch);
    return due;
  }

  /** Takes everything out that is not in flight. */
  clear(): Batch[] {
    return [...this.#returned.splice(0), ...this.#waiting.splice(0)];
  }

  #number(batch: Batch, identity: Identity): void {
    const known = this.#identity;
    if (known?.producerId !== identity.producerId) this.#knownUntil = -Infinity;
    // A transactional producer gets a higher epoch from its coordinator, an idempotent one raises its own here.
    if (known === undefined || known.producerId !== identity.producerId || known.epoch < identity.epoch) {
      this.#identity = identity;
      this.#nextSequence = 0;
    }
    batch.identity = this.#identity ?? identity;
    batch.sequence = this.#nextSequence;
    this.#nextSequence = (this.#nextSequence + batch.count) % maxSequence;
  }

  #land(batch: Batch): void {
    const at = this.#inFlight.indexOf(batch);
    assert(at >= 0, 'a batch that is not in flight');
    this.#inFlight.splice(at, 1);
  }

  /** Once nothing is in flight, what has to be sent again is in front, in the order it had. */
  #restore(): void {
    if (this.#inFlight.length > 0 || this.#returned.length === 0) return;
    this.#failures++;
    this.#waiting.unshift(...this.#returned.splice(0).toSorted((one, other) => one.ordinal - other.ordinal));
    if (this.#needsEpoch) this.#beginAgain();
  }

  /** The log takes a higher epoch from sequence 0 on, and nothing of the lower one any more. */
  #beginAgain(): void {
    this.#needsEpoch = false;
    this.#knownUntil = -Infinity;
    this.#nextSequence = 0;
    const { producerId, epoch } = this.#identity as Identity;
    if (epoch < maxEpoch) this.#identity = { producerId, epoch: epoch + 1 };
    else this.#spentId = producerId;
    for (const batch of this.#waiting) batch.sequence = -1;
  }
}
