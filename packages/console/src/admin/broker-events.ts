/** Collects the events of all brokers, because only one broker logs a rebalance or an administrative change. */
import { routeTo, type Cluster } from '@tidelog/client';
import { sleep, type Millis } from '@tidelog/base';
import { DescribeCluster, DescribeNode } from '@tidelog/protocol';
import type { ClusterEvent } from '../api/events.ts';
import { EventHistory } from '../events/event-history.ts';

const maxWaitMs: Millis = 1000;

export class BrokerEvents {
  readonly #cluster: Cluster;
  readonly #history = new EventHistory();
  /** The ID of the last event that each broker has returned. */
  readonly #positions = new Map<number, string>();
  #inFlight: Promise<unknown> | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Never rejects. A later call returns the events of a broker that is slow or unreachable now. */
  async read(): Promise<readonly ClusterEvent[]> {
    this.#inFlight ??= Promise.allSettled([this.#fetchAll()]).finally(() => (this.#inFlight = undefined));
    await Promise.race([this.#inFlight, sleep(this.#cluster.world, maxWaitMs)]);
    return this.#history.events;
  }

  async #fetchAll(): Promise<void> {
    const request = { includeClusterAuthorizedOperations: false };
    const { brokers } = await this.#cluster.requestOnce(routeTo.anyBroker, DescribeCluster, request);
    await Promise.allSettled(brokers.map(({ brokerId }) => this.#fetch(brokerId)));
  }

  async #fetch(brokerId: number): Promise<void> {
    for (;;) {
      const eventsAfter = this.#positions.get(brokerId) ?? '';
      const { events } = await this.#cluster.requestOnce(routeTo.broker(brokerId), DescribeNode, { eventsAfter });
      const page = JSON.parse(events?.toString() ?? '[]') as ClusterEvent[];
      const last = page.at(-1);
      if (last === undefined) return;
      for (const event of page) this.#history.add(event);
      this.#positions.set(brokerId, last.id);
    }
  }
}
