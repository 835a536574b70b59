/** The traffic of `tidelog demo`: customers place orders, billing writes payments, and shipping reads them. */
import { setInterval, setTimeout as sleep } from 'node:timers/promises';
import { json, Kafka, string, topic } from '@tidelog/client';
import { must, silentLogger } from '@tidelog/base';
import { ReadAudit, sumOf } from '../soak/core/read-audit.ts';
import { SendLedger } from '../soak/core/send-ledger.ts';

export interface AuditResult {
  readonly acknowledged: number;
  /** The acknowledged orders that the topic does not contain. */
  readonly lost: number;
  /** The extra copies of orders in the topic. */
  readonly duplicated: number;
}

const orders = topic('orders', { key: string, value: json<{ id: number; item: string; quantity: number }>() });
const payments = topic('payments', { key: string, value: json<{ orderId: number; total: number }>() });
const items = ['coffee', 'tea', 'cocoa', 'croissant', 'bagel'];
const orderIntervalMs = 10;
const orderPartitions = 6;

const randomBelow = (limit: number): number => Math.floor(Math.random() * limit);

export class Shop implements AsyncDisposable {
  readonly #kafka: Kafka;
  /** The orders go to the partitions in turn, so an ID determines the partition and the number within it. */
  readonly #ledgers = Array.from({ length: orderPartitions }, () => new SendLedger());

  constructor(brokers: string) {
    this.#kafka = new Kafka({ brokers, clientId: 'shop', logger: silentLogger });
  }

  async createTopics(): Promise<void> {
    await this.#kafka.admin.createTopics({ orders: { partitions: orderPartitions }, payments: { partitions: 3 } });
  }

  /** Runs the shop until the signal aborts, and then waits for the orders in flight. Rejects if a client fails. */
  async run(signal: AbortSignal): Promise<void> {
    const producer = this.#kafka.producer();
    const billing = this.#kafka.consumer({ group: 'billing', topics: [orders] });
    const shipping = this.#kafka.consumer({ group: 'shipping', topics: [payments] });
    await Promise.all([
      this.#placeOrders(signal),
      billing.runBatches(
        async ({ messages }) => {
          await producer.send(
            payments,
            messages.map(({ key, value }) => ({ key, value: { orderId: value.id, total: value.quantity * 3 } })),
          );
        },
        { signal },
      ),
      shipping.run(() => sleep(2), { signal }),
    ]);
  }

  /** Reads the whole topic and compares it with the acknowledged orders. */
  async audit(): Promise<AuditResult> {
    // These orders precede the end that the consumer looks up afterward.
    const ends = this.#ledgers.map(({ settled }) => settled);
    const acknowledged = this.#ledgers.reduce((sum, ledger) => sum + ledger.acknowledged, 0);
    const audits = this.#ledgers.map((ledger) => new ReadAudit(ledger));
    await using consumer = this.#kafka.consumer({ topics: [orders], stopAtEnd: true });
    for await (const { partition, offset, value } of consumer) {
      const isOwn = value.id % orderPartitions === partition;
      if (isOwn) must(audits[partition]).onRead({ number: Math.floor(value.id / orderPartitions), offset });
    }
    for (const [partition, audit] of audits.entries()) audit.onEnd(must(ends[partition]));
    const { lost, duplicated } = sumOf(audits);
    return { acknowledged, lost, duplicated };
  }

  /** Returns the leader of each partition of the orders. */
  async leaders(): Promise<number[]> {
    const topics = await this.#kafka.admin.describeTopics([orders.name]);
    return topics[orders.name]?.partitions.map(({ leaderId }) => leaderId) ?? [];
  }

  /** Abandons any requests in flight, because the brokers may be gone already. */
  async [Symbol.asyncDispose](): Promise<void> {
    const closed = this.#kafka.close();
    this.#kafka.cluster.close();
    await closed.catch(() => undefined);
  }

  async #placeOrders(signal: AbortSignal): Promise<void> {
    await using producer = this.#kafka.producer();
    let nextId = 0;
    for await (const _ of setInterval(orderIntervalMs)) {
      if (signal.aborted) return;
      const id = nextId++;
      const partition = id % orderPartitions;
      const ledger = must(this.#ledgers[partition]);
      const number = ledger.next();
      const key = `customer-${orderPartitions * randomBelow(100) + partition}`;
      const value = { id, item: items[randomBelow(items.length)] ?? '', quantity: 1 + randomBelow(4) };
      producer.send(orders, { partition, key, value }).then(
        () => ledger.settle(number, 'acknowledged'),
        () => ledger.settle(number, 'unknown'),
      );
    }
  }
}
