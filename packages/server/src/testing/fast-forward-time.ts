import { DeadlineQueue, NodeClock, NodeTimers, type Clock, type Millis, type Timer, type Timers } from '@tidelog/base';

/** Far below every timeout, because an idle event loop may still be waiting for another thread. */
const jumpMs = 20;
const minIdleMs = 0.5;
/** The most real time that counts between two readings, so that a pause of the process expires no timeout. */
const maxStepMs = 100;

/**
 * A clock that follows the real time while the event loop is busy, and jumps forward while it is idle. Unlike
 * `VirtualTime`, it works with real sockets. To a node, each jump looks like a short pause on a busy machine.
 */
export class FastForwardTime implements Clock {
  readonly #real = new NodeClock();
  readonly #pending = new DeadlineQueue<() => void>();
  readonly #wallOffsetMs: Millis = this.#real.wall() - this.#real.monotonic();
  #skippedMs: Millis = 0;
  #readAt: Millis = this.#real.monotonic();
  #isTicking = false;

  monotonic(): Millis {
    const now = this.#real.monotonic();
    this.#skippedMs -= Math.max(0, now - this.#readAt - maxStepMs);
    this.#readAt = now;
    return now + this.#skippedMs;
  }

  wall(): Millis {
    return Math.floor(this.#wallOffsetMs + this.monotonic());
  }

  /** Returns timers on this clock for one node or client. */
  createTimers(): Timers {
    const real = new NodeTimers();
    return {
      after: (delayMs, callback) => this.#after(delayMs, callback),
      endOfTurn: (callback) => real.endOfTurn(callback),
    };
  }

  #after(delayMs: Millis, callback: () => void): Timer {
    let immediate: NodeJS.Immediate | undefined;
    // As with real timers, promise continuations run between two callbacks.
    const entry = this.#pending.add(() => void (immediate = setImmediate(callback)), this.monotonic() + delayMs);
    if (!this.#isTicking) this.#scheduleTick();
    return { cancel: () => (immediate === undefined ? void this.#pending.remove(entry) : clearImmediate(immediate)) };
  }

  #scheduleTick(): void {
    const { idleTime } = performance.nodeTiming;
    this.#isTicking = this.#pending.size > 0;
    if (this.#isTicking) setTimeout(() => this.#tick(performance.nodeTiming.idleTime - idleTime), 1);
  }

  #tick(idleMs: Millis): void {
    if (idleMs >= minIdleMs && this.#pending.nextDeadline() > this.monotonic()) this.#skippedMs += jumpMs;
    const now = this.monotonic();
    while (this.#pending.nextDeadline() <= now) this.#pending.popDue(now)?.();
    this.#scheduleTick();
  }
}
