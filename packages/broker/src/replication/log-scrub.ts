/**
 * Verifies in the background the log data that existed at startup, reading it once. This detects corruption in data
 * that is never fetched, while the other replicas are still intact. The scrub reads about 10 MiB/s, so a terabyte takes
 * about a day.
 */
import type { Millis, Timer, World } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';

/** The pause between two reads of 1 MiB. */
const pauseMs: Millis = 100;

export class LogScrub {
  readonly #timers: World['timers'];
  readonly #remaining: PartitionLog[];
  #timer: Timer | undefined;
  #closed = false;

  constructor(timers: World['timers'], logs: Iterable<PartitionLog>) {
    this.#timers = timers;
    this.#remaining = [...logs];
    this.#scheduleNext();
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  #scheduleNext(): void {
    if (!this.#closed) this.#timer = this.#timers.after(pauseMs, () => void this.#step());
  }

  async #step(): Promise<void> {
    for (let log = this.#remaining.at(-1); log !== undefined && !this.#closed; log = this.#remaining.at(-1)) {
      if (await log.scrubNext()) return this.#scheduleNext();
      this.#remaining.pop();
    }
  }
}
