/**
 * Prometheus metrics for the client. The application supplies prom-client, so it is not a dependency. Metrics that the
 * Java client also has use Micrometer's names and labels, so existing dashboards work. Records sent with `acks: 0` are
 * not counted, because they are never acknowledged.
 */
import { getOrCreate, type Chunks, type Uuid } from '@tidelog/base';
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
import type { MetadataCache } from '../cluster/metadata-cache.ts';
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

/** The parts of the `prom-client` module that the client uses. */
export interface Prometheus {
  /** The registry for the metrics. To use a custom one, pass `{ ...prometheus, register }`. */
  readonly register: { registerMetric(metric: object): void };
  /** The `Counter` class of `prom-client`. */
  readonly Counter: new (options: MetricOptions) => {
    inc(labels: Labels, value?: number): void;
    remove(labels: Labels): void;
  };
  /** The `Gauge` class of `prom-client`. */
  readonly Gauge: new (options: MetricOptions) => { set(labels: Labels, value: number): void; reset(): void };
  /** The `Histogram` class of `prom-client`. */
  readonly Histogram: new (options: MetricOptions & { buckets: number[] }) => {
    observe(labels: Labels, value: number): void;
  };
}

interface LagSource {
  readonly labels: Labels;
  readonly read: () => readonly PartitionLag[];
}

const latencyBuckets = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

/** The metrics of one registry. Clients that share the registry are distinguished by the `client_id` label. */
class Instruments {
  readonly #prometheus: Prometheus;
  readonly lagSources = new Set<LagSource>();
  readonly recordsSent;
  readonly bytesSent;
  readonly recordsReceived;
  readonly bytesReceived;
  readonly rebalances;
  readonly deadLetters;
  readonly errors;
  readonly latency;

  constructor(prometheus: Prometheus) {
    this.#prometheus = prometheus;
    const { Gauge, Histogram } = prometheus;
    const sent = 'kafka_producer_topic';
    this.recordsSent = this.#counter(`${sent}_record_send_total`, 'Records acknowledged by brokers', 'topic');
    this.bytesSent = this.#counter(`${sent}_byte_total`, 'Bytes acknowledged by brokers, after compression', 'topic');
    const received = 'kafka_consumer_fetch_manager';
    this.recordsReceived = this.#counter(`${received}_records_consumed_total`, 'Records fetched from brokers', 'topic');
    this.bytesReceived = this.#counter(`${received}_bytes_consumed_total`, 'Bytes fetched from brokers', 'topic');
    const rebalances = 'Partition assignments received from the group coordinator';
    this.rebalances = this.#counter('kafka_consumer_coordinator_rebalance_total', rebalances);
    const deadLetters = 'Messages written to a dead-letter topic, by their original topic';
    this.deadLetters = this.#counter('kafka_consumer_dead_letters_total', deadLetters, 'group', 'topic');
    const errors = 'Request and partition errors, including those that were retried';
    this.errors = this.#counter('kafka_client_request_errors_total', errors, 'request', 'error');
    const latency = this.#options(
      'kafka_client_request_duration_seconds',
      'Request latency in seconds; for Fetch this includes the long-poll wait',
      ['request'],
    );
    this.latency = this.#register(new Histogram({ ...latency, buckets: latencyBuckets }));
    const lag = this.#options(
      `${received}_records_lag`,
      'Consumer lag: records in the partition that are not yet processed',
      ['group', 'topic', 'partition'],
    );
    const gauge = this.#register(new Gauge({ ...lag, collect: () => this.#readLag(gauge) }));
  }

  /** Rebuilds the lag gauge, which drops partitions that are no longer assigned. */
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
  /** Resolves a topic ID. Newer Fetch responses identify topics only by ID. */
  readonly nameOf: (topicId: Uuid) => string | undefined;
  /** The application's listener, which also receives every event. */
  readonly next: RequestListener | undefined;
}

export class ClientMetrics implements RequestListener {
  readonly #instruments: Instruments;
  readonly #clientId: string;
  readonly #nameOf: ClientMetricsOptions['nameOf'];
  readonly #next: RequestListener | undefined;
  /** The topics that have a series, each with the groups that have written its dead letters. */
  readonly #topics = new Map<string, Set<string>>();

  constructor(prometheus: Prometheus, { clientId, nameOf, next }: ClientMetricsOptions) {
    if (typeof prometheus.Counter !== 'function') {
      const text =
        'The metrics option must be the prom-client module. For a custom registry, pass { ...prometheus, register }';
      throw new KafkaError('INVALID_ARGUMENT', text);
    }
    const instruments = instrumentsOf.get(prometheus.register) ?? new Instruments(prometheus);
    instrumentsOf.set(prometheus.register, instruments);
    this.#instruments = instruments;
    this.#clientId = clientId;
    this.#nameOf = nameOf;
    this.#next = next;
  }

  /** Exports a consumer's lag until the returned function is called. */
  registerLag(group: string | undefined, read: () => readonly PartitionLag[]): () => void {
    const { lagSources } = this.#instruments;
    const source = { labels: { client_id: this.#clientId, group: group ?? '' }, read };
    lagSources.add(source);
    return () => void lagSources.delete(source);
  }

  /** Drops the series of the topics that the metadata no longer has. Call it after each metadata update. */
  dropDeletedTopics(metadata: MetadataCache): void {
    const { recordsSent, bytesSent, recordsReceived, bytesReceived, deadLetters } = this.#instruments;
    for (const [topic, groups] of this.#topics) {
      // The lookup marks the topic as in use, so that the periodic refresh notices its deletion.
      if (metadata.image.topics.has(topic) && metadata.topic(topic) !== undefined) continue;
      const labels = { client_id: this.#clientId, topic };
      for (const counter of [recordsSent, bytesSent, recordsReceived, bytesReceived]) counter.remove(labels);
      for (const group of groups) deadLetters.remove({ ...labels, group });
      this.#topics.delete(topic);
    }
  }

  onDeadLetter(group: string | undefined, topic: string): void {
    getOrCreate(this.#topics, topic, () => new Set()).add(group ?? '');
    this.#instruments.deadLetters.inc({ client_id: this.#clientId, group: group ?? '', topic });
  }

  onQueued(event: RequestEvent): void {
    this.#next?.onQueued?.(event);
  }

  onSent(event: RequestEvent): void {
    this.#next?.onSent?.(event);
  }

  onCompleted(event: RequestEvent): void {
    this.#next?.onCompleted?.(event);
    if (event.isCanceled === true) return;
    const { latency, errors, rebalances } = this.#instruments;
    const { api, sentAt, completedAt = 0 } = event;
    const client = { client_id: this.#clientId };
    const labels = { ...client, request: api.name };
    if (sentAt !== undefined) latency.observe(labels, Math.max(0, completedAt - sentAt) / 1000);
    const error = errorOf(event);
    if (error !== undefined) return errors.inc({ ...labels, error });
    if (isAssignment(event)) rebalances.inc(client);
    for (const { topic, errorCode, records } of transfersOf(event, this.#nameOf)) {
      if (errorCode === ErrorCode.NONE) this.#count(api.name === Produce.name, topic, records);
      else errors.inc({ ...labels, error: errorName(errorCode) });
    }
  }

  #count(isSent: boolean, topic: string, bytes: Chunks | null): void {
    if (bytes === null || bytes.byteLength === 0) return;
    const { recordsSent, bytesSent, recordsReceived, bytesReceived } = this.#instruments;
    const labels = { client_id: this.#clientId, topic };
    if (!this.#topics.has(topic)) this.#topics.set(topic, new Set());
    let count = 0;
    for (const { header } of batchesOf(bytes)) if (!header.isControl) count += header.recordCount;
    (isSent ? recordsSent : recordsReceived).inc(labels, count);
    (isSent ? bytesSent : bytesReceived).inc(labels, bytes.byteLength);
  }
}

/** Returns the name of the request's failure or top-level error code, if any. */
function errorOf({ error, response }: RequestEvent): string | undefined {
  if (response === undefined) {
    const known = asKafkaError(error);
    return known instanceof KafkaError ? known.code : 'UNKNOWN';
  }
  const { errorCode = ErrorCode.NONE } = response as { readonly errorCode?: number };
  return errorCode === ErrorCode.NONE ? undefined : errorName(errorCode);
}

/** Returns true if the response carries a partition assignment, in either group protocol. */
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

/** Returns the error code and records of each partition in a Produce or Fetch exchange. */
function transfersOf({ api, request, response }: RequestEvent, nameOf: ClientMetricsOptions['nameOf']): Transfer[] {
  if (api.name === Produce.name) {
    const { topicData } = request as RequestOf<typeof Produce>;
    return (response as ResponseOf<typeof Produce>).responses.flatMap(({ name, topicId, partitionResponses }) => {
      const requested = topicData.find((one) => (name === '' ? one.topicId === topicId : one.name === name));
      const sent = new Map(requested?.partitionData.map(({ index, records }) => [index, records]));
      return partitionResponses.map(({ index, errorCode }) => {
        return { topic: requested?.name ?? name, errorCode, records: sent.get(index) ?? null };
      });
    });
  }
  if (api.name !== Fetch.name) return [];
  return (response as ResponseOf<typeof Fetch>).responses.flatMap(({ topic, topicId, partitions }) => {
    const name = topic === '' ? (nameOf(topicId) ?? '') : topic;
    return partitions.map(({ errorCode, records }) => ({ topic: name, errorCode, records }));
  });
}
