/**
 * Separates the jobs that may have crashed a process (docs/design/queues.md). A crash interrupts all queues, so the
 * workers of a client share one slot for such a suspect.
 */
import type { Millis, Random } from '@tidelog/core';
import { suspectInterruptions } from '@tidelog/protocol';

export interface IsolatedWorker {
  readonly runningJobs: () => number;
  /** Called when the worker may be able to acquire jobs again, or to start its suspect. */
  readonly onChanged: () => void;
}

const maxProbationDoublings = 10;
const maxDrainDoublings = 5;

/** Returns how long a running suspect keeps the slot. After that it counts as an ordinary job. */
export function probationMs(interruptions: number, lockMs: Millis): Millis {
  return lockMs * 2 ** Math.min(interruptions - suspectInterruptions, maxProbationDoublings);
}

/** Returns how long an exclusive suspect waits for the client's running jobs to end. */
export function drainMs(interruptions: number, lockMs: Millis): Millis {
  return lockMs * 2 ** Math.min(interruptions - suspectInterruptions - 1, maxDrainDoublings);
}

/**
 * Returns how long the other jobs pause for a running suspect, and how long they then run. Both times are random, so
 * that a job that always crashes after the same time eventually does so during a pause.
 */
export function nextPause(maxMs: Millis, random: Random): { readonly pauseMs: Millis; readonly resumeMs: Millis } {
  return { pauseMs: maxMs * Math.min(1, 2 * random.next()), resumeMs: maxMs * (0.1 + random.next() / 2) };
}

export class SuspectIsolation {
  readonly #onFreed: () => void;
  #owner: IsolatedWorker | undefined;
  #isExclusive = false;
  #drainingSince: Millis | undefined;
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

  /** Registers a worker. If the client had one other worker, that one must report that it is no longer alone. */
  add(worker: IsolatedWorker): void {
    if (this.workers.size === 1) for (const other of this.workers) other.onChanged();
    this.workers.add(worker);
  }

  /** Pauses the client for an exclusive suspect that has not started yet. */
  startDraining(now: Millis): void {
    this.#isExclusive = true;
    this.#drainingSince = now;
  }

  /** Returns how long the client has been paused for a suspect that has not started yet, or 0. */
  drainingForMs(now: Millis): Millis {
    return now - (this.#drainingSince ?? now);
  }

  /** Pauses or resumes the client's other jobs while the suspect runs. */
  setExclusive(isExclusive: boolean): void {
    if (this.#isExclusive && !isExclusive) for (const one of this.workers) one.onChanged();
    this.#isExclusive = isExclusive;
    this.#drainingSince = undefined;
  }

  onJobEnded(): void {
    if (this.#isExclusive) this.#owner?.onChanged();
  }

  /** Returns true if no other worker of the client runs a job. */
  isAlone(worker: IsolatedWorker): boolean {
    return [...this.workers].every((other) => other === worker || other.runningJobs() === 0);
  }

  release(worker: IsolatedWorker): void {
    if (this.#owner !== worker) return;
    this.#owner = undefined;
    this.setExclusive(false);
    this.#onFreed();
  }
}
