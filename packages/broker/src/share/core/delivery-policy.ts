/** The rules that decide when, how often and with which other records a record is delivered to a share group. */
import type { ShareGroupConfig } from '@tidelog/config';
import { DeliveryState } from '@tidelog/coordinator';
import type { Millis, Random } from '@tidelog/core';
import { AcknowledgeType } from './acknowledgements.ts';
import type { RecordRange } from './record-ranges.ts';

/** The settings of the group and the topic that apply to a share-partition. */
export interface SharePartitionConfig extends ShareGroupConfig {
  /** The topic's share.deliver.at.timestamp. */
  readonly deliverAtTimestamp: boolean;
}

/** A backoff is extended by a random fraction of up to this size. */
const jitter = 0.2;

export class DeliveryPolicy {
  readonly config: SharePartitionConfig;
  readonly #random: Random;

  constructor(config: SharePartitionConfig, random: Random) {
    this.config = config;
    this.#random = random;
  }

  /** Returns true if a record with this timestamp must not be delivered yet. */
  isEarly(timestamp: Millis, wallNow: Millis): boolean {
    return this.config.deliverAtTimestamp && timestamp > wallNow;
  }

  isExhausted(deliveryCount: number): boolean {
    return deliveryCount >= this.config.deliveryCountLimit;
  }

  /** Returns the `DeliveryState` to which an acknowledgement leads. An expired lock counts as a release. */
  outcomeOf(acknowledgeType: number, deliveryCount: number): number {
    if (acknowledgeType === AcknowledgeType.ACCEPT) return DeliveryState.ACKNOWLEDGED;
    if (acknowledgeType === AcknowledgeType.GAP) return DeliveryState.ARCHIVED;
    if (acknowledgeType === AcknowledgeType.RELEASE && !this.isExhausted(deliveryCount)) return DeliveryState.AVAILABLE;
    return this.config.deadLetters === undefined ? DeliveryState.ARCHIVED : DeliveryState.ARCHIVING;
  }

  /** Returns how long a record waits after its delivery failed. */
  backoffMs(deliveryCount: number): Millis {
    const { retryBackoffMs, retryBackoffMaxMs } = this.config;
    if (retryBackoffMs === 0 || deliveryCount === 0) return 0;
    const backoffMs = retryBackoffMs * 2 ** (deliveryCount - 1) * (1 + jitter * this.#random.next());
    return Math.min(retryBackoffMaxMs, Math.round(backoffMs));
  }

  /**
   * Returns how many records of the range a response may contain, to the exclusion of all others, or Infinity if the
   * range needs no isolation. Records that keep failing are delivered in halves and finally alone, so that a record
   * that crashes its consumer does not use up the deliveries of its neighbors.
   */
  isolationLimit({ deliveryCount, deliverySize }: RecordRange): number {
    const { deliveryCountLimit } = this.config;
    if (deliveryCount < Math.max(2, Math.ceil(deliveryCountLimit / 2))) return Infinity;
    return this.isExhausted(deliveryCount + 1) ? 1 : Math.max(1, Math.floor(deliverySize / 2));
  }
}
