/**
 * Renders the response of `/metrics` with prom-client's registry.
 *
 * `Registry.metrics()` renders everything in one event loop iteration, which would stall a broker with thousands of
 * partitions. The exporter therefore renders one family at a time and yields to the event loop in between.
 */
import { hash } from 'node:crypto';
import {
  getOrCreate,
  RateLimitedLog,
  registerLimit,
  Scheduler,
  silentLogger,
  type Counter,
  type Logger,
  type World,
} from '@tidelog/base';
import type { Metric, Registry } from 'prom-client';
import type { MetricFamily, MetricsRegistry, Sample } from './metrics-registry.ts';

/** A family with more samples is rendered in several batches, so that the exporter can also yield within it. */
const samplesPerBatch = 500;
/** Without a constant `sharedLabels` object, prom-client adds a WeakMap entry per sample, doubling the CPU time. */
const sharedLabels = {};

/** The labels whose values users choose. Client IDs and transactional IDs usually contain a group's name. */
const nameLabels = ['topic', 'queue', 'group', 'consumergroup', 'transactional_id', 'clientId', 'user'];
const hasName = ({ labels }: Sample): boolean => nameLabels.some((label) => Boolean(labels[label]));

const withheld = {
  name: 'tidelog_named_series_withheld',
  help: 'Present if this scrape lacks the series of topics and groups, because it has no metrics token.',
  type: 'gauge',
} as const;

type Time = Pick<World, 'clock' | 'timers'>;

export interface ScrapeLimit {
  /** prometheus.max.scrape.bytes */
  readonly maxBytes: () => number;
  readonly logger: Logger;
}

const noScrapeLimit: ScrapeLimit = { maxBytes: () => Infinity, logger: silentLogger };

export class MetricsExporter {
  readonly #maxBytes: () => number;
  readonly #log: RateLimitedLog;
  readonly #truncated: Counter;
  readonly #metrics: MetricsRegistry;
  readonly #world: Time;
  /** Holds prom-client's default Node.js process metrics, and each of our families while it is being rendered. */
  readonly #registry: Registry;
  #lastScrapeBytes = 0;
  /** The scrapes in flight, with and without names. */
  readonly #inFlight = new Map<boolean, Promise<readonly Buffer[]>>();

  private constructor(metrics: MetricsRegistry, world: Time, registry: Registry, { maxBytes, logger }: ScrapeLimit) {
    this.#maxBytes = maxBytes;
    this.#log = new RateLimitedLog(world, logger);
    this.#truncated = metrics.counter({
      name: 'tidelog_truncated_scrapes_total',
      help: 'Scrapes that omitted series because of prometheus.max.scrape.bytes.',
    });
    const setting = 'prometheus.max.scrape.bytes';
    registerLimit(metrics, {
      kind: 'scrape_size',
      unit: 'bytes',
      setting,
      max: maxBytes,
      measure: () => this.#lastScrapeBytes,
    });
    this.#metrics = metrics;
    this.#world = world;
    this.#registry = registry;
  }

  /** Loads prom-client. The import is dynamic so that it does not delay startup. */
  static async open(metrics: MetricsRegistry, world: Time, limit = noScrapeLimit): Promise<MetricsExporter> {
    const { default: prometheus } = await import('prom-client');
    const register = new prometheus.Registry();
    // The event loop sampler would wake an idle process 100 times per second, and has no option that disables it.
    prometheus.collectDefaultMetrics({ register, eventLoopMonitoringPrecision: 3_600_000 });
    for (const { name } of register.getMetricsAsArray())
      if (name.startsWith('nodejs_eventloop_lag')) register.removeSingleMetric(name);
    return new MetricsExporter(metrics, world, register, limit);
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  /**
   * Returns the metrics in the Prometheus text format, in chunks. Concurrent calls share one result. Unless
   * `withNames` is true, it omits the series that name a topic, a group or a client.
   */
  scrape({ withNames = true } = {}): Promise<readonly Buffer[]> {
    return getOrCreate(this.#inFlight, withNames, () => {
      return this.#renderAll({ withNames }).finally(() => this.#inFlight.delete(withNames));
    });
  }

  async #renderAll({ withNames }: { readonly withNames: boolean }): Promise<Buffer[]> {
    const scheduler = Scheduler.of(this.#world);
    const chunks = [Buffer.from(await this.#registry.metrics())];
    if (!withNames) chunks.push(Buffer.from(await this.#render(withheld, [{ labels: {}, value: 1 }])));
    if (scheduler.mustYield) await scheduler.yield();
    const labels = new LabelShortener();
    let bytes = 0;
    for (const step of this.#metrics.collect(this.#world.clock.monotonic())) {
      if (step === undefined || step instanceof Promise) {
        await step;
        if (scheduler.mustYield) await scheduler.yield();
        continue;
      }
      let isFirst = true;
      for (const batch of batchesOf(step.samples)) {
        const visible = withNames ? batch : batch.filter((sample) => !hasName(sample));
        const text = await this.#render(
          step,
          visible.map((sample) => labels.shorten(sample)),
        );
        const chunk = Buffer.from(isFirst ? text : withoutHeader(text));
        bytes += chunk.length;
        if (bytes > this.#maxBytes()) {
          this.#lastScrapeBytes = bytes;
          this.#onTruncated(step.name);
          return chunks;
        }
        chunks.push(chunk);
        isFirst = false;
        if (scheduler.mustYield) await scheduler.yield();
      }
    }
    if (withNames) this.#lastScrapeBytes = bytes;
    return chunks;
  }

  #onTruncated(metric: string): void {
    this.#truncated.add();
    const message =
      `omitted metrics because the response exceeds prometheus.max.scrape.bytes (${this.#maxBytes()}). ` +
      'Remove a naming scheme from prometheus.names, or raise the limit';
    this.#log.write('warn', 'truncated', { metric }, message);
  }

  async #render({ name, help, type }: Omit<MetricFamily, 'samples'>, samples: readonly Sample[]): Promise<string> {
    const values = samples.map(({ labels, value, metricName }) => ({ labels, value, metricName, sharedLabels }));
    // The registry uses only `name` and `get()`, but its types accept only prom-client's own metric classes.
    const metric = { name, get: () => ({ name, help, type, values }) } as unknown as Metric;
    this.#registry.registerMetric(metric);
    try {
      return `${await this.#registry.getSingleMetricAsString(name)}\n`;
    } finally {
      this.#registry.removeSingleMetric(name);
    }
  }
}

/** Splits samples into batches. Yields at least one, so that a family without samples still gets its header. */
function* batchesOf(samples: Iterable<Sample>): Generator<Sample[]> {
  let batch: Sample[] = [];
  for (const sample of samples) {
    if (batch.length === samplesPerBatch) {
      yield batch;
      batch = [];
    }
    batch.push(sample);
  }
  yield batch;
}

/** Removes the HELP and TYPE lines, which may appear only once per family. */
function withoutHeader(text: string): string {
  return text.slice(text.indexOf('\n', text.indexOf('\n') + 1) + 1);
}

/** Longer than any topic name. */
const maxLength = 255;
const hashLength = 16;

/**
 * Shortens long label values for one scrape. Clients choose group IDs, client IDs and transactional IDs of up to
 * 32 KiB, and each is repeated in many series. A hash of the full value keeps the series distinct.
 */
class LabelShortener {
  readonly #shortened = new Map<string, string>();

  shorten(sample: Sample): Sample {
    let { labels } = sample;
    for (const name in labels) {
      const value = labels[name] ?? '';
      if (value.length > maxLength) labels = { ...labels, [name]: this.#shortValue(value) };
    }
    return labels === sample.labels ? sample : { ...sample, labels };
  }

  #shortValue(value: string): string {
    let short = this.#shortened.get(value);
    if (short === undefined) {
      short = `${value.slice(0, maxLength - hashLength - 1)}~${hash('sha256', value).slice(0, hashLength)}`;
      this.#shortened.set(value, short);
    }
    return short;
  }
}
