/**
 * Enforces user, client ID and IP quotas on this node (KIP-13, KIP-55, KIP-124, KIP-599, KIP-612). The quotas come from
 * the metadata log.
 *
 * A request handler records a client's usage and receives the throttle time. This class never closes a connection.
 * Calls for a quota type that is not configured cost almost nothing.
 */
import { WindowedRate, type Clock, type Labels, type Metrics, type Millis, type Windows } from '@tidelog/base';
import { entityOfKey, type MetadataDelta, type MetadataImage, type MetadataPublisher } from '@tidelog/metadata';
import { canonicalHost } from '../authorizer/core/hosts.ts';
import { QuotaMeters, type ClientUsage } from './core/quota-meters.ts';
import type { QuotaClient } from './core/quota-resolver.ts';

/** The quota types. They limit bytes per second, the percentage of process time, and partition mutations per second. */
export type QuotaKey = 'producer_byte_rate' | 'consumer_byte_rate' | 'request_percentage' | 'controller_mutation_rate';

export interface ClientQuotasOptions {
  readonly clock: Clock;
  readonly metrics: Metrics;
  /** quota.window.num and quota.window.size.seconds */
  readonly windows: Windows;
  /** controller.quota.window.num and controller.quota.window.size.seconds */
  readonly controllerWindows: Windows;
}

/** The request properties that select a quota. `RequestContext` in @tidelog/net satisfies this interface. */
export interface QuotaRequest {
  /** The authenticated principal, for example `User:alice`. */
  readonly principal: string;
  readonly clientId: string | null;
}

/** The name of each quota type in Kafka's metrics. */
const resources: Readonly<Record<QuotaKey, string>> = {
  producer_byte_rate: 'Produce',
  consumer_byte_rate: 'Fetch',
  request_percentage: 'Request',
  controller_mutation_rate: 'ControllerMutation',
};
const connectionRate = 'connection_creation_rate';
/** The maximum number of clients per quota type that a metrics scrape reports. */
const maxReportedClients = 1000;

export class ClientQuotas implements MetadataPublisher {
  readonly name = 'client quotas';
  readonly #clock: Clock;
  readonly #meters: Readonly<Record<QuotaKey, QuotaMeters>>;
  /** Connection rate quotas. The IP address is stored in the `user` field. */
  readonly #connections: QuotaMeters;
  /**
   * Paces the tasks of each client by its `request_percentage`. The meter of the requests cannot do that: it forgives
   * a throttle time above one window, as in Kafka, and busy connections would keep the tasks waiting indefinitely.
   */
  readonly #tasks: QuotaMeters;
  readonly #exemptTime: WindowedRate;
  readonly #windowMs: Millis;

  constructor({ clock, metrics, windows, controllerWindows }: ClientQuotasOptions) {
    this.#clock = clock;
    const { windowMs } = windows;
    this.#windowMs = windowMs;
    const timeMs = windows.windows * windowMs;
    const mutationsMs = controllerWindows.windows * controllerWindows.windowMs;
    // Allow only a small burst, so that a client that sends as fast as it can stays close to its quota over any ten
    // seconds, even after an idle period.
    const bytes = { windows, burstMs: windowMs / 2, initialCreditMs: 0 };
    this.#meters = {
      producer_byte_rate: new QuotaMeters(bytes),
      consumer_byte_rate: new QuotaMeters(bytes),
      request_percentage: new QuotaMeters({
        windows,
        burstMs: timeMs,
        initialCreditMs: timeMs,
        maxThrottleMs: windowMs,
      }),
      controller_mutation_rate: new QuotaMeters({
        windows: controllerWindows,
        burstMs: mutationsMs,
        initialCreditMs: mutationsMs,
      }),
    };
    this.#connections = new QuotaMeters({ windows, burstMs: windowMs, initialCreditMs: windowMs });
    this.#tasks = new QuotaMeters({ windows, burstMs: timeMs, initialCreditMs: timeMs });
    this.#exemptTime = new WindowedRate(windows);
    this.#registerMetrics(metrics);
  }

  onMetadata(_image: MetadataImage, delta: MetadataDelta): void {
    for (const [key, quotas] of delta.changes.clientQuotas) {
      const entity = new Map(entityOfKey(key).map(({ entityType, entityName }) => [entityType, entityName]));
      const ip = entity.get('ip');
      if (ip !== undefined) {
        const user = ip === null ? null : canonicalHost(ip);
        this.#connections.setQuota({ user, clientId: undefined }, quotas?.values.get(connectionRate));
        continue;
      }
      const client = { user: entity.get('user'), clientId: entity.get('client-id') };
      for (const kind of Object.keys(resources) as QuotaKey[]) {
        this.#meters[kind].setQuota(client, quotas?.values.get(kind));
      }
      this.#tasks.setQuota(client, quotas?.values.get('request_percentage'));
    }
  }

  isSet(kind: QuotaKey): boolean {
    return !this.#meters[kind].isOff;
  }

  /** Returns the client's quota per second, or Infinity if no quota applies to it. */
  quotaOf(kind: QuotaKey, request: QuotaRequest): number {
    return this.isSet(kind) ? this.#meters[kind].quotaOf(clientOf(request)) : Infinity;
  }

  /** Returns an ID that is the same for all clients that share the client's quota. */
  idOf(kind: QuotaKey, request: QuotaRequest): string {
    return `${kind} ${this.#meters[kind].idOf(clientOf(request))}`;
  }

  /** Records usage by a client and returns its throttle time. */
  charge(kind: QuotaKey, request: QuotaRequest, amount: number): Millis {
    return this.isSet(kind) ? this.#meters[kind].charge(clientOf(request), amount, this.#clock.monotonic()) : 0;
  }

  /** Returns the client's remaining throttle time without recording any usage. */
  throttleMs(kind: QuotaKey, request: QuotaRequest): Millis {
    return this.isSet(kind) ? this.#meters[kind].throttleMs(clientOf(request), this.#clock.monotonic()) : 0;
  }

  /**
   * Returns how long the client must wait before the broker transfers more records for it, or 0 if it need not wait.
   * Muting affects only one connection, so this delay is what limits a client that reconnects or uses many connections.
   *
   * A client may exceed its quota by one quota window's worth of bytes. The delay ends half a window before the
   * throttle time does. A connection that is already waiting therefore goes before the connection that was just served
   * and is still muted.
   */
  admissionDelayMs(kind: 'producer_byte_rate' | 'consumer_byte_rate', request: QuotaRequest): Millis {
    const throttleMs = this.throttleMs(kind, request);
    return throttleMs > this.#windowMs ? throttleMs - this.#windowMs / 2 : 0;
  }

  /** True if any `request_percentage` quota is configured. */
  get hasRequestQuota(): boolean {
    return this.isSet('request_percentage');
  }

  /** Records the event loop time that a request used and returns the client's throttle time. */
  recordRequestTime(request: QuotaRequest, busyMs: Millis): Millis {
    return this.charge('request_percentage', request, percentOf(busyMs));
  }

  /**
   * Records the time of a task that ran for the client outside its requests, such as a schedule's occurrence or a
   * compression in the thread pool. It counts like request time, and returns the client's throttle time.
   */
  recordTaskTime(request: QuotaRequest, busyMs: Millis): Millis {
    if (!this.hasRequestQuota) return 0;
    this.#tasks.charge(clientOf(request), percentOf(busyMs), this.#clock.monotonic());
    return this.recordRequestTime(request, busyMs);
  }

  /** Returns how long the client's next task must wait for its request quota, or 0 if it can start. */
  taskDelayMs(request: QuotaRequest): Millis {
    return this.hasRequestQuota ? this.#tasks.throttleMs(clientOf(request), this.#clock.monotonic()) : 0;
  }

  /** Returns the client's remaining throttle time under its request quota. */
  requestThrottleMs(request: QuotaRequest): Millis {
    return this.throttleMs('request_percentage', request);
  }

  /**
   * Records a new connection from this address and returns how long to delay it. If the address is already throttled
   * for longer than `maxWaitMs`, the connection is not charged, because the caller rejects it.
   */
  recordConnection(remoteAddress: string, maxWaitMs: Millis): Millis {
    if (this.#connections.isOff) return 0;
    const client = { user: canonicalHost(remoteAddress), clientId: '' };
    const now = this.#clock.monotonic();
    const throttleMs = this.#connections.throttleMs(client, now);
    return throttleMs > maxWaitMs ? throttleMs : this.#connections.charge(client, 1, now);
  }

  /** Records time spent on requests between nodes, which are exempt from quotas. */
  recordExemptTime(busyMs: Millis): void {
    this.#exemptTime.record(percentOf(busyMs), this.#clock.monotonic());
  }

  #registerMetrics(metrics: Metrics): void {
    const usageGauge = (
      { name, help, kinds }: { readonly name: string; readonly help: string; readonly kinds: readonly QuotaKey[] },
      read: (measured: ClientUsage, now: Millis) => number,
    ): void =>
      metrics.gaugeOf({ name: `kafka_server_quota_${name}`, help, labels: ['resource', 'user', 'clientId'] }, () => {
        const now = this.#clock.monotonic();
        return kinds.flatMap((kind) =>
          this.#meters[kind]
            .measured(now)
            .slice(-maxReportedClients)
            .map((measured) => [labelsOf(kind, measured), read(measured, now)] as const),
        );
      });
    const rate = ({ rate: one }: ClientUsage, now: Millis): number => one.perSecond(now);
    const bytes = ['producer_byte_rate', 'consumer_byte_rate'] as const;
    usageGauge(
      { name: 'byte_rate', help: 'Byte rate of each client that has a quota, in bytes per second.', kinds: bytes },
      rate,
    );
    const timed = { name: 'request_time', help: 'Percentage of process time used by each client that has a quota.' };
    usageGauge({ ...timed, kinds: ['request_percentage'] }, rate);
    const waited = {
      name: 'throttle_time',
      help: 'Average throttle time of each client that has a quota, in milliseconds.',
    };
    usageGauge({ ...waited, kinds: Object.keys(resources) as QuotaKey[] }, ({ throttles }, now) => {
      return throttles === undefined ? 0 : throttles.ms.total(now) / Math.max(1, throttles.count.total(now));
    });
    metrics.gaugeOf(
      {
        name: 'kafka_server_quota_exempt_request_time',
        help: 'Percentage of process time used by quota-exempt requests.',
      },
      () => this.#exemptTime.perSecond(this.#clock.monotonic()),
    );
  }
}

/** Converts milliseconds to a percentage of one second, the unit of `request_percentage`. */
function percentOf(busyMs: Millis): number {
  return busyMs / 10;
}

function clientOf({ principal, clientId }: QuotaRequest): QuotaClient {
  return { user: principal.slice(principal.indexOf(':') + 1), clientId: clientId ?? '' };
}

function labelsOf(kind: QuotaKey, { user = '', clientId = '' }: ClientUsage): Labels {
  return { resource: resources[kind], user, clientId };
}
