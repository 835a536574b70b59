/**
 * The verifications (KIP-890) of the requests in flight. A verification starts before the coordinator has checked the
 * request, whose producer ID and epoch may be stale or forged. It therefore ends with its last request, and affects
 * only requests with the same producer ID, epoch and transaction protocol.
 */
import { getOrCreate } from '@tidelog/base';
import type { BatchHeader } from '@tidelog/protocol';
import type { VerificationGuard } from '../outcomes.ts';

type Producer = Pick<BatchHeader, 'producerId' | 'producerEpoch'>;

export interface VerificationStart extends Producer {
  readonly baseSequence: number;
  readonly supportsEpochBump: boolean;
}

export interface Verification extends VerificationGuard {
  readonly producerEpoch: number;
  readonly supportsEpochBump: boolean;
  lowestSequence: number;
  /** The number of `start` calls that have not been released. */
  requests: number;
}

export class PendingVerifications {
  /** The inner maps use `keyOf`. */
  readonly #byProducerId = new Map<number, Map<number, Verification>>();

  /** The number of producer IDs that have a verification. */
  get size(): number {
    return this.#byProducerId.size;
  }

  start({ producerId, producerEpoch, baseSequence, supportsEpochBump }: VerificationStart): VerificationGuard {
    const ofProducer = getOrCreate(this.#byProducerId, producerId, () => new Map<number, Verification>());
    const verification: Verification = getOrCreate(ofProducer, keyOf(producerEpoch, supportsEpochBump), () => ({
      producerEpoch,
      supportsEpochBump,
      lowestSequence: baseSequence,
      requests: 0,
      release: () => {
        if (--verification.requests === 0) this.#delete(producerId, verification);
      },
    }));
    verification.lowestSequence = Math.min(verification.lowestSequence, baseSequence);
    verification.requests++;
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

  /**
   * Ends the verification of the marker's transaction, but keeps that of any later one. If every transaction bumps the
   * producer epoch, the marker already has the epoch of the next transaction. A retried marker may be even older.
   */
  onMarker({ producerId, producerEpoch }: Producer): void {
    for (const one of this.#byProducerId.get(producerId)?.values() ?? []) {
      const isLater = one.supportsEpochBump ? one.producerEpoch >= producerEpoch : one.producerEpoch > producerEpoch;
      if (!isLater) this.#delete(producerId, one);
    }
  }

  clear(): void {
    this.#byProducerId.clear();
  }

  #get({ producerId, producerEpoch }: Producer, supportsEpochBump: boolean): Verification | undefined {
    return this.#byProducerId.get(producerId)?.get(keyOf(producerEpoch, supportsEpochBump));
  }

  #delete(producerId: number, verification: Verification): void {
    const ofProducer = this.#byProducerId.get(producerId);
    const key = keyOf(verification.producerEpoch, verification.supportsEpochBump);
    // After a marker, a later request can have started another verification with this key.
    if (ofProducer?.get(key) !== verification) return;
    ofProducer.delete(key);
    if (ofProducer.size === 0) this.#byProducerId.delete(producerId);
  }
}

function keyOf(producerEpoch: number, supportsEpochBump: boolean): number {
  return 2 * producerEpoch + (supportsEpochBump ? 1 : 0);
}
