/**
 * Network metrics, named after Kafka's `kafka.network:type=RequestMetrics` and socket server metrics. All listeners and
 * dispatchers that use the same Metrics share one instance. Labels are the API, its version, error and listener.
 */
import type { Counter, Gauge, Histogram, Labels, Metrics, Millis } from '@tidelog/base';

const prefix = 'kafka_network_requestmetrics';
const known = new WeakMap<Metrics, NetworkMetrics>();

export class NetworkMetrics {
  readonly errors: Counter;
  readonly expiredConnections: Counter;
  readonly rejectedConnections: Counter;
  readonly successfulAuthentications: Counter;
  readonly failedAuthentications: Counter;
  readonly #metrics: Metrics;
  readonly #connectionCount: Gauge;
  readonly #connectionCreations: Counter;
  readonly #connections = new Map<string, { readonly labels: Labels; open: number }>();
  readonly #meters = new Map<string, ApiMeter>();

  private constructor(metrics: Metrics) {
    this.#metrics = metrics;
    const ofMeters = (name: string, help: string, read: (meter: ApiMeter) => number): void =>
      metrics.counterOf({ name: `${prefix}_${name}`, help, labels: ['request'] }, () =>
        this.#used().map((meter) => [meter.labels, read(meter)]),
      );
    const requests = { name: `${prefix}_requests_total`, help: 'Completed requests.', labels: ['request', 'version'] };
    metrics.counterOf(requests, () => this.#used().flatMap((meter) => meter.byVersion()));
    ofMeters('requestbytes_total', 'Total size of requests in bytes.', (meter) => meter.requestBytes);
    ofMeters('responsebytes_total', 'Total size of responses in bytes.', (meter) => meter.responseBytes);
    const help = 'Responses to clients with an error that a retry cannot fix.';
    this.errors = metrics.counter({ name: `${prefix}_errors_total`, help, labels: ['request', 'error'] });
    this.expiredConnections = metrics.counter({
      name: 'kafka_network_socketserver_expiredconnectionskilled_total',
      help: 'Connections closed because they were idle or sent a request too slowly.',
      labels: ['listener'],
    });
    this.rejectedConnections = metrics.counter({
      name: 'kafka_network_acceptor_refusedconnections_total',
      help: 'Connections rejected because a connection limit was reached.',
      labels: ['listener'],
    });
    this.successfulAuthentications = metrics.counter({
      name: 'kafka_server_socket_server_metrics_successful_authentication_total',
      help: 'Successful SASL authentications.',
      labels: ['listener'],
    });
    this.failedAuthentications = metrics.counter({
      name: 'kafka_server_socket_server_metrics_failed_authentication_total',
      help: 'Failed SASL authentications, caused by invalid credentials or an invalid SASL exchange.',
      labels: ['listener'],
    });
    this.#connectionCount = metrics.gauge({
      name: 'kafka_server_socket_server_metrics_connection_count',
      help: 'Open connections.',
      labels: ['listener'],
    });
    this.#connectionCreations = metrics.counter({
      name: 'kafka_server_socket_server_metrics_connection_creation_total',
      help: 'Connections accepted.',
      labels: ['listener'],
    });
  }

  static of(metrics: Metrics): NetworkMetrics {
    let set = known.get(metrics);
    if (set === undefined) known.set(metrics, (set = new NetworkMetrics(metrics)));
    return set;
  }

  connectionsChanged(listener: string, by: 1 | -1): void {
    let connections = this.#connections.get(listener);
    if (connections === undefined) this.#connections.set(listener, (connections = { labels: { listener }, open: 0 }));
    connections.open += by;
    this.#connectionCount.set(connections.open, connections.labels);
    if (by > 0) this.#connectionCreations.add(1, connections.labels);
  }

  meterOf(request: string): ApiMeter {
    let meter = this.#meters.get(request);
    if (meter === undefined) this.#meters.set(request, (meter = new ApiMeter(this.#metrics, request)));
    return meter;
  }

  #used(): ApiMeter[] {
    return Array.from(this.#meters.values()).filter((meter) => meter.requestBytes > 0);
  }
}

/** The request metrics of one API. */
export class ApiMeter {
  readonly labels: Labels;
  #requestBytes = 0;
  #responseBytes = 0;
  readonly #requests: number[] = [];
  readonly #total: Histogram;
  readonly #queue: Histogram;
  readonly #local: Histogram;
  readonly #remote: Histogram;
  readonly #throttle: Histogram;

  constructor(metrics: Metrics, request: string) {
    this.labels = { request };
    const time = (name: string, help: string): Histogram =>
      metrics.histogram({ name: `${prefix}_${name}timems`, help, labels: ['request'] }, this.labels);
    this.#total = time('total', 'Time in ms from receiving a request to completing its response.');
    this.#queue = time('requestqueue', 'Time in ms that a request waits before its handler starts.');
    this.#local = time('local', 'Time in ms that a request spends in the synchronous part of its handler.');
    this.#remote = time('remote', 'Time in ms that a request waits for replication, disk I/O, other brokers or data.');
    this.#throttle = time('throttle', 'Throttle time in ms of requests that exceeded a quota.');
  }

  get requestBytes(): number {
    return this.#requestBytes;
  }

  get responseBytes(): number {
    return this.#responseBytes;
  }

  record(call: {
    readonly version: number;
    readonly throttleMs: Millis;
    readonly requestBytes: number;
    readonly responseBytes: number;
    readonly receivedAt: Millis;
    readonly startedAt: Millis;
    readonly returnedAt: Millis;
    readonly respondedAt: Millis;
  }): void {
    const { version, respondedAt } = call;
    while (this.#requests.length <= version) this.#requests.push(0);
    this.#requests[version]!++;
    this.#requestBytes += call.requestBytes;
    this.#responseBytes += call.responseBytes;
    this.#total.observe(respondedAt - call.receivedAt);
    this.#queue.observe(call.startedAt - call.receivedAt);
    this.#local.observe(call.returnedAt - call.startedAt);
    this.#remote.observe(respondedAt - call.returnedAt);
    if (call.throttleMs > 0) this.#throttle.observe(call.throttleMs);
  }

  byVersion(): (readonly [Labels, number])[] {
    return this.#requests.flatMap((count, version) =>
      count === 0 ? [] : [[{ ...this.labels, version: String(version) }, count]],
    );
  }
}
