/**
 * Verifies, once and in the background, the log data that existed at startup. This detects corruption in data that is
 * never fetched while other replicas are still intact. It reads about 10 MiB/s, so a terabyte takes about a day.
 */
import type { Millis, Timer, World } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';

/** The pause between two reads of 1 MiB. */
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
