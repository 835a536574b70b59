/**
 * Records every delivery and acknowledgement, and checks these invariants:
 *
 *  - A record whose accept or reject was confirmed is never delivered again.
 *  - The delivery count never exceeds the group's limit, and a confirmed release is counted.
 *  - Every record is eventually accepted or written to the dead-letter topic.
 */
import type { Millis } from '@tidelog/base';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { taskDeliveryLimit } from '../share-settings.ts';
import { entryOf } from './entry-of.ts';
import {
  leaderEpochOn,
  type Acknowledgement,
  type Delivery,
  type ShareExchange,
  type ShareObserver,
  type ShareRequest,
} from './share-exchange.ts';

/** The prefix of the values that are written in a transaction that aborts. */
export const abortedPrefix = 'aborted ';

interface Confirmation {
  readonly type: Acknowledgement['type'];
  readonly at: Millis;
  readonly nodeId: number;
  /** The highest leader epoch in which the node can have confirmed the acknowledgement. */
  readonly leaderEpoch: number;
  /** The count of the member's last delivery. */
  readonly deliveryCount: number;
}

interface RecordHistory {
  /** The types of the acknowledgements that were sent. One may take effect even if its response is lost. */
  readonly sent: Set<Acknowledgement['type']>;
  readonly confirmations: Confirmation[];
  /** The count of each member's last delivery. */
  readonly deliveryCounts: Map<string, number>;
}

export class DeliveryHistory implements ShareObserver {
  readonly #cluster: SimCluster;
  /** Each topic has one share group, so a record's key identifies its history. */
  readonly #records = new Map<string, RecordHistory>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  onSent({ acknowledgements }: ShareRequest): void {
    for (const { key, type } of acknowledgements) this.#historyOf(key).sent.add(type);
  }

  onCompleted(exchange: ShareExchange): void {
    const { node, incarnation, memberId } = exchange;
    for (const { topic, partition, key, type } of exchange.confirmed) {
      // `UndeliveredRecords` checks that a return is justified.
      if (type === 'renew' || type === 'return') continue;
      const { confirmations, deliveryCounts } = this.#historyOf(key);
      const isRunning = node.incarnation === incarnation && node.node !== undefined;
      const leaderEpoch = isRunning ? leaderEpochOn(node, topic, partition) : Infinity;
      const deliveryCount = deliveryCounts.get(memberId) ?? 0;
      confirmations.push({ type, at: this.#cluster.scheduler.now, nodeId: node.id, leaderEpoch, deliveryCount });
    }
    for (const delivery of exchange.deliveries) {
      this.#checkRedelivery(exchange, delivery);
      this.#checkDelivery(delivery);
      this.#historyOf(delivery.key).deliveryCounts.set(memberId, delivery.deliveryCount);
    }
  }

  /** Checks at the end of the run that a record was accepted, or has a dead letter with this delivery count. */
  checkFinished(key: string, deadLetterCount: number | undefined): void {
    const { sent } = this.#historyOf(key);
    if (deadLetterCount === undefined && !sent.has('accept')) {
      const acknowledgements = [...sent].join(', ') || 'none';
      const detail = `${key} was neither accepted nor dead-lettered; acknowledgements sent: ${acknowledgements}`;
      throw new Violation('record never finished', detail);
    }
    if (deadLetterCount === undefined || deadLetterCount === taskDeliveryLimit || sent.has('reject')) return;
    const detail = `${key} was dead-lettered after ${deadLetterCount} of ${taskDeliveryLimit} deliveries`;
    throw new Violation('delivery count', detail);
  }

  #checkRedelivery({ node, sentAt, leaderEpochs }: ShareExchange, delivery: Delivery): void {
    const { topic, partition, key, deliveryCount } = delivery;
    for (const confirmation of this.#historyOf(key).confirmations) {
      const { type, at, nodeId } = confirmation;
      if (at > sentAt || (type === 'release' && deliveryCount > confirmation.deliveryCount)) continue;
      if (node.id !== nodeId && (leaderEpochs.get(`${topic}-${partition}`) ?? -1) < confirmation.leaderEpoch) {
        this.#cluster.exempt('delivery by a deposed leader');
        continue;
      }
      const detail =
        `node ${node.id} made delivery ${deliveryCount} of ${key}, although node ${nodeId} confirmed the ${type} ` +
        `of delivery ${confirmation.deliveryCount} at ${at.toFixed(0)} ms`;
      throw new Violation(type === 'release' ? 'delivery count' : 'finished record delivered again', detail);
    }
  }

  #checkDelivery({ key, deliveryCount, record }: Delivery): void {
    const limit = taskDeliveryLimit;
    if (deliveryCount < 1 || deliveryCount > limit) {
      throw new Violation('delivery count', `${key} has delivery count ${deliveryCount}, expected 1 to ${limit}`);
    }
    if (record === undefined) return;
    if (record.value.includes(abortedPrefix)) throw new Violation('aborted record delivered', key);
  }

  #historyOf(key: string): RecordHistory {
    return entryOf(this.#records, key, (): RecordHistory => {
      return { sent: new Set(), confirmations: [], deliveryCounts: new Map() };
    });
  }
}
