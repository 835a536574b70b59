/**
 * How much clients take of one thing that has quotas, and how long each has to be silent for it. Only what a quota
 * bounds is measured, and of many that share no bound the last ones: a client may call itself what it likes.
 */
import { WindowedRate, type Millis, type Windows } from '@tidelog/core';
import { Allowance, type AllowanceOptions } from './allowance.ts';
import { QuotaBounds, type Bound, type BoundedEntity, type QuotaClient } from './quota-bounds.ts';

/** Who has one bound together. */
export interface Measured {
  readonly user: string | undefined;
  readonly clientId: string | undefined;
  readonly allowance: Allowance;
  readonly rate: WindowedRate;
  /** How often somebody was told to wait, and how long in all; from the first time on. */
  waits: { readonly count: WindowedRate; readonly ms: WindowedRate } | undefined;
}

export interface QuotaMetersOptions extends AllowanceOptions {
  /** Over which what was taken is shown. */
  readonly windows: Windows;
}

const measuredMax = 10_000;
/** Of a name no more than this counts: clients make them up. */
const nameMaxLength = 200;

export class QuotaMeters {
  readonly #bounds = new QuotaBounds();
  readonly #options: QuotaMetersOptions;
  /** Who was measured last stands last. */
  readonly #measured = new Map<string, Measured>();

  constructor(options: QuotaMetersOptions) {
    this.#options = options;
  }

  /** Nobody has a bound. */
  get isOff(): boolean {
    return this.#bounds.isEmpty;
  }

  /** Whoever is held back by a bound that was too low is free with the next one. */
  setBound(entity: BoundedEntity, perSecond: number | undefined): void {
    if (this.#bounds.set(entity, perSecond)) this.#measured.clear();
  }

  boundOf(client: QuotaClient): number {
    return this.#bounds.of(client)?.perSecond ?? Infinity;
  }

  /** Takes note of what a client had; gives how long it has to be silent now. */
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

  /** How long a client has to wait before it may have anything. */
  owedMs(client: QuotaClient, now: Millis): Millis {
    const bound = this.#bounds.of(client);
    return bound === undefined ? 0 : this.#of(bound, now).allowance.owedMs(now);
  }

  /** Who had something lately. */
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
