/**
 * Tracks usage and computes throttle times for one quota type. Only clients that have a quota are tracked. Because
 * clients choose their own IDs, only the most recently used entries are kept.
 */
import { WindowedRate, type Millis, type Windows } from '@tidelog/core';
import { Allowance, type AllowanceOptions } from './allowance.ts';
import { QuotaBounds, type Bound, type BoundedEntity, type QuotaClient } from './quota-bounds.ts';

/** The usage of a group of clients that share one quota. */
export interface Measured {
  readonly user: string | undefined;
  readonly clientId: string | undefined;
  readonly allowance: Allowance;
  readonly rate: WindowedRate;
  /** The number and total duration of throttles. Undefined until the first one. */
  waits: { readonly count: WindowedRate; readonly ms: WindowedRate } | undefined;
}

export interface QuotaMetersOptions extends AllowanceOptions {
  /** The sample windows over which usage is reported in metrics. */
  readonly windows: Windows;
}

const measuredMax = 10_000;
/** User names and client IDs are truncated to this length, because clients control them. */
const nameMaxLength = 200;

export class QuotaMeters {
  readonly #bounds = new QuotaBounds();
  readonly #options: QuotaMetersOptions;
  /** Ordered from least to most recently used. */
  readonly #measured = new Map<string, Measured>();

  constructor(options: QuotaMetersOptions) {
    this.#options = options;
  }

  /** True if no quota of this type is configured. */
  get isOff(): boolean {
    return this.#bounds.isEmpty;
  }

  /** Sets or removes a quota. A change resets all usage, so clients throttled by the old quota resume immediately. */
  setBound(entity: BoundedEntity, perSecond: number | undefined): void {
    if (this.#bounds.set(entity, perSecond)) this.#measured.clear();
  }

  boundOf(client: QuotaClient): number {
    return this.#bounds.of(client)?.perSecond ?? Infinity;
  }

  /** Records usage by a client and returns its throttle time. */
  charge(client: QuotaClient, amount: number, now: Millis): Millis {
    const bound = this.#bounds.of(client);
    if (bound === undefined) return 0;
    const measured = this.#of(bound, now);
    measured.rate.record(amount, now);
    const waitMs = measured.allowance.take(amount, bound.perSecond, now);
    if (waitMs > 0) {
      const { windows } = this.#options;
      measured.waits ??= { count: new WindowedRate(windows), ms: new WindowedRate(windows) };
      measured.waits.count.record(1, now);
      measured.waits.ms.record(waitMs, now);
    }
    return waitMs;
  }

  /** Returns the client's remaining throttle time without recording any usage. */
  owedMs(client: QuotaClient, now: Millis): Millis {
    const bound = this.#bounds.of(client);
    return bound === undefined ? 0 : this.#of(bound, now).allowance.owedMs(now);
  }

  /** Returns the entries that recorded usage within the sample windows. */
  measured(now: Millis): Measured[] {
    return Array.from(this.#measured.values()).filter(({ rate }) => rate.total(now) > 0);
  }

  #of(bound: Bound, now: Millis): Measured {
    const user = bound.user?.slice(0, nameMaxLength);
    const clientId = bound.clientId?.slice(0, nameMaxLength);
    const key = JSON.stringify([user, clientId]);
    const measured = this.#measured.get(key) ?? {
      user,
      clientId,
      allowance: new Allowance(this.#options, now),
      rate: new WindowedRate(this.#options.windows),
      waits: undefined,
    };
    this.#measured.delete(key);
    this.#measured.set(key, measured);
    if (this.#measured.size > measuredMax) {
      const [oldest = ''] = this.#measured.keys();
      this.#measured.delete(oldest);
    }
    return measured;
  }
}
