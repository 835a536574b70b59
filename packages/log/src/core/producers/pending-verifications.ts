/**
 * The verifications (KIP-890) of transactions that have no batch in the log yet. A verification starts before the
 * coordinator has checked the request, whose producer epoch may be stale or forged, so each epoch has its own. It
 * outlasts a failed request, which keeps the producer's next batch from overtaking the rejected one.
 */
import { getOrCreate, must, type Millis } from '@tidelog/base';
import type { BatchHeader } from '@tidelog/protocol';
import type { ExpiryClock } from '../expiry-clock.ts';
import { LruList, type LruNode } from '../lru-list.ts';
import type { VerificationGuard } from '../outcomes.ts';

type Producer = Pick<BatchHeader, 'producerId' | 'producerEpoch'>;

export interface VerificationStart extends Producer {
  readonly baseSequence: number;
  readonly supportsEpochBump: boolean;
  readonly wallNow: number;
}

/** The object itself is the guard that the append must present. */
export interface Verification extends Producer, VerificationGuard, LruNode<Verification> {
  readonly supportsEpochBump: boolean;
  readonly startedAt: number;
  readonly owner: PendingVerifications;
  readonly limit: VerificationLimit;
  lowestSequence: number;
  isEvicted: boolean;
}

/** They take about 20 MiB of heap. */
export const maxVerifications = 50_000;
/**
 * The minimum age at which a verification expires. A short producer.id.expiration.ms must not remove one while its
 * request is in flight, because the producer would get the fatal error INVALID_TXN_STATE.
 */
const minAgeMs: Millis = 86_400_000;

/**
 * Limits the verifications of all logs on a broker by evicting the least recently used. Clients can send any producer
 * ID, and no batch ends a verification that the coordinator has rejected.
 */
export class VerificationLimit {
  readonly #list = new LruList<Verification>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  onStarted(verification: Verification, { isNew }: { readonly isNew: boolean }): void {
    this.#list.touch(verification);
    if (isNew) this.#size++;
    for (const oldest of this.#list) {
      if (this.#size <= maxVerifications) return;
      oldest.isEvicted = true;
      oldest.owner.delete(oldest);
    }
  }

  onDeleted(verification: Verification): void {
    this.#list.remove(verification);
    this.#size--;
  }
}

export class PendingVerifications {
  /** The inner maps use `keyOf`. */
  readonly #byProducerId = new Map<number, Map<number, Verification>>();

  /** The number of producer IDs that have a verification. */
  get size(): number {
    return this.#byProducerId.size;
  }

  start(batch: VerificationStart, limit: VerificationLimit): VerificationGuard {
    const { producerId, producerEpoch, baseSequence, supportsEpochBump, wallNow } = batch;
    const ofProducer = getOrCreate(this.#byProducerId, producerId, () => new Map<number, Verification>());
    const key = keyOf(producerEpoch, supportsEpochBump);
    const isNew = !ofProducer.has(key);
    const verification = getOrCreate(ofProducer, key, () => ({
      producerId,
      producerEpoch,
      supportsEpochBump,
      startedAt: wallNow,
      owner: this,
      limit,
      lowestSequence: baseSequence,
      isEvicted: false,
      older: undefined,
      newer: undefined,
    }));
    verification.lowestSequence = Math.min(verification.lowestSequence, baseSequence);
    limit.onStarted(verification, { isNew });
    return verification;
  }

  /** Returns the verification of a guard, if it is still pending and belongs to this producer. */
  find(producer: Producer, guard: VerificationGuard | undefined): Verification | undefined {
    if (guard === undefined) return undefined;
    return [this.#get(producer, true), this.#get(producer, false)].find((one) => one === guard);
  }

  /** Returns true if the producer is starting a transaction, and bumps its epoch for each one. */
  supportsEpochBump(producer: Producer): boolean {
    return this.#get(producer, true) !== undefined;
  }

  /** Called for the first batch of a transaction. */
  onOpened({ producerId, producerEpoch }: Producer): void {
    this.#deleteWhere(producerId, (one) => one.producerEpoch <= producerEpoch);
  }

  /**
   * Ends the verification of the marker's transaction, but keeps that of any later one. If every transaction bumps the
   * producer epoch, the marker already has the epoch of the next transaction. A retried marker may be even older.
   */
  onMarker({ producerId, producerEpoch }: Producer): void {
    this.#deleteWhere(producerId, (one) => {
      return one.producerEpoch < producerEpoch || (one.producerEpoch === producerEpoch && !one.supportsEpochBump);
    });
  }

  expire(clock: ExpiryClock, expirationMs: Millis): void {
    const hasExpired = (one: Verification): boolean => clock.ageOf(one.startedAt) >= Math.max(expirationMs, minAgeMs);
    for (const producerId of this.#byProducerId.keys()) this.#deleteWhere(producerId, hasExpired);
  }

  clear(): void {
    for (const producerId of this.#byProducerId.keys()) this.#deleteWhere(producerId, () => true);
  }

  /** The verification must be pending. */
  delete(verification: Verification): void {
    const { producerId, producerEpoch, supportsEpochBump, limit } = verification;
    const ofProducer = must(this.#byProducerId.get(producerId));
    ofProducer.delete(keyOf(producerEpoch, supportsEpochBump));
    if (ofProducer.size === 0) this.#byProducerId.delete(producerId);
    limit.onDeleted(verification);
  }

  #get({ producerId, producerEpoch }: Producer, supportsEpochBump: boolean): Verification | undefined {
    return this.#byProducerId.get(producerId)?.get(keyOf(producerEpoch, supportsEpochBump));
  }

  #deleteWhere(producerId: number, hasEnded: (verification: Verification) => boolean): void {
    for (const verification of this.#byProducerId.get(producerId)?.values() ?? [])
      if (hasEnded(verification)) this.delete(verification);
  }
}

function keyOf(producerEpoch: number, supportsEpochBump: boolean): number {
  return 2 * producerEpoch + (supportsEpochBump ? 1 : 0);
}
