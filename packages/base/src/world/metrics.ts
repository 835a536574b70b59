/**
 * The metrics interface that all packages use. The server supplies a Prometheus implementation; tests supply their own
 * or `noMetrics`. Names are Kafka's metric names in Prometheus form (`kafka_server_brokertopicmetrics_bytesin_total`).
 * Register each metric once, in a constructor. Label values must have bounded cardinality, especially if they come from
 * clients.
 */
export type Labels = Readonly<Record<string, string>>;

export interface Counter {
  add(amount?: number, labels?: Labels): void;
}

export interface Gauge {
  set(value: number, labels?: Labels): void;
}

/** Records a distribution of values: their count, their sum, and quantiles over the last few minutes. */
export interface Histogram {
  /** Records a non-negative value, in the unit that the metric name states (milliseconds, bytes or a count). */
  observe(value: number): void;
}

export interface MetricOptions {
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly string[];
}

/** The current value of a metric: a single number, or one number per label set. */
export type Reading = number | Iterable<readonly [Labels, number]>;

export interface Metrics {
  counter(options: MetricOptions): Counter;
  gauge(options: MetricOptions): Gauge;
  /** Registers a gauge whose value is computed by `read` at scrape time. */
  gaugeOf(options: MetricOptions, read: () => Reading): void;
  /** Registers a counter whose value is returned by `read` at scrape time. This is cheaper than calling `add()`. */
  counterOf(options: MetricOptions, read: () => Reading): void;
  /** Returns the histogram series with the given labels. */
  histogram(options: MetricOptions, labels?: Labels): Histogram;
}

const nothing = (): undefined => undefined;

export const noMetrics: Metrics = {
  counter: () => ({ add: nothing }),
  gauge: () => ({ set: nothing }),
  gaugeOf: nothing,
  counterOf: nothing,
  histogram: () => ({ observe: nothing }),
};
