/**
 * Counts what a client does, with the prom-client that the application brings: this package does not depend on it. What
 * Java's client counts too has the name and the labels under which Micrometer shows that, so that its dashboards fit.
 * Records that are sent with `acks: 0` are not counted, since no broker says that it has them.
 */
import type { Chunks, Uuid } from '@tidelog/core';
import {
  batchesOf,
  ConsumerGroupHeartbeat,
  ErrorCode,
  errorName,
  Fetch,
  Produce,
  SyncGroup,
  type RequestOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { RequestListener, RequestEvent } from '../cluster/request-event.ts';
import type { PartitionLag } from '../consumer/consumer.ts';
import { asKafkaError, KafkaError } from '../kafka-error.ts';

type Labels = Record<string, string | number>;

interface MetricOptions {
  name: string;
  help: string;
  labelNames: string[];
  registers: [];
  collect?: () => void;
}

/** What is used of the module prom-client. */
export interface Prometheus {
  /** Where the metrics go. For another one than the default: `{ ...prometheus, register }`. */
  readonly register: { registerMetric(metric: object): void };
  readonly Counter: new (options: MetricOptions) => { inc(labels: Labels, value?: number): void };
  readonly Gauge: new (options: MetricOptions) => { set(labels: Labels, value: number): void; reset(): void };
  readonly Histogram: new (options: MetricOptions & { buckets: number[] }) => {
    observe(labels: Labels, value: number): void;
  };
}

interface LagSource {
  readonly labels: Labels;
  readonly read: () => readonly PartitionLag[];
}

const latencyBuckets = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

/** The metrics of one registry. All clients of a process count in the same ones, by `client_id`. */
class Instruments {
  readonly #prometheus: Prometheus;
  readonly lagSources = new Set<LagSource>();
  readonly recordsSent;
  readonly bytesSent;
  readonly recordsReceived;
  readonly bytesReceived;
  readonly rebalances;
  readonly errors;
  readonly latency;

  constructor(prometheus: Prometheus) {
    this.#prometheus = prometheus;
    const { Gauge, Histogram } = prometheus;
    const sent = 'kafka_producer_topic';
    this.recordsSent = this.#counter(`${sent}_record_send_total`, 'Records that brokers have taken', 'topic');
    this.bytesSent = this.#counter(`${sent}_byte_total`, 'Bytes of these records, as they were sent', 'topic');
    const received = 'kafka_consumer_fetch_manager';
    this.recordsReceived = this.#counter(`${received}_records_consumed_total`, 'Records that were fetched', 'topic');
    this.bytesReceived = this.#counter(`${received}_bytes_consumed_total`, 'Bytes of these records', 'topic');
    const rebalances = 'How often a group has given a consumer its partitions';
    this.rebalances = this.#counter('kafka_consumer_coordinator_rebalance_total', rebalances);
    const errors = 'Requests, or partitions in them, that failed or were rejected; most are tried again';
    this.errors = this.#counter('kafka_client_request_errors_total', errors, 'request', 'error');
    const latency = this.#options(
      'kafka_client_request_duration_seconds',
      'From a request to its answer; a fetch waits for records',
      ['request'],
    );
    this.latency = this.#register(new Histogram({ ...latency, buckets: latencyBuckets }));
    const lag = this.#options(`${received}_records_lag`, 'Records of a partition that are not processed yet', [
      'group',
      'topic',
      'partition',
    ]);
    const gauge = this.#register(new Gauge({ ...lag, collect: () => this.#readLag(gauge) }));
  }

  /** Partitions that have gone to others are gone from the metric, too. */
  #readLag(gauge: InstanceType<Prometheus['Gauge']>): void {
    gauge.reset();
    for (const { labels, read } of this.lagSources) {
      for (const { topic, partition, lag } of read()) {
        if (lag !== undefined) gauge.set({ ...labels, topic, partition }, lag);
      }
    }
  }

  #counter(name: string, help: string, ...labelNames: string[]): InstanceType<Prometheus['Counter']> {
    return this.#register(new this.#prometheus.Counter(this.#options(name, help, labelNames)));
  }

  #options(name: string, help: string, labelNames: string[]): MetricOptions {
    return { name, help, labelNames: ['client_id', ...labelNames], registers: [] };
  }

  #register<Metric extends object>(metric: Metric): Metric {
    this.#prometheus.register.registerMetric(metric);
    return metric;
  }
}

const instrumentsOf = new WeakMap<object, Instruments>();

export interface ClientMetricsOptions {
  readonly clientId: string;
  /** Newer answers call topics by their ids only. */
  readonly nameOf: (topicId: Uuid) => string | undefined;
  /** Is told of everything, too. */
  readonly next: RequestListener | undefined;
}

export class ClientMetrics implements RequestListener {
  readonly #instruments: Instruments;
  readonly #clientId: string;
  readonly #nameOf: ClientMetricsOptions['nameOf'];
  readonly #next: RequestListener | undefined;

  constructor(prometheus: Prometheus, { clientId, nameOf, next }: ClientMetricsOptions) {
    if (typeof prometheus.Counter !== 'function') {
      const text = 'metrics is the module prom-client; for a registry of your own: { ...prometheus, register }';
      throw new KafkaError('INVALID_ARGUMENT', text);
    }
    const instruments = instrumentsOf.get(prometheus.register) ?? new Instruments(prometheus);
    instrumentsOf.set(prometheus.register, instruments);
    this.#instruments = instruments;
    this.#clientId = clientId;
    this.#nameOf = nameOf;
    this.#next = next;
  }

  /** Shows the lag of a consumer until the function is called that this returns. */
  showLag(group: string | undefined, read: () => readonly PartitionLag[]): () => void {
    const { lagSources } = this.#instruments;
    const source = { labels: { client_id: this.#clientId, group: group ?? '' }, read };
    lagSources.add(source);
    return () => void lagSources.delete(source);
  }

  onSent(exchange: RequestEvent): void {
    this.#next?.onSent?.(exchange);
  }

  onCompleted(exchange: RequestEvent): void {
    this.#next?.onCompleted?.(exchange);
    if (exchange.isCanceled === true) return;
    const { latency, errors, rebalances } = this.#instruments;
    const { api, sentAt, completedAt = 0 } = exchange;
    const client = { client_id: this.#clientId };
    const labels = { ...client, request: api.name };
    if (sentAt !== undefined) latency.observe(labels, Math.max(0, completedAt - sentAt) / 1000);
    const error = errorOf(exchange);
    if (error !== undefined) return errors.inc({ ...labels, error });
    if (isAssignment(exchange)) rebalances.inc(client);
    for (const { topic, errorCode, records } of transfersOf(exchange, this.#nameOf)) {
      if (errorCode === ErrorCode.NONE) this.#count(api.name === Produce.name, topic, records);
      else errors.inc({ ...labels, error: errorName(errorCode) });
    }
  }

  #count(isSent: boolean, topic: string, bytes: Chunks | null): void {
    if (bytes === null || bytes.byteLength === 0) return;
    const { recordsSent, bytesSent, recordsReceived, bytesReceived } = this.#instruments;
    const labels = { client_id: this.#clientId, topic };
    let count = 0;
    for (const { header } of batchesOf(bytes)) if (!header.isControl) count += header.recordCount;
    (isSent ? recordsSent : recordsReceived).inc(labels, count);
    (isSent ? bytesSent : bytesReceived).inc(labels, bytes.byteLength);
  }
}

/** Why there is no answer, or what it says as a whole. */
function errorOf({ error, response }: RequestEvent): string | undefined {
  if (response === undefined) {
    const known = asKafkaError(error);
    return known instanceof KafkaError ? known.code : 'UNKNOWN';
  }
  const { errorCode = ErrorCode.NONE } = response as { readonly errorCode?: number };
  return errorCode === ErrorCode.NONE ? undefined : errorName(errorCode);
}

/** In both protocols of groups. */
function isAssignment({ api, response }: RequestEvent): boolean {
  if (api.name === SyncGroup.name) return true;
  if (api.name !== ConsumerGroupHeartbeat.name) return false;
  return (response as ResponseOf<typeof ConsumerGroupHeartbeat>).assignment !== null;
}

interface Transfer {
  readonly topic: string;
  readonly errorCode: number;
  readonly records: Chunks | null;
}

/** What came of each partition that was written or read. */
function transfersOf({ api, request, response }: RequestEvent, nameOf: ClientMetricsOptions['nameOf']): Transfer[] {
  if (api.name === Produce.name) {
    const { topicData } = request as RequestOf<typeof Produce>;
    return (response as ResponseOf<typeof Produce>).responses.flatMap(({ name, topicId, partitionResponses }) => {
      const asked = topicData.find((one) => (name === '' ? one.topicId === topicId : one.name === name));
      const sent = new Map(asked?.partitionData.map(({ index, records }) => [index, records]));
      return partitionResponses.map(({ index, errorCode }) => {
        return { topic: asked?.name ?? name, errorCode, records: sent.get(index) ?? null };
      });
    });
  }
  if (api.name !== Fetch.name) return [];
  return (response as ResponseOf<typeof Fetch>).responses.flatMap(({ topic, topicId, partitions }) => {
    const name = topic === '' ? (nameOf(topicId) ?? '') : topic;
    return partitions.map(({ errorCode, records }) => ({ topic: name, errorCode, records }));
  });
}
