/**
 * Tracks usage and computes throttle times for one quota type. Only clients that have a quota are tracked. Because
 * clients choose their own IDs, only the most recently used entries are kept.
 */
import { TokenBucket, WindowedRate, type Millis, type TokenBucketOptions, type Windows } from '@tidelog/base';
import { QuotaResolver, type ClientEntity, type QuotaClient, type ResolvedQuota } from './quota-resolver.ts';

/** The usage of a group of clients that share one quota. */
export interface ClientUsage {
  readonly user: string | undefined;
  readonly clientId: string | undefined;
  readonly bucket: TokenBucket;
  readonly rate: WindowedRate;
  usedAt: Millis;
  /**
   * How often and for how long in total these clients were throttled. Undefined until they are throttled for the first
   * time.
   */
  throttles: { readonly count: WindowedRate; readonly ms: WindowedRate } | undefined;
}

export interface QuotaMetersOptions extends TokenBucketOptions {
  /** The sample windows over which usage is reported in metrics. */
  readonly windows: Windows;
}

const maxTrackedClients = 10_000;
/** As in Kafka, the usage of an inactive client expires after an hour. */
const maxIdleMs: Millis = 3_600_000;
/** User names and client IDs are truncated to this length, because clients control them. */
const nameMaxLength = 200;

export class QuotaMeters {
  readonly #quotas = new QuotaResolver();
  readonly #options: QuotaMetersOptions;
  /** Ordered from least to most recently used. */
  readonly #usage = new Map<string, ClientUsage>();

  constructor(options: QuotaMetersOptions) {
    this.#options = options;
  }

  /** True if no quota of this type is configured. */
  get isOff(): boolean {
    return this.#quotas.isEmpty;
  }

  /** Sets or removes a quota. A change resets all usage, so clients throttled by the old quota resume immediately. */
  setQuota(entity: ClientEntity, perSecond: number | undefined): void {
    if (this.#quotas.set(entity, perSecond)) this.#usage.clear();
  }

  quotaOf(client: QuotaClient): number {
    return this.#quotas.of(client)?.perSecond ?? Infinity;
  }

  idOf(client: QuotaClient): string {
    const quota = this.#quotas.of(client);
    return JSON.stringify([quota?.user, quota?.clientId]);
  }

  /** Records usage by a client and returns its throttle time. */
  charge(client: QuotaClient, amount: number, now: Millis): Millis {
    const quota = this.#quotas.of(client);
    if (quota === undefined) return 0;
    const measured = this.#of(quota, now);
    measured.rate.record(amount, now);
    const waitMs = measured.bucket.take(amount, quota.perSecond, now);
    if (waitMs > 0) {
      const { windows } = this.#options;
      measured.throttles ??= { count: new WindowedRate(windows), ms: new WindowedRate(windows) };
      measured.throttles.count.record(1, now);
      measured.throttles.ms.record(waitMs, now);
    }
    return waitMs;
  }

  /** Returns the client's remaining throttle time without recording any usage. */
  throttleMs(client: QuotaClient, now: Millis): Millis {
    const quota = this.#quotas.of(client);
    return quota === undefined ? 0 : this.#of(quota, now).bucket.throttleMs(now);
  }

  /** Returns the entries that recorded usage within the sample windows. */
  measured(now: Millis): ClientUsage[] {
    return Array.from(this.#usage.values()).filter(({ rate }) => rate.total(now) > 0);
  }

  #of(quota: ResolvedQuota, now: Millis): ClientUsage {
    const user = quota.user?.slice(0, nameMaxLength);
    const clientId = quota.clientId?.slice(0, nameMaxLength);
    const key = JSON.stringify([user, clientId]);
    const measured = this.#usage.get(key) ?? {
      user,
      clientId,
      bucket: new TokenBucket(this.#options, now),
      rate: new WindowedRate(this.#options.windows),
      throttles: undefined,
      usedAt: now,
    };
    measured.usedAt = now;
    const isKnown = this.#usage.delete(key);
    this.#usage.set(key, measured);
    if (isKnown) return measured;
    for (const [oldest, { usedAt }] of this.#usage) {
      if (this.#usage.size <= maxTrackedClients && now - usedAt < maxIdleMs) break;
      this.#usage.delete(oldest);
    }
    return measured;
  }
}
