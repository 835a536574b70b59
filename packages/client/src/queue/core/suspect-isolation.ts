/**
 * Separates the jobs that may have crashed a process (docs/design/queues.md). A crash interrupts all queues, so the
 * workers of a client share one slot for such a suspect.
 */
import type { Millis } from '@tidelog/core';
import { suspectInterruptions } from '@tidelog/protocol';

export interface IsolatedWorker {
  readonly runningJobs: () => number;
  /** Called when the worker may be able to acquire jobs again, or to start its suspect. */
  readonly onChanged: () => void;
}

const maxDoublings = 5;

/** Returns how long a running suspect keeps the slot. After that it counts as an ordinary job. */
export function probationMs(interruptions: number, lockMs: Millis): Millis {
  return lockMs * 2 ** Math.min(interruptions - suspectInterruptions, maxDoublings);
}

export class SuspectIsolation {
  readonly #onFreed: () => void;
  #owner: IsolatedWorker | undefined;
  #isExclusive = false;
  readonly workers = new Set<IsolatedWorker>();

  constructor(onFreed: () => void) {
    this.#onFreed = onFreed;
  }

  get isFree(): boolean {
    return this.#owner === undefined;
  }

  /** True while no worker may start a job other than the suspect. */
  get isExclusive(): boolean {
    return this.#isExclusive;
  }

  /** Returns true if the worker may acquire a suspect. It must then call `release`. */
  claim(worker: IsolatedWorker): boolean {
    if (!this.isFree) return false;
    this.#owner = worker;
    return true;
  }

  onAcquired({ isExclusive }: { readonly isExclusive: boolean }): void {
    this.#isExclusive = isExclusive;
  }

  onJobEnded(): void {
    if (this.#isExclusive) this.#owner?.onChanged();
  }

  /** Returns true if no other worker of the client runs a job or can start one. */
  isAlone(worker: IsolatedWorker): boolean {
    if (this.#owner !== worker || !this.#isExclusive) return this.workers.size === 1;
    return [...this.workers].every((other) => other === worker || other.runningJobs() === 0);
  }

  release(worker: IsolatedWorker): void {
    if (this.#owner !== worker) return;
    this.#owner = undefined;
    if (this.#isExclusive) for (const one of this.workers) one.onChanged();
    this.#isExclusive = false;
    this.#onFreed();
  }
}
