import { createNodeWorld, silentLogger, type World } from '@tidelog/base';
import { expect, test } from 'vitest';
import { MetricsExporter } from './metrics-exporter.ts';
import { MetricsRegistry, type Sample } from './metrics-registry.ts';

async function scrape(metrics: MetricsRegistry, world: World = createNodeWorld()): Promise<string> {
  const exporter = await MetricsExporter.open(metrics, world);
  return Buffer.concat(await exporter.scrape()).toString();
}

/** Returns a world whose clock advances only in `work`. `events` records the work and each event loop iteration. */
function tracedWorld(): { world: World; events: string[]; work: (name: string, ms: number) => number } {
  const real = createNodeWorld();
  const events: string[] = [];
  let now = 0;
  const after: World['timers']['after'] = (ms, callback) => {
    return real.timers.after(ms, () => {
      events.push('event loop');
      callback();
    });
  };
  const world = { ...real, clock: { ...real.clock, monotonic: () => now }, timers: { ...real.timers, after } };
  const work = (name: string, ms: number): number => {
    if (events.at(-1) !== name) events.push(name);
    return (now += ms);
  };
  return { world, events, work };
}

test('counters, gauges and histograms are rendered in the Prometheus text format', async () => {
  const metrics = new MetricsRegistry();
  metrics.counter({ name: 'bytes_total', help: 'Bytes.', labels: ['topic'] }).add(5, { topic: 'a"b' });
  metrics.gaugeOf({ name: 'partitions', help: 'Partitions.' }, () => 3);
  metrics.histogram({ name: 'wait_ms', help: 'Wait.' }, { request: 'Fetch' }).observe(1.5);
  const text = await scrape(metrics);
  expect(text).toContain('# HELP bytes_total Bytes.\n# TYPE bytes_total counter\nbytes_total{topic="a\\"b"} 5\n');
  expect(text).toContain('partitions 3');
  expect(text).toContain('# TYPE wait_ms summary\nwait_ms{request="Fetch",quantile="0.5"} 1.');
  expect(text).toContain('wait_ms_sum{request="Fetch"} 1.5\nwait_ms_count{request="Fetch"} 1\n');
  expect(text).toContain('process_cpu_seconds_total');
  expect(text).not.toContain('nodejs_eventloop_lag');
});

test('a callback gauge is read again on every scrape', async () => {
  const metrics = new MetricsRegistry();
  let now = 1;
  metrics.gaugeOf({ name: 'now', help: 'Now.' }, () => now);
  await scrape(metrics);
  now = 2;
  expect(await scrape(metrics)).toContain('now 2');
});

test('a scrape yields to the event loop between metric families when its time slice has elapsed', async () => {
  const { world, events, work } = tracedWorld();
  const metrics = new MetricsRegistry();
  for (const [name, ms] of Object.entries({ slow: 10, fast: 0, slower: 20, last: 0 })) {
    metrics.gaugeOf({ name, help: name }, () => work(name, ms));
  }
  await scrape(metrics, world);
  expect(events).toEqual(['slow', 'event loop', 'fast', 'slower', 'event loop', 'last']);
});

test('a large family is rendered over several event loop iterations, with a single header', async () => {
  const { world, events, work } = tracedWorld();
  const metrics = new MetricsRegistry();
  const ids = Array.from({ length: 2000 }, (_, id) => id);
  function* samples(): Generator<Sample> {
    for (const id of ids) {
      work('large', 1);
      yield { labels: { id: String(id) }, value: id };
    }
  }
  metrics.addCollector(function* () {
    yield { name: 'large', help: 'Large.', type: 'gauge', samples: samples() };
  });
  const lines = (await scrape(metrics, world)).split('\n').filter((line) => /^(# \w+ )?large/.test(line));
  expect(lines).toEqual(['# HELP large Large.', '# TYPE large gauge', ...ids.map((id) => `large{id="${id}"} ${id}`)]);
  expect(events.slice(0, 3)).toEqual(['large', 'event loop', 'large']);
});

test('concurrent scrapes read the metrics only once', async () => {
  const metrics = new MetricsRegistry();
  let reads = 0;
  metrics.gaugeOf({ name: 'reads', help: 'Reads.' }, () => ++reads);
  const exporter = await MetricsExporter.open(metrics, createNodeWorld());
  await Promise.all([exporter.scrape(), exporter.scrape()]);
  expect(reads).toBe(1);
  await exporter.scrape();
  expect(reads).toBe(2);
});

test('long label values are shortened and stay distinct', async () => {
  const metrics = new MetricsRegistry();
  const groups = ['a', 'b'].map((end) => [{ group: 'g'.repeat(32_000) + end }, 1] as const);
  metrics.gaugeOf({ name: 'lag', help: 'Lag.', labels: ['group'] }, () => groups);
  const series = (await scrape(metrics)).match(/^lag\{group="g{238}~[0-9a-f]{16}"\} 1$/gm);
  expect(new Set(series).size).toBe(2);
});

test('a scrape omits the series beyond prometheus.max.scrape.bytes', async () => {
  const metrics = new MetricsRegistry();
  metrics.gaugeOf({ name: 'partitions', help: 'Partitions.' }, () => 3);
  const groups = Array.from({ length: 5000 }, (_, i) => [{ group: `group-${i}` }, 1] as const);
  metrics.gaugeOf({ name: 'lag', help: 'Lag.', labels: ['group'] }, () => groups);
  let maxBytes = 20_000;
  const exporter = await MetricsExporter.open(metrics, createNodeWorld(), {
    maxBytes: () => maxBytes,
    logger: silentLogger,
  });
  const text = Buffer.concat(await exporter.scrape()).toString();
  expect(text).toContain('partitions 3');
  expect(text).toContain('group-0"');
  expect(text).not.toContain('group-1000"');
  expect(metrics.value('tidelog_truncated_scrapes_total')).toBe(1);
  maxBytes = 1_000_000;
  const complete = Buffer.concat(await exporter.scrape()).toString();
  expect(complete).toContain('group-4999"');
  expect(complete).toMatch(/^tidelog_state_scrape_size_used_bytes \d{5}$/m);
});
