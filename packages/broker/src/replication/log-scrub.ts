/**
 * Reads once, slowly, what was on the disk when this process started: damage in what nobody reads is found while other
 * replicas are whole. About 10 MiB a second, so a terabyte takes a day.
 */
import type { Millis, Timer, World } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';

/** Between two steps of a mebibyte. */
const restMs: Millis = 100;

export class LogScrub {
  readonly #timers: World['timers'];
  readonly #left: PartitionLog[];
  #rest: Timer | undefined;
  #closed = false;

  constructor(timers: World['timers'], logs: Iterable<PartitionLog>) {
    this.#timers = timers;
    this.#left = [...logs];
    this.#restThenGoOn();
  }

  close(): void {
    this.#closed = true;
    this.#rest?.cancel();
  }

  #restThenGoOn(): void {
    if (!this.#closed) this.#rest = this.#timers.after(restMs, () => void this.#step());
  }

  async #step(): Promise<void> {
    for (let log = this.#left.at(-1); log !== undefined && !this.#closed; log = this.#left.at(-1)) {
      if (await log.scrubNext()) return this.#restThenGoOn();
      this.#left.pop();
    }
  }
}
