/**
 * A `World` with a manual clock for controller tests. `endOfTurn` callbacks run when `settle()` is called. Its
 * network only accepts or refuses connections, and the controller does not use its disk.
 */
import {
  MemoryDisk,
  SeededRandom,
  type Millis,
  type Network,
  type Socket,
  type SocketHandlers,
  type Timer,
  type World,
} from '@tidelog/base';

interface Scheduled {
  readonly at: Millis;
  readonly callback: () => void;
}

export class ManualWorld implements World {
  readonly random = new SeededRandom(11);
  readonly disk = new MemoryDisk();
  readonly clock = { monotonic: (): Millis => this.#now, wall: (): Millis => 1_700_000_000_000 + this.#now };
  readonly timers = {
    after: (delayMs: Millis, callback: () => void): Timer => {
      const timer = { at: this.#now + delayMs, callback };
      this.#timers.add(timer);
      return { cancel: () => void this.#timers.delete(timer) };
    },
    endOfTurn: (callback: () => void): void => void this.#atEndOfTurn.push(callback),
  };
  /** The simulated time that each pass of `endOfTurn` callbacks takes. */
  workMs: Millis = 0;
  readonly #timers = new Set<Scheduled>();
  #atEndOfTurn: (() => void)[] = [];
  #now: Millis = 0;

  /** The addresses that accept connections, as `host:port`. */
  readonly listening = new Set<string>();
  readonly network: Network = {
    listen: () => Promise.reject(new Error('ManualWorld cannot listen')),
    connect: ({ host, port }) => {
      const error = Object.assign(new Error('connection refused'), { code: 'ECONNREFUSED' });
      const handle = (handlers: SocketHandlers): void => {
        const accepts = this.listening.has(`${host}:${port}`);
        this.timers.after(1, () => (accepts ? handlers.onOpen?.() : handlers.onClose(error)));
      };
      return { handle, destroy: () => undefined } as Partial<Socket> as Socket;
    },
  };

  /** Runs `endOfTurn` callbacks until none are left. */
  settle(): void {
    while (this.#atEndOfTurn.length > 0) {
      const callbacks = this.#atEndOfTurn;
      this.#atEndOfTurn = [];
      for (const callback of callbacks) callback();
      this.#now += this.workMs;
    }
  }

  /** Advances the clock by `ms` and fires each timer at its deadline. */
  pass(ms: Millis): void {
    const until = this.#now + ms;
    this.settle();
    for (;;) {
      const [next] = [...this.#timers].filter(({ at }) => at <= until).toSorted((a, b) => a.at - b.at);
      if (next === undefined) break;
      this.#timers.delete(next);
      this.#now = Math.max(this.#now, next.at);
      next.callback();
      this.settle();
    }
    this.#now = Math.max(this.#now, until);
  }

  /** Simulates synchronous work: advances the clock by `ms` and fires no timers. */
  spend(ms: Millis): void {
    this.#now += ms;
  }

  /** Simulates a process stall: advances the clock by `ms` first, then fires all overdue timers. */
  pause(ms: Millis): void {
    this.settle();
    this.#now += ms;
    this.pass(0);
  }
}
