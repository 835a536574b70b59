/**
 * Limits the cleaner's CPU and disk usage. The cleaner yields to the event loop every few milliseconds, and sleeps when
 * it exceeds the I/O rate limit. `stop` ends any sleep.
 */
import type { Timer, World } from '@tidelog/core';

/** How long the cleaner may run before it yields to the event loop. */
const sliceMs = 2;
/** The cleaner may get this far ahead of its I/O rate before it sleeps. */
const aheadMsMax = 20;

export class Throttler {
  readonly #world: World;
  /** The I/O rate limit, or Infinity for no limit. */
  #bytesPerSecond: number;
  #sliceEnd = 0;
  /** The time at which the rate limit will have caught up with the bytes processed so far. */
  #throttledUntil = 0;
  #currentSleep: { readonly timer: Timer; readonly resolve: () => void } | undefined;
  /** True while sleeping because of the rate limit. */
  #isThrottled = false;
  #stopped = false;

  constructor(world: World, bytesPerSecond: number) {
    this.#world = world;
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Changes the rate limit and cancels the accumulated delay, which can be days under a very low limit. */
  setRate(bytesPerSecond: number): void {
    if (bytesPerSecond === this.#bytesPerSecond) return;
    this.#bytesPerSecond = bytesPerSecond;
    this.#throttledUntil = 0;
    if (this.#isThrottled) this.#wakeUp();
  }

  get stopped(): boolean {
    return this.#stopped;
  }

  /** Resets the time that the cleaner may run before yielding. Call it after the event loop has run. */
  startSlice(): void {
    this.#sliceEnd = this.#world.clock.monotonic() + sliceMs;
  }

  /** True if the cleaner has run for `sliceMs` without yielding, so the caller should call `pause`. */
  get shouldYield(): boolean {
    return this.#world.clock.monotonic() >= this.#sliceEnd;
  }

  /** Yields to the event loop, after which the cleaner may run for another `sliceMs`. */
  async pause(): Promise<void> {
    await this.sleep(0);
    this.startSlice();
  }

  /** Records bytes that were read or written, and sleeps if they exceed the rate limit. */
  async onBytes(bytes: number): Promise<void> {
    this.startSlice();
    if (this.#bytesPerSecond === Infinity || this.#stopped) return;
    const now = this.#world.clock.monotonic();
    this.#throttledUntil = Math.max(this.#throttledUntil, now) + (bytes * 1000) / this.#bytesPerSecond;
    if (this.#throttledUntil - now <= aheadMsMax) return;
    this.#isThrottled = true;
    await this.sleep(this.#throttledUntil - now);
    this.#isThrottled = false;
    this.startSlice();
  }

  /** Sleeps until the time elapses or `stop` is called. Calls must not overlap. */
  sleep(ms: number): Promise<void> {
    if (this.#stopped) return Promise.resolve();
    return new Promise((resolve) => {
      this.#currentSleep = { timer: this.#world.timers.after(ms, resolve), resolve };
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#wakeUp();
  }

  #wakeUp(): void {
    this.#currentSleep?.timer.cancel();
    this.#currentSleep?.resolve();
  }
}
