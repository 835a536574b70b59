/** Defers flushes to the end of the current event loop iteration, so that each connection does one vectored write. */
import type { Timers } from '@tidelog/base';

export interface Flushable {
  flush(): void;
}

export class FlushScheduler {
  readonly #timers: Timers;
  #waiting: Flushable[] = [];

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  add(flushable: Flushable): void {
    this.#waiting.push(flushable);
    if (this.#waiting.length === 1) this.#timers.endOfTurn(() => this.#flush());
  }

  #flush(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const flushable of waiting) flushable.flush();
  }
}
