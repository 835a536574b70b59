/** The rules that decide when, how often and with which other records a record is delivered to a share group. */
import type { GroupConfigValues } from '@tidelog/config';
import { DeliveryState } from '@tidelog/coordinator';
import type { Millis, Random } from '@tidelog/base';
import { AcknowledgeType } from './acknowledgements.ts';
import type { RecordRange } from './record-ranges.ts';

/** The settings of the group that apply to a share-partition. */
export interface SharePartitionConfig extends GroupConfigValues {
  /** True if nobody has set share.delivery.count.limit. It then finishes a record only once that is fully copied. */
  readonly isLimitImplicit?: boolean;
}

/** The delivery count is a 16-bit integer on the wire, so it stays at this value. */
export const maxDeliveryCount = 32_767;

/** Returns the number of failed deliveries after which a record is finished, or Infinity. */
export function deliveryLimitOf(config: SharePartitionConfig): number {
  const keepsCopies =
    config['errors.deadletterqueue.topic.name'] !== '' && config['errors.deadletterqueue.copy.record.enable'];
  return config.isLimitImplicit === true && !keepsCopies ? Infinity : config['share.delivery.count.limit'];
}

export function isReadCommitted(config: SharePartitionConfig): boolean {
  return config['share.isolation.level'] === 'read_committed';
}

/** The maximum jitter that is added to a backoff, as a fraction of the backoff. */
const jitter = 0.2;

export class DeliveryPolicy {
  readonly config: SharePartitionConfig;
  readonly #random: Random;

  constructor(config: SharePartitionConfig, random: Random) {
    this.config = config;
    this.#random = random;
  }

  isExhausted(deliveryCount: number): boolean {
    return deliveryCount >= deliveryLimitOf(this.config);
  }

  /** Returns the `DeliveryState` to which an acknowledgement leads. An expired lock counts as a release. */
  outcomeOf(acknowledgeType: number, deliveryCount: number): number {
    if (acknowledgeType === AcknowledgeType.ACCEPT) return DeliveryState.ACKNOWLEDGED;
    if (acknowledgeType === AcknowledgeType.GAP) return DeliveryState.ARCHIVED;
    if (acknowledgeType === AcknowledgeType.RELEASE && !this.isExhausted(deliveryCount)) return DeliveryState.AVAILABLE;
    return this.config['errors.deadletterqueue.topic.name'] === '' ? DeliveryState.ARCHIVED : DeliveryState.ARCHIVING;
  }

  get maxBackoffMs(): Millis {
    return Math.max(this.config['share.retry.backoff.ms'], this.config['share.retry.backoff.max.ms']);
  }

  /** Returns how long a record waits after its delivery failed. */
  backoffMs(deliveryCount: number): Millis {
    const retryBackoffMs = this.config['share.retry.backoff.ms'];
    if (retryBackoffMs === 0 || deliveryCount === 0) return 0;
    const backoffMs = retryBackoffMs * 2 ** (deliveryCount - 1) * (1 + jitter * this.#random.next());
    return Math.min(this.maxBackoffMs, Math.round(backoffMs));
  }

  /**
   * Returns the maximum number of records that a response may contain if the range must be delivered in isolation, or
   * Infinity otherwise. Such a response contains no other records. If records keep failing, each delivery contains half
   * as many as the previous one, and the last delivery contains one. A record that crashes its consumer therefore does
   * not push its neighbors to the delivery limit.
   */
  isolationLimit({ deliveryCount, deliverySize }: RecordRange): number {
    const deliveryCountLimit = this.config['share.delivery.count.limit'];
    if (deliveryCount < Math.max(2, Math.ceil(deliveryCountLimit / 2))) return Infinity;
    return this.isExhausted(deliveryCount + 1) ? 1 : Math.max(1, Math.floor(deliverySize / 2));
  }
}
