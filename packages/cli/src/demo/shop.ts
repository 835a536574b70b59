/** The traffic of `tidelog demo`: customers place orders, billing writes payments, and shipping reads them. */
import { setInterval, setTimeout as sleep } from 'node:timers/promises';
import { json, Kafka, string, topic } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { OrderAudit, type AuditResult } from './core/order-audit.ts';

const orders = topic('orders', { key: string, value: json<{ id: number; item: string; quantity: number }>() });
const payments = topic('payments', { key: string, value: json<{ orderId: number; total: number }>() });
const items = ['coffee', 'tea', 'cocoa', 'croissant', 'bagel'];
const orderIntervalMs = 10;

const randomBelow = (limit: number): number => Math.floor(Math.random() * limit);

export class Shop implements AsyncDisposable {
  readonly #kafka: Kafka;
  readonly #acknowledgedIds: number[] = [];

  constructor(brokers: string) {
    this.#kafka = new Kafka({ brokers, clientId: 'shop', logger: silentLogger });
  }

  async createTopics(): Promise<void> {
    await this.#kafka.admin.createTopics({ orders: { partitions: 6 }, payments: { partitions: 3 } });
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
    const audit = new OrderAudit(this.#acknowledgedIds);
    await using consumer = this.#kafka.consumer({ topics: [orders], stopAtEnd: true });
    for await (const { value } of consumer) audit.onRead(value.id);
    return audit.result;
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
    let nextId = 1;
    for await (const _ of setInterval(orderIntervalMs)) {
      if (signal.aborted) return;
      const id = nextId++;
      const value = { id, item: items[randomBelow(items.length)] ?? '', quantity: 1 + randomBelow(4) };
      // An order whose send fails was not acknowledged, so the audit does not expect it.
      producer.send(orders, { key: `customer-${randomBelow(500)}`, value }).then(
        () => this.#acknowledgedIds.push(id),
        () => undefined,
      );
    }
  }
}
