/** Runs the processor of examples/stateful-processing while its workers and the brokers are killed and paused. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { must, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { orders, pricedOrders, prices, sales, type Sales } from '../../../../examples/stateful-processing/sales.ts';
import { startCluster } from '../support/start-cluster.ts';
import { SupervisedProcess } from '../support/supervised-process.ts';

const items = 40;
const sessionMs = 3000;
const patiently = { timeout: 180_000, interval: 200 };
const settings = {
  'min.insync.replicas': 2,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
  'group.consumer.min.session.timeout.ms': sessionMs,
  'group.consumer.session.timeout.ms': sessionMs,
  'group.consumer.min.heartbeat.interval.ms': 300,
  'group.consumer.heartbeat.interval.ms': 300,
};
const faults = ['kill worker', 'pause worker', 'kill broker', 'kill worker', 'pause broker', 'pause worker'] as const;
const program = [process.execPath, '--conditions=source', join(import.meta.dirname, '../programs/sales-worker.ts')];
const priceOf = (item: number): number => 100 + item;

/** Sends orders until the signal aborts. Returns the totals of a sequential computation. */
async function sendOrders(kafka: Kafka, signal: AbortSignal): Promise<Map<string, Sales>> {
  const random = new SeededRandom(1);
  const totals = new Map<string, Sales>();
  await using producer = kafka.producer({ deliveryTimeoutMs: patiently.timeout });
  for (let sent = 0; !signal.aborted; sent++) {
    const item = random.below(items);
    const quantity = 1 + random.below(5);
    const timestamp = Date.now();
    producer.enqueue(orders, { key: `item-${item}`, value: { quantity }, timestamp });
    const key = `item-${item} ${new Date(timestamp).toISOString().slice(0, 16)}`;
    const before = totals.get(key) ?? { orders: 0, cents: 0 };
    totals.set(key, { orders: before.orders + 1, cents: before.cents + priceOf(item) * quantity });
    if (sent % 10 === 0) await sleep(20);
  }
  return totals;
}

const countOf = (totals: Iterable<[string, Sales]>): number =>
  [...totals].reduce((sum, [, one]) => sum + one.orders, 0);

test('the totals equal a sequential computation under kills and pauses', { timeout: 600_000 }, async () => {
  await using cluster = await startCluster({ brokers: 3, settings });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({
    [orders.name]: { partitions: 4 },
    [pricedOrders.name]: { partitions: 2 },
    [sales.name]: { partitions: 4, config: { 'cleanup.policy': 'compact' } },
  });
  const priceTable = await kafka.table(prices, { create: true });
  for (let item = 0; item < items; item++) await priceTable.set(`item-${item}`, priceOf(item));
  // This table follows the changelog through all faults.
  const totals = await kafka.table(sales);
  using stack = new DisposableStack();
  const workers = ['a', 'b'].map((name) => stack.use(new SupervisedProcess([...program, cluster.bootstrap, name])));
  const stop = stack.adopt(new AbortController(), (controller) => controller.abort());
  const sending = sendOrders(kafka, stop.signal);

  for (const [index, fault] of faults.entries()) {
    await expect.poll(() => countOf(totals), patiently).toBeGreaterThan(countOf(totals) + 500);
    const worker = must(workers[index % 2]);
    const node = cluster.node(1 + (index % 3));
    if (fault === 'kill worker') worker.kill();
    else if (fault === 'kill broker') {
      await node.signal('SIGKILL');
      node.spawn();
      await node.ready();
    } else {
      const pid = fault === 'pause worker' ? undefined : node.pid;
      const send = (signal: NodeJS.Signals) => (pid === undefined ? worker.kill(signal) : process.kill(pid, signal));
      send('SIGSTOP');
      await sleep(2 * sessionMs);
      send('SIGCONT');
    }
  }
  stop.abort();
  const expected = await sending;

  await expect.poll(() => countOf(totals), patiently).toBeGreaterThanOrEqual(countOf(expected));
  await totals.sync();
  const output = workers.map((worker) => worker.output).join('\n');
  expect(new Map(totals), output).toEqual(expected);
  expect(new Map(await kafka.table(sales))).toEqual(expected);
  const priced = await Array.fromAsync(kafka.consumer({ topics: [pricedOrders], stopAtEnd: true }));
  expect(priced).toHaveLength(countOf(expected));
});
