/**
 * Scrapes a cluster with a real Prometheus. Every panel of Tidelog's dashboards must have data. So must the metrics and
 * public dashboards that docs/operate/monitoring.md lists. Stopping a broker must fire exactly one alert.
 */
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Kafka } from '@tidelog/client';
import { type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { exporterNames } from '../support/exporter-names.ts';
import { Prometheus } from '../support/prometheus.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';

const dashboards = join(import.meta.dirname, '../../../../deploy/grafana/dashboards');
const bucket = mkdtempDisposableSync(join(tmpdir(), 'tidelog-bucket-'));

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly targets: readonly { readonly expr: string }[];
}

interface PublicQuery {
  readonly dashboard: string;
  readonly panel: string;
  readonly query: string;
}

let cluster: ProcessCluster;
let watcher: Prometheus;
let kafka: Kafka;
let traffic: Promise<void> | undefined;
const end = new AbortController();

/** Generates activity for the dashboards: records, groups that keep up, a group that lags, and a job queue. */
async function generateTraffic(): Promise<void> {
  const producer = kafka.producer();
  for (let i = 0; !end.signal.aborted; i++) {
    const values = Array.from({ length: 20 }, (_, n) => `${i}-${n}`);
    await Promise.all(values.map((value) => producer.send('orders', { key: value, value }))).catch(() => undefined);
    if (i === 5) await read('slow');
    if (i === 6) void kafka.consumer({ group: 'steady', topics: ['orders'] }).run(() => Promise.resolve());
    if (i === 7) {
      await writeDeadLetter();
      const queue = kafka.queue<string>('emails', { attempts: 1 });
      await queue.add('undeliverable');
      queue.work(() => Promise.reject(new Error('no such address')), { onFailed: () => undefined });
    }
    if (i % 10 === 9) await read('quick');
    await sleep(50);
  }
}

async function writeDeadLetter(): Promise<void> {
  await kafka.admin.createTopics({ images: {}, 'dlq.images': {} });
  await kafka.admin.alterConfig({ topic: 'dlq.images' }, { 'errors.deadletterqueue.group.enable': 'true' });
  await kafka.admin.alterConfig({ group: 'resizer' }, { 'errors.deadletterqueue.topic.name': 'dlq.images' });
  await kafka.admin.alterShareGroupOffsets('resizer', { images: 'earliest' });
  await kafka.producer().send('images', { value: 'not an image' });
  void kafka.shareConsumer({ group: 'resizer', topics: ['images'] }).run((message) => message.reject());
}

async function read(group: string): Promise<void> {
  await using consumer = kafka.consumer({ group, topics: ['orders'], stopAtEnd: true });
  await Array.fromAsync(consumer);
}

beforeAll(async () => {
  const names = 'kafka,kafka-exporter';
  const settings = { 'broker.rack': 'here', 'min.insync.replicas': 2, 'prometheus.names': names, 'num.partitions': 3 };
  const tiered = { 'remote.storage.url': pathToFileURL(bucket.path).href };
  cluster = await startCluster({ brokers: 3, settings: { ...settings, ...tiered } });
  kafka = new Kafka(cluster.bootstrap);
  traffic = generateTraffic();
  watcher = await Prometheus.start(cluster);
  await sleep(45_000);
});

afterAll(async () => {
  end.abort();
  await traffic;
  await kafka?.[Symbol.asyncDispose]();
  await watcher?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
  bucket.remove();
});

/** Substitutes Grafana's template variables in a query. */
function withValues(query: string): string {
  const values: Readonly<Record<string, string>> = {
    __rate_interval: '15s',
    kubernetes_namespace: 'kafka',
    cluster: 'tide',
    strimzi_cluster_name: 'tide',
    kafka_broker: '.*',
    kraft_node: '.*',
    instance: '.*',
  };
  const filled = query.replaceAll(/\$(\w+)/g, (_, name: string) => values[name] ?? '.*');
  return filled.replaceAll(/instance="\.\*"/g, 'instance=~".*"').replaceAll('[5m]', '[15s]');
}

/**
 * Returns the panels that have no data. With `must` set to 'some', a panel has data if any of its queries returns
 * samples. With 'every', all of its queries must.
 */
async function panelsWithoutData(queries: readonly PublicQuery[], must: 'some' | 'every'): Promise<string[]> {
  const panels = Map.groupBy(queries, ({ dashboard, panel }) => `${dashboard}: ${panel}`);
  const empty: string[] = [];
  for (const [panel, of] of panels) {
    const found = await Promise.all(of.map(({ query }) => watcher.query(withValues(query))));
    if (!found[must]((samples) => samples.length > 0)) empty.push(panel);
  }
  return empty;
}

/** Returns the queries of one type of panel in Tidelog's dashboards. */
function queriesOf(panelType: string): PublicQuery[] {
  return readdirSync(dashboards).flatMap((file) => {
    const { panels } = JSON.parse(readFileSync(join(dashboards, file), 'utf8')) as { readonly panels: Panel[] };
    return panels
      .filter(({ type }) => type === panelType)
      .flatMap(({ title, targets }) => targets.map(({ expr }) => ({ dashboard: file, panel: title, query: expr })));
  });
}

/** Returns the value of each tile that has one, by title. */
async function tiles(): Promise<Record<string, number>> {
  const values: Record<string, number> = {};
  for (const { panel, query } of queriesOf('stat')) {
    for (const { value } of await watcher.query(withValues(query))) values[panel] = Number(value[1]);
  }
  return values;
}

describe('Prometheus', requireTools('prometheus'), () => {
  test("has data for every panel of Tidelog's dashboards", async () => {
    const queries = [...queriesOf('stat'), ...queriesOf('timeseries')];
    expect(queries.length).toBeGreaterThan(50);
    expect(await panelsWithoutData(queries, 'every')).toEqual([]);
  });

  test('has every exporter metric with its labels', async () => {
    const missing: string[] = [];
    for (const [name, labels] of Object.entries(exporterNames)) {
      const samples = await watcher.query(name);
      // It is enough that one sample has all the labels, because Prometheus drops labels with empty values. For
      // example, an unassigned partition has no member label.
      const isComplete = samples.some(({ metric }) => labels.every((label) => metric[label] !== undefined));
      if (!isComplete) missing.push(`${name}: ${JSON.stringify(samples[0]?.metric)}`);
    }
    expect(missing).toEqual([]);
  });

  test('has data for the public dashboards, except for panels listed in docs/operate/monitoring.md', async () => {
    const file = join(import.meta.dirname, 'dashboard-queries.json');
    const queries = JSON.parse(readFileSync(file, 'utf8')) as readonly PublicQuery[];
    const documented = readFileSync(join(import.meta.dirname, '../../../../docs/operate/monitoring.md'), 'utf8');
    const empty = await panelsWithoutData(queries, 'some');
    const unexplained = empty.filter((panel) => !documented.includes(panel.split(': ')[1] ?? ''));
    expect(unexplained).toEqual([]);
  });

  test('alerts only on the dead job and the dead letter, plus TidelogNodeDown when a broker stops', async () => {
    expect((await watcher.firing()).toSorted()).toEqual(['TidelogDeadLetters', 'TidelogDeadLetters']);
    await cluster.node(3).signal('SIGTERM');
    const seen = new Set<string>();
    for (let i = 0; i < 40; i++) {
      for (const alert of await watcher.firing()) seen.add(alert);
      await sleep(500);
    }
    expect(seen).toEqual(new Set(['TidelogDeadLetters', 'TidelogNodeDown']));
  }, 60_000);

  test('shows no healthy value that a stopped broker could contradict', async () => {
    const values = await tiles();
    expect(values).toMatchObject({ Brokers: 2, Leader: 1, 'Offline partitions': 0 });
    expect(values['Under-replicated partitions']).toBeGreaterThan(0);
    expect(values).not.toHaveProperty('Offline log directories');
  });

  test('shows that the quorum has lost its leader', async () => {
    end.abort();
    await traffic;
    await kafka[Symbol.asyncDispose]();
    await cluster.node(2).signal('SIGKILL');
    await expect.poll(tiles, { interval: 1000 }).toMatchObject({ Leader: 0, 'Active controllers': 0 });
    expect(await tiles()).not.toHaveProperty('Offline partitions');
    await expect.poll(() => watcher.firing()).toContain('TidelogNoActiveController');
  });

  test('fires TidelogClusterDown and keeps no old value when the last broker stops', async () => {
    await cluster.node(1).signal('SIGKILL');
    await expect.poll(() => watcher.firing()).toContain('TidelogClusterDown');
    await expect.poll(tiles, { interval: 1000 }).toEqual({ Brokers: 0 });
  });
});
