/**
 * A `World` in virtual time for controller tests. `endOfTurn` callbacks run when `settle()` is called. Its
 * network only accepts or refuses connections, and the controller does not use its disk.
 */
import {
  MemoryDisk,
  SeededRandom,
  type Millis,
  type Network,
  type Socket,
  type SocketHandlers,
  type Timers,
  type World,
} from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';

export class ManualWorld implements World {
  readonly random = new SeededRandom(11);
  readonly disk = new MemoryDisk();
  readonly time = new VirtualTime({ wallStart: 1_700_000_000_000, minDelayMs: 0 });
  readonly clock = this.time.clock;
  readonly timers: Timers = {
    ...this.time.timers,
    endOfTurn: (callback: () => void): void => void this.#atEndOfTurn.push(callback),
  };
  /** The simulated time that each pass of `endOfTurn` callbacks takes. */
  workMs: Millis = 0;
  #atEndOfTurn: (() => void)[] = [];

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
      this.time.work(this.workMs);
    }
  }

  /** Advances the clock by `ms` and fires each timer at its deadline. */
  pass(ms: Millis): void {
    const until = this.clock.monotonic() + ms;
    this.settle();
    while (this.time.fireNext(until)) this.settle();
    this.time.work(Math.max(0, until - this.clock.monotonic()));
  }

  /** Simulates a process stall: advances the clock by `ms` first, then fires all overdue timers. */
  pause(ms: Millis): void {
    this.settle();
    this.time.work(ms);
    this.pass(0);
  }
}
