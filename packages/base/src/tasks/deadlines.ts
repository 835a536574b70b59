/**
 * Multiplexes many deadlines onto one timer, so that a deadline that is canceled before it expires costs two heap
 * operations and usually no timer call. The timer is rescheduled only when an earlier deadline is added. If the
 * earliest deadline is canceled, the timer still fires and does nothing.
 */
import { DeadlineQueue, type DeadlineEntry } from './deadline-queue.ts';
import type { Millis, Timer, World } from '../world/world.ts';

export type Deadline = DeadlineEntry<() => void>;

export interface DeadlinesOptions {
  /**
   * Keeps the timer armed when no deadline is left, so that the next one can reuse it. The owner must call `close()`.
   */
  readonly keepTimerUntilClose?: boolean;
}

export class Deadlines {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  readonly #keepTimerUntilClose: boolean;
  readonly #queue = new DeadlineQueue<() => void>();
  #timer: Timer | undefined;
  #armedFor: Millis = Infinity;

  constructor(world: Pick<World, 'clock' | 'timers'>, { keepTimerUntilClose = false }: DeadlinesOptions = {}) {
    this.#world = world;
    this.#keepTimerUntilClose = keepTimerUntilClose;
  }

  get size(): number {
    return this.#queue.size;
  }

  after(delayMs: Millis, callback: () => void): Deadline {
    const entry = this.#queue.add(callback, this.#world.clock.monotonic() + Math.max(0, delayMs));
    this.#arm();
    return entry;
  }

  /** Resolves after the delay, or never if `close()` comes first, so that the caller stops there. */
  wait(delayMs: Millis): Promise<void> {
    return new Promise((resolve) => void this.after(delayMs, resolve));
  }

  /**
   * Cancels a deadline. Canceling the last deadline also cancels the timer, so that the timer does not keep an idle
   * process alive. With `keepTimerUntilClose`, the timer keeps running.
   */
  cancel(deadline: Deadline | undefined): void {
    if (deadline === undefined) return;
    this.#queue.remove(deadline);
    if (this.#queue.size === 0 && !this.#keepTimerUntilClose) this.#disarm();
  }

  /** Cancels all pending and future deadlines without running their callbacks. */
  close(): void {
    this.#disarm();
    this.#armedFor = -Infinity;
  }

  #arm(): void {
    const next = this.#queue.nextDeadline();
    if (next >= this.#armedFor) return;
    this.#disarm();
    this.#armedFor = next;
    const delay = Math.max(0, Math.ceil(next - this.#world.clock.monotonic()));
    this.#timer = this.#world.timers.after(delay, () => this.#expire());
  }

  #disarm(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#armedFor = Infinity;
  }

  #expire(): void {
    this.#disarm();
    const now = this.#world.clock.monotonic();
    for (let due = this.#queue.popDue(now); due !== undefined; due = this.#queue.popDue(now)) due();
    this.#arm();
  }
}
