/** Limits the disk I/O of the log cleaner or of a log move, like Kafka's Throttler. */
import { sleep, TokenBucket, type Millis, type World } from '@tidelog/base';

/** A shorter delay is carried over to the next call, so that a generous limit needs few timers. */
const minSleepMs: Millis = 20;

export class Throttler {
  readonly #world: World;
  readonly #tokens: TokenBucket;
  /** The I/O rate limit, or Infinity for no limit. */
  #bytesPerSecond: number;
  /** Ends the current sleep. */
  #sleeping: AbortController | undefined;
  #stopped = false;

  constructor(world: World, bytesPerSecond: number) {
    this.#world = world;
    this.#tokens = new TokenBucket({ burstMs: 0, initialCreditMs: 0 }, world.clock.monotonic());
    this.#bytesPerSecond = bytesPerSecond;
  }

  get stopped(): boolean {
    return this.#stopped;
  }

  /** Changes the rate limit and cancels the accumulated delay, which can be days under a very low limit. */
  setRate(bytesPerSecond: number): void {
    if (bytesPerSecond === this.#bytesPerSecond) return;
    this.#bytesPerSecond = bytesPerSecond;
    this.#tokens.reset(this.#world.clock.monotonic());
    this.#sleeping?.abort();
  }

  /**
   * Records bytes that were read or written, and sleeps if they exceed the rate limit. The signal ends the sleep early,
   * and the remaining delay applies to the next call. Calls must not overlap.
   */
  async onBytes(bytes: number, signal?: AbortSignal): Promise<void> {
    if (this.#stopped) return;
    const delayMs = this.#tokens.take(bytes, this.#bytesPerSecond, this.#world.clock.monotonic());
    if (delayMs <= minSleepMs) return;
    this.#sleeping = new AbortController();
    const wake = signal === undefined ? this.#sleeping.signal : AbortSignal.any([this.#sleeping.signal, signal]);
    await sleep(this.#world, delayMs, wake).catch(() => undefined);
  }

  /** Ends the current sleep and prevents further ones. */
  stop(): void {
    this.#stopped = true;
    this.#sleeping?.abort();
  }
}
