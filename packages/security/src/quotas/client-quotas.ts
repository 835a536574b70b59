/**
 * The quotas of clients on this node: what the metadata allows users, client ids and addresses, and what they take of
 * it (KIP-13, 55, 124, 599, 612). A handler says what a client had, and hears for how long the client has to be silent.
 * No connection is closed by this; while no quota of a kind is set, asking costs next to nothing.
 */
import { WindowedRate, type Clock, type Labels, type Metrics, type Millis, type Windows } from '@tidelog/core';
import { entityOfKey, type MetadataDelta, type MetadataImage, type MetadataPublisher } from '@tidelog/metadata';
import { canonicalHost } from '../authorizer/core/canonical-host.ts';
import type { QuotaClient } from './core/quota-bounds.ts';
import { QuotaMeters, type Measured } from './core/quota-meters.ts';

/** Bytes, percent of this process's time, and partitions, all of them a second. */
export type QuotaKey = 'producer_byte_rate' | 'consumer_byte_rate' | 'request_percentage' | 'controller_mutation_rate';

export interface ClientQuotasOptions {
  readonly clock: Clock;
  readonly metrics: Metrics;
  /** quota.window.num and quota.window.size.seconds */
  readonly windows: Windows;
  /** controller.quota.window.num and controller.quota.window.size.seconds */
  readonly controllerWindows: Windows;
}

/** What quotas have to know of a request; net's RequestContext has all of it. */
export interface QuotaRequest {
  /** Kafka's form: `User:alice`. */
  readonly principal: string;
  readonly clientId: string | null;
}

/** Kafka's name for each kind in its metrics. */
const resources: Readonly<Record<QuotaKey, string>> = {
  producer_byte_rate: 'Produce',
  consumer_byte_rate: 'Fetch',
  request_percentage: 'Request',
  controller_mutation_rate: 'ControllerMutation',
};
const connectionRate = 'connection_creation_rate';
/** Of so many that are measured a scrape has series. */
const shownMax = 1000;

export class ClientQuotas implements MetadataPublisher {
  readonly name = 'client quotas';
  readonly #clock: Clock;
  readonly #meters: Readonly<Record<QuotaKey, QuotaMeters>>;
  /** By address, which stands where a user stands. */
  readonly #connections: QuotaMeters;
  readonly #exemptTime: WindowedRate;

  constructor({ clock, metrics, windows, controllerWindows }: ClientQuotasOptions) {
    this.#clock = clock;
    const { windowMs } = windows;
    const timeMs = windows.windows * windowMs;
    const mutationsMs = controllerWindows.windows * controllerWindows.windowMs;
    // Whoever takes all that he can get has his rate in any ten seconds, also after a pause.
    const bytes = { windows, savedMs: windowMs / 2, headStartMs: 0 };
    this.#meters = {
      producer_byte_rate: new QuotaMeters(bytes),
      consumer_byte_rate: new QuotaMeters(bytes),
      request_percentage: new QuotaMeters({ windows, savedMs: timeMs, headStartMs: timeMs, owedMs: windowMs }),
      controller_mutation_rate: new QuotaMeters({
        windows: controllerWindows,
        savedMs: mutationsMs,
        headStartMs: mutationsMs,
      }),
    };
    this.#connections = new QuotaMeters({ windows, savedMs: windowMs, headStartMs: windowMs });
    this.#exemptTime = new WindowedRate(windows);
    this.#expose(metrics);
  }

  onMetadata(_image: MetadataImage, delta: MetadataDelta): void {
    for (const [key, quotas] of delta.changes.clientQuotas) {
      const entity = new Map(entityOfKey(key).map(({ entityType, entityName }) => [entityType, entityName]));
      const ip = entity.get('ip');
      if (ip !== undefined) {
        const user = ip === null ? null : canonicalHost(ip);
        this.#connections.setBound({ user, clientId: undefined }, quotas?.values.get(connectionRate));
        continue;
      }
      const client = { user: entity.get('user'), clientId: entity.get('client-id') };
      for (const kind of Object.keys(resources) as QuotaKey[]) {
        this.#meters[kind].setBound(client, quotas?.values.get(kind));
      }
    }
  }

  isSet(kind: QuotaKey): boolean {
    return !this.#meters[kind].isOff;
  }

  /** What the client may have a second; Infinity where no quota is for it. */
  boundOf(kind: QuotaKey, request: QuotaRequest): number {
    return this.isSet(kind) ? this.#meters[kind].boundOf(clientOf(request)) : Infinity;
  }

  /** Takes note of what a client had; gives how long it has to be silent for it. */
  charge(kind: QuotaKey, request: QuotaRequest, amount: number): Millis {
    return this.isSet(kind) ? this.#meters[kind].charge(clientOf(request), amount, this.#clock.monotonic()) : 0;
  }

  /** How long the client has to wait before it may have anything. */
  owedMs(kind: QuotaKey, request: QuotaRequest): Millis {
    return this.isSet(kind) ? this.#meters[kind].owedMs(clientOf(request), this.#clock.monotonic()) : 0;
  }

  /** There is a quota for the time that requests take. */
  get isTimed(): boolean {
    return this.isSet('request_percentage');
  }

  /** A request took so much time of the loop: how long its client has to be silent. */
  requestWaitMs(request: QuotaRequest, busyMs: Millis): Millis {
    return this.charge('request_percentage', request, percentOf(busyMs));
  }

  /**
   * A connection from that address was accepted: how long it has to wait before it is served. Those that would wait for
   * longer than that do not count: they are rejected.
   */
  connectionWaitMs(remoteAddress: string, patienceMs: Millis): Millis {
    if (this.#connections.isOff) return 0;
    const client = { user: canonicalHost(remoteAddress), clientId: '' };
    const now = this.#clock.monotonic();
    const owedMs = this.#connections.owedMs(client, now);
    return owedMs > patienceMs ? owedMs : this.#connections.charge(client, 1, now);
  }

  /** Time that went into what nodes ask of each other, which has no quota. */
  noteExempt(busyMs: Millis): void {
    this.#exemptTime.record(percentOf(busyMs), this.#clock.monotonic());
  }

  #expose(metrics: Metrics): void {
    const ofMeasured = (
      { name, help, kinds }: { readonly name: string; readonly help: string; readonly kinds: readonly QuotaKey[] },
      read: (measured: Measured, now: Millis) => number,
    ): void =>
      metrics.gaugeOf({ name: `kafka_server_quota_${name}`, help, labels: ['resource', 'user', 'clientId'] }, () => {
        const now = this.#clock.monotonic();
        return kinds.flatMap((kind) =>
          this.#meters[kind]
            .measured(now)
            .slice(-shownMax)
            .map((measured) => [labelsOf(kind, measured), read(measured, now)] as const),
        );
      });
    const rate = ({ rate: one }: Measured, now: Millis): number => one.perSecond(now);
    const bytes = ['producer_byte_rate', 'consumer_byte_rate'] as const;
    ofMeasured({ name: 'byte_rate', help: 'Bytes a second of clients with a quota.', kinds: bytes }, rate);
    const timed = { name: 'request_time', help: 'Percent of the time of this process that clients with a quota take.' };
    ofMeasured({ ...timed, kinds: ['request_percentage'] }, rate);
    const waited = {
      name: 'throttle_time',
      help: 'How long clients above their quota are held back, in ms on average.',
    };
    ofMeasured({ ...waited, kinds: Object.keys(resources) as QuotaKey[] }, ({ waits }, now) => {
      return waits === undefined ? 0 : waits.ms.total(now) / Math.max(1, waits.count.total(now));
    });
    metrics.gaugeOf(
      { name: 'kafka_server_quota_exempt_request_time', help: 'Percent that nodes take, which have no quota.' },
      () => this.#exemptTime.perSecond(this.#clock.monotonic()),
    );
  }
}

/** Of a second, as the quota `request_percentage` has it. */
function percentOf(busyMs: Millis): number {
  return busyMs / 10;
}

function clientOf({ principal, clientId }: QuotaRequest): QuotaClient {
  return { user: principal.slice(principal.indexOf(':') + 1), clientId: clientId ?? '' };
}

function labelsOf(kind: QuotaKey, { user = '', clientId = '' }: Measured): Labels {
  return { resource: resources[kind], user, clientId };
}
