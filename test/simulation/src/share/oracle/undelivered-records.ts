/**
 * Checks that a share consumer marks a release with `isUndelivered` only if its application never received the record.
 * The leader does not count such a delivery, so a false mark would let a record exceed the delivery limit.
 */
import type { ShareMessage } from '@tidelog/client';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { recordKey, type ShareExchange, type ShareObserver } from './share-exchange.ts';

/** Observes one application. */
export class UndeliveredRecords implements ShareObserver {
  readonly #cluster: SimCluster;
  /**
   * The number of each record's acquisitions that were neither passed to the handler nor returned. After a leader
   * change, a consumer can hold two acquisitions of one record.
   */
  readonly #counts = new Map<string, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** Records that the application's handler has received a message. */
  onReceived({ topic, partition, offset }: ShareMessage): void {
    this.#add(recordKey(topic, partition, offset), -1);
  }

  onCompleted({ memberId, confirmed, deliveries }: ShareExchange): void {
    for (const { key, type } of confirmed) {
      if (type !== 'return') continue;
      if (this.#add(key, -1) < 0) {
        const detail = `${memberId} released ${key} as undelivered, although its application received the record`;
        throw new Violation('delivered record released as undelivered', detail);
      }
      this.#cluster.exempt('release of an undelivered record');
    }
    for (const { key } of deliveries) this.#add(key, 1);
  }

  #add(key: string, change: number): number {
    const count = (this.#counts.get(key) ?? 0) + change;
    this.#counts.set(key, count);
    return count;
  }
}
