import type { Millis, Timer, Timers } from '@tidelog/base';

/** Defers commits of transactions and jobs while the backup reads the high watermarks (docs/design/backup.md). */
export class CommitHold {
  readonly #timer: Timer;
  readonly #deferred: (() => void)[] = [];
  #hasExpired = false;
  #isIntact = true;

  constructor(timers: Timers, maxMs: Millis) {
    this.#timer = timers.after(maxMs, () => this.#expire());
  }

  /** Runs `action` when the hold is released or has expired. */
  defer(action: () => void): void {
    this.#deferred.push(action);
    if (this.#hasExpired) this.#expire();
  }

  /** Runs the deferred actions. Returns true if no action has run before. */
  release(): boolean {
    const wasIntact = this.#isIntact;
    this.#timer.cancel();
    this.#expire();
    return wasIntact;
  }

  #expire(): void {
    this.#hasExpired = true;
    this.#isIntact &&= this.#deferred.length === 0;
    for (const action of this.#deferred.splice(0)) action();
  }
}
