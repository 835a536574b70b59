/**
 * The verifications (KIP-890) of transactions that have no batch in the log yet. A verification starts before the
 * coordinator has checked the request, whose producer ID and epoch may be stale or forged. It therefore affects only
 * requests with the same producer ID, epoch and transaction protocol.
 */
import { getOrCreate, must, type Millis } from '@tidelog/base';
import type { BatchHeader } from '@tidelog/protocol';
import type { ExpiryClock } from '../expiry-clock.ts';
import type { VerificationGuard } from '../outcomes.ts';

type Producer = Pick<BatchHeader, 'producerId' | 'producerEpoch'>;

export interface VerificationStart extends Producer {
  readonly baseSequence: number;
  readonly supportsEpochBump: boolean;
  readonly wallNow: number;
}

/** The object itself is the guard that the append must present. */
export interface Verification extends Producer {
  readonly supportsEpochBump: boolean;
  readonly startedAt: number;
  lowestSequence: number;
}

/** Clients can send any producer ID, and no batch clears a verification that the coordinator has rejected. */
const maxVerifications = 10_000;
/**
 * The minimum age at which a verification expires. A short producer.id.expiration.ms must not remove one while its
 * request is in flight, because the producer would get the fatal error INVALID_TXN_STATE.
 */
const minAgeMs: Millis = 86_400_000;

export class PendingVerifications {
  /** Least recently used first. */
  readonly #all = new Set<Verification>();
  /** The inner maps use `keyOf`. */
  readonly #byProducerId = new Map<number, Map<number, Verification>>();

  start(batch: VerificationStart): VerificationGuard {
    const { producerId, producerEpoch, baseSequence, supportsEpochBump, wallNow } = batch;
    const ofProducer = getOrCreate(this.#byProducerId, producerId, () => new Map<number, Verification>());
    const verification = getOrCreate(ofProducer, keyOf(batch), () => {
      return { producerId, producerEpoch, supportsEpochBump, startedAt: wallNow, lowestSequence: baseSequence };
    });
    verification.lowestSequence = Math.min(verification.lowestSequence, baseSequence);
    this.#all.delete(verification);
    this.#all.add(verification);
    if (this.#all.size > maxVerifications) this.#delete(must(this.#all.values().next().value));
    return verification;
  }

  /** Returns the verification of a guard, if it is still pending and belongs to this producer. */
  find({ producerId, producerEpoch }: Producer, guard: VerificationGuard | undefined): Verification | undefined {
    const verification = guard as Verification | undefined;
    if (verification === undefined || !this.#all.has(verification)) return undefined;
    const isOwn = verification.producerId === producerId && verification.producerEpoch === producerEpoch;
    return isOwn ? verification : undefined;
  }

  /** Returns true if the producer is starting a transaction, and bumps its epoch for each one. */
  supportsEpochBump({ producerId, producerEpoch }: Producer): boolean {
    return this.#byProducerId.get(producerId)?.has(keyOf({ producerEpoch, supportsEpochBump: true })) === true;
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
    for (const verification of this.#all)
      if (clock.ageOf(verification.startedAt) >= Math.max(expirationMs, minAgeMs)) this.#delete(verification);
  }

  clear(): void {
    this.#all.clear();
    this.#byProducerId.clear();
  }

  #deleteWhere(producerId: number, hasEnded: (verification: Verification) => boolean): void {
    for (const verification of this.#byProducerId.get(producerId)?.values() ?? [])
      if (hasEnded(verification)) this.#delete(verification);
  }

  #delete(verification: Verification): void {
    const ofProducer = must(this.#byProducerId.get(verification.producerId));
    this.#all.delete(verification);
    ofProducer.delete(keyOf(verification));
    if (ofProducer.size === 0) this.#byProducerId.delete(verification.producerId);
  }
}

/** Distinguishes the verifications of one producer ID. */
function keyOf({
  producerEpoch,
  supportsEpochBump,
}: Pick<Verification, 'producerEpoch' | 'supportsEpochBump'>): number {
  return 2 * producerEpoch + (supportsEpochBump ? 1 : 0);
}
