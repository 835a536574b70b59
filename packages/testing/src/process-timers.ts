/**
 * The timers of a virtual process. They are canceled when the process is killed. Timers that expire during a pause fire
 * when the process resumes.
 */
import { NodeTimers, type Millis, type Timer, type Timers } from '@tidelog/core';
import type { VirtualProcess } from './virtual-process.ts';

export class ProcessTimers implements Timers {
  readonly #process: VirtualProcess;
  readonly #timers = new NodeTimers();
  readonly #pending = new Set<Timer>();

  constructor(process: VirtualProcess) {
    this.#process = process;
    process.onKill(() => {
      for (const timer of this.#pending) timer.cancel();
    });
  }

  after(delayMs: Millis, callback: () => void): Timer {
    if (this.#process.isDead) return { cancel: () => undefined };
    let cancelled = false;
    const inner = this.#timers.after(delayMs, () => {
      this.#pending.delete(timer);
      this.#process.dispatch(() => {
        if (!cancelled) callback();
      });
    });
    const timer = {
      cancel: (): void => {
        cancelled = true;
        this.#pending.delete(timer);
        inner.cancel();
      },
    };
    this.#pending.add(timer);
    return timer;
  }

  endOfTurn(callback: () => void): void {
    this.#timers.endOfTurn(() => this.#process.dispatch(callback));
  }
}
