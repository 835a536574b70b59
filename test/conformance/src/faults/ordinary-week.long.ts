/**
 * A week in a small shop that uses Tidelog's features together. Each service has two processes and its own principal.
 *
 *     checkout ──item-orders──▶ sales ──priced-orders──▶ billing ──receipts──▶ mailer
 *     drop-in, Avro             table, stateful transform  drop-in             queue worker
 *
 * The totals must be exact. Outside the two injected faults, no process may log a warning, no alert may fire and no
 * receipt may be sent twice. Brokers log demotions and forced disconnections as warnings.
 */
import { mkdtempDisposableSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFailed, test } from 'vitest';
import { pricedOrders, prices, sales } from '../../../../examples/stateful-processing/sales.ts';
import type { Receipt } from '../shop/services/environment.ts';
import { metricsToken, ShopCluster } from '../shop/shop-cluster.ts';
import { catalog, installShop, Shop } from '../shop/shop.ts';
import { Timeline } from '../shop/timeline.ts';
import { Prometheus } from '../support/prometheus.ts';
import { requireThat, requireTools } from '../support/requirements.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

interface Week {
  readonly cluster: ShopCluster;
  readonly shop: Shop;
  readonly prometheus: Prometheus;
  readonly timeline: Timeline;
}

/** The options of `tidelog security acls create` for each service. They grant only what the documentation requires. */
const permissions = {
  checkout: ['--operation Write --topic item-orders'],
  sales: [
    '--operation Read --topic item-orders --topic item-prices --group sales',
    '--operation DescribeConfigs --topic item-prices',
    '--operation Write --topic priced-orders --transactional-id sales-1 --transactional-id sales-2',
    '--operation Read --operation Write --operation DescribeConfigs --operation Create --topic sales-per-minute',
  ],
  billing: ['--operation Read --topic priced-orders --group billing', '--operation Write --topic receipts'],
  mailer: ['--operation Read --topic receipts --group receipts'],
};

const days: Record<string, (week: Week) => Promise<void>> = {
  async 'Monday: the shop opens'({ cluster, shop }) {
    const { kafka } = cluster;
    for (const [service, grants] of Object.entries(permissions)) {
      await kafka.admin.alterUserScramCredentials({ [service]: { password: `${service}-secret` } });
      for (const grant of grants) await cluster.run(`security acls create --allow-principal User:${service} ${grant}`);
    }
    await kafka.admin.createTopics({ 'item-orders': { partitions: 6 }, 'priced-orders': { partitions: 6 } });
    await kafka.queue('receipts').setUp();
    await using priceTable = await kafka.table(prices, { create: true });
    await Promise.all(catalog.map(({ item, price }) => priceTable.set(item, price)));
    await shop.deploy(1, 'checkout', 'sales', 'billing', 'mailer');
    shop.open();
  },

  async 'Tuesday: a release adds coupons to the schema, consumers first'({ shop }) {
    await shop.deploy(2, 'sales', 'billing', 'mailer');
    await shop.deploy(2, 'checkout');
  },

  async 'Wednesday: a sale brings 500 times the traffic, and a hotfix is deployed during it'({ shop }) {
    for (let burst = 0; burst < 60; burst++) {
      shop.order(500);
      await sleep(100);
    }
    await shop.deploy(2, 'sales', 'billing', 'mailer');
  },

  async 'Thursday: a rolling restart'(week) {
    const { cluster, timeline } = week;
    await timeline.restart(async () => {
      for (const node of cluster.processes.nodes) {
        await cluster.run(`brokers can-stop ${node.nodeId} --wait 10m`);
        expect.soft(await node.signal('SIGTERM'), `the exit code of node ${node.nodeId}`).toBe(0);
        node.spawn();
        await node.ready();
      }
      await awaitHealthy(week);
    });
  },

  async 'Friday: all brokers lose power while orders are in flight'(week) {
    const { cluster, shop, timeline } = week;
    const receiptsBefore = shop.received.size;
    for (let burst = 0; shop.received.size < receiptsBefore + 200 && burst < 200; burst++) {
      shop.order(20);
      await sleep(50);
    }
    await timeline.fault(async () => {
      await cluster.cutPower();
      await cluster.processes.startAll();
      await shop.awaitReceipts();
      // An alert lags by up to one health check, one scrape and one rule evaluation.
      await sleep(15_000);
      await awaitHealthy(week);
    });
  },

  async 'Saturday: after closing time, an operator deletes the wrong topic'(week) {
    const { cluster, shop, timeline } = week;
    await shop.close();
    await cluster.awaitBackup();
    await timeline.fault(async () => {
      await cluster.run('topics delete priced-orders');
      await shop.stop('sales', 'billing');
      await cluster.run('backup restore-topic priced-orders --apply-offsets');
      await cluster.run('configs alter --topic priced-orders --add-config retention.ms=7d');
    });
    await shop.deploy(2, 'sales', 'billing');
    shop.open();
  },

  async 'Sunday: the accounts are exact'(week) {
    const { cluster, shop } = week;
    const { kafka } = cluster;
    await shop.close();
    const expected = totalsOf(shop.expected);
    expect.soft(totalsOf([...shop.received.values()]), 'the receipts').toEqual(expected);

    const priced = await Array.fromAsync(kafka.consumer({ topics: [pricedOrders], stopAtEnd: true }));
    expect.soft(totalsOf(priced.map(({ value }) => value as Receipt)), 'the restored topic').toEqual(expected);

    await using state = await kafka.table(sales);
    const counted = catalog.map(({ item }) => {
      const minutes = [...state].filter(([key]) => key.startsWith(`${item} `)).map(([, value]) => value);
      return { item, orders: sum(minutes.map(({ orders }) => orders)), cents: sum(minutes.map(({ cents }) => cents)) };
    });
    expect.soft(expected, 'the state of the transform').toMatchObject(counted);

    await expect
      .poll(() => kafka.queue('receipts').describe())
      .toMatchObject({ waiting: 0, active: 0, delayed: 0, dead: 0 });
    await cluster.awaitBackup();
    await awaitHealthy(week);
  },
};

const canMount = process.platform === 'linux' && process.getuid?.() === 0;
const options = {
  ...requireTools('prometheus', 'python'),
  ...requireThat(canMount, 'the power cut needs loop devices. Run as root on Linux'),
  timeout: 1_800_000,
};

test('an ordinary week has exact totals, and no warning outside its faults', options, async () => {
  const timeline = new Timeline();
  onTestFailed(() => {
    const file = join(mkdtempSync(join(tmpdir(), 'tidelog-timeline-')), 'ordinary-week.log');
    writeFileSync(file, timeline.toString());
    console.error(`The logs of all processes are in ${file}`);
  });
  using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-week-'));
  const project = await installShop(directory.path);
  await using cluster = await ShopCluster.prepare(project);
  await cluster.start();
  await using prometheus = await Prometheus.start(cluster.processes, { timing: 'production', token: metricsToken });
  using shop = new Shop(project, cluster, timeline);
  try {
    for (const [title, day] of Object.entries(days)) {
      timeline.note('test', title);
      await day({ cluster, shop, prometheus, timeline });
      // Steady traffic continues overnight, so that delayed effects appear before the next fault could excuse them.
      await sleep(10_000);
      await shop.awaitReceipts();
    }
    await shop.stop('checkout', 'sales', 'billing', 'mailer');
  } finally {
    for (const node of cluster.processes.nodes) timeline.addLog(node);
    for (const { name, time } of await prometheus.fired()) timeline.warn('prometheus', `${name} fired`, time);
    expect.soft(timeline.warningsOutsideFaults()).toEqual([]);
  }
});

/** Pending alerts count too, because the week is shorter than the delay of many alerts. */
async function awaitHealthy({ cluster, prometheus }: Week): Promise<void> {
  const polling = { timeout: waitTimeoutMs, interval: 2000 };
  await expect.poll(() => prometheus.query('up == 1'), polling).toHaveLength(3);
  await expect.poll(() => prometheus.query('ALERTS'), polling).toEqual([]);
  await expect.poll(() => cluster.run('doctor'), polling).toBeDefined();
}

function totalsOf(receipts: readonly Receipt[]) {
  return catalog.map(({ item }) => {
    const ofItem = receipts.filter((receipt) => receipt.item === item);
    const coupons = ofItem.filter(({ id, coupon }) => coupon === `coupon-${id}`).length;
    return { item, orders: ofItem.length, cents: sum(ofItem.map(({ cents }) => cents)), coupons };
  });
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
