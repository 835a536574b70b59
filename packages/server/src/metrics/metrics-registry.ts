/**
 * The server's implementation of `Metrics`. Values are recorded in plain maps rather than in prom-client's metric
 * classes, because those validate and hash the labels on every call and would have to be loaded before startup.
 * `MetricsExporter` passes the collected values to prom-client for rendering.
 */
import type { Counter, Gauge, Histogram, Labels, MetricOptions, Metrics, Millis, Reading } from '@tidelog/base';
import { Distribution, quantiles } from './distribution.ts';

/** The value of one series of a metric family. */
export interface Sample {
  readonly labels: Labels;
  readonly value: number;
  /** Overrides the family name, for the `_sum` and `_count` series of a summary. */
  readonly metricName?: string;
}

export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'summary';
  /** The samples may be computed lazily. Iterate over them only once, and before requesting the next family. */
  readonly samples: Iterable<Sample>;
}

/**
 * A generator of metric families. It can also yield a promise, which the caller must await, or undefined, which lets
 * the caller return to the event loop.
 */
export type Collection<Result = void> = Generator<MetricFamily | Promise<unknown> | undefined, Result, undefined>;

interface Scalar extends MetricOptions {
  readonly type: 'counter' | 'gauge';
  readonly read: () => Reading;
}

export class MetricsRegistry implements Metrics {
  readonly #scalars = new Map<string, Scalar>();
  readonly #histograms = new Map<string, MetricOptions & { readonly series: SeriesMap<Distribution> }>();
  readonly #collectors: (() => Collection)[] = [];

  counter(options: MetricOptions): Counter {
    const series = this.#register(options, 'counter');
    return { add: (amount = 1, labels) => void (series.at(labels).value += amount) };
  }

  gauge(options: MetricOptions): Gauge {
    const series = this.#register(options, 'gauge');
    return { set: (value, labels) => void (series.at(labels).value = value) };
  }

  gaugeOf(options: MetricOptions, read: () => Reading): void {
    this.#scalars.set(options.name, { ...options, type: 'gauge', read });
  }

  counterOf(options: MetricOptions, read: () => Reading): void {
    this.#scalars.set(options.name, { ...options, type: 'counter', read });
  }

  histogram(options: MetricOptions, labels?: Labels): Histogram {
    let histogram = this.#histograms.get(options.name);
    if (histogram === undefined) {
      histogram = { ...options, series: new SeriesMap(() => new Distribution()) };
      this.#histograms.set(options.name, histogram);
    }
    return histogram.series.at(labels);
  }

  /** Adds a function that computes high-cardinality families (per partition, per group) on each scrape. */
  addCollector(collector: () => Collection): void {
    this.#collectors.push(collector);
  }

  /** Returns the current value of a counter or gauge series, or undefined if it does not exist. Used by tests. */
  value(name: string, labels: Labels = {}): number | undefined {
    return this.samples(name).find((sample) => keyOf(sample.labels) === keyOf(labels))?.value;
  }

  /** Returns the current series of a counter or gauge. */
  samples(name: string): Sample[] {
    return samplesOf(this.#scalars.get(name)?.read() ?? []);
  }

  /** Reads all metrics, one family at a time. `now` is a monotonic time that selects the quantile window. */
  *collect(now: Millis): Collection {
    for (const { name, help, type, read } of this.#scalars.values()) {
      yield { name, help, type, samples: samplesOf(read()) };
    }
    for (const { name, help, series } of this.#histograms.values()) {
      yield { name, help, type: 'summary', samples: summarySamples(name, series, now) };
    }
    for (const collector of this.#collectors) yield* collector();
  }

  #register(options: MetricOptions, type: Scalar['type']): SeriesMap<{ value: number }> {
    const series = new SeriesMap(() => ({ value: 0 }));
    const read = (): Reading => Array.from(series, ([labels, { value }]) => [labels, value] as const);
    this.#scalars.set(options.name, { ...options, type, read });
    if (options.labels === undefined) series.at(undefined);
    return series;
  }
}

function samplesOf(reading: Reading): Sample[] {
  if (typeof reading === 'number') return [{ labels: noLabels, value: reading }];
  return Array.from(reading, ([labels, value]) => ({ labels, value }));
}

function* summarySamples(name: string, series: SeriesMap<Distribution>, now: Millis): Generator<Sample> {
  for (const [labels, distribution] of series) {
    const { sum, count } = distribution;
    if (count === 0) continue;
    for (const [i, value] of distribution.recent(now).entries()) {
      yield { labels: { ...labels, quantile: quantiles[i] ?? '' }, value };
    }
    yield { metricName: `${name}_sum`, labels, value: sum };
    yield { metricName: `${name}_count`, labels, value: count };
  }
}

/** The series of one metric, by label set. A series is created on first use. */
class SeriesMap<Series> {
  readonly #create: () => Series;
  readonly #byKey = new Map<string, readonly [Labels, Series]>();
  /** Hot paths pass the same labels object on every call, so this lookup avoids building a key. */
  readonly #byIdentity = new WeakMap<Labels, Series>();

  constructor(create: () => Series) {
    this.#create = create;
  }

  at(labels: Labels = noLabels): Series {
    const known = this.#byIdentity.get(labels);
    if (known !== undefined) return known;
    const key = keyOf(labels);
    let entry = this.#byKey.get(key);
    if (entry === undefined) this.#byKey.set(key, (entry = [labels, this.#create()]));
    this.#byIdentity.set(labels, entry[1]);
    return entry[1];
  }

  [Symbol.iterator](): MapIterator<readonly [Labels, Series]> {
    return this.#byKey.values();
  }
}

function keyOf(labels: Labels): string {
  return JSON.stringify(labels);
}

const noLabels: Labels = {};
