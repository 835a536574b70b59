/**
 * Separates the jobs that may have crashed a process (docs/design/queues.md). A crash interrupts all queues, so the
 * workers of a client share one slot for such a suspect.
 */
import type { Millis, Random } from '@tidelog/core';
import { suspectInterruptions } from '@tidelog/protocol';

export interface IsolatedWorker {
  readonly queue: string;
  readonly runningJobs: () => number;
  /** True if the worker's queue has due jobs that are not suspects. */
  readonly hasJobs: () => boolean;
  /** True if the worker's queue has due suspects. */
  readonly hasSuspects: () => boolean;
  /** True if the worker's leader may still believe that the worker runs the client's only jobs. */
  readonly isReportedAlone: () => boolean;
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
 * Returns how long isolation may keep an idle worker from its due jobs, which leaves time to fetch within `limitMs`.
 * Without the jitter, a job that always crashes after the same time might never do so while it is alone.
 */
export function holdUpMs(limitMs: Millis, random: Random): Millis {
  return limitMs * 0.45 * (1 + random.next());
}

export class SuspectIsolation {
  readonly #onFreed: () => void;
  #owner: IsolatedWorker | undefined;
  #isExclusive = false;
  /** The workers that have been held up for `holdUpMs`. */
  readonly #starved = new Set<IsolatedWorker>();
  readonly workers = new Set<IsolatedWorker>();

  constructor(onFreed: () => void) {
    this.#onFreed = onFreed;
  }

  get isFree(): boolean {
    return this.#owner === undefined;
  }

  /** The queue of the worker that has the slot, if any. */
  get queue(): string | undefined {
    return this.#owner?.queue;
  }

  /** True while only starved workers may start jobs other than the suspect. */
  get isExclusive(): boolean {
    return this.#isExclusive;
  }

  /** True if a starved worker has only suspects to run, so the current suspect must free the slot. */
  get isSlotNeeded(): boolean {
    return [...this.#starved].some((worker) => !worker.hasJobs() && worker.hasSuspects());
  }

  /** A starved worker waits until its jobs can no longer crash the process at the suspect's expense. */
  mayStartJobs(worker: IsolatedWorker): boolean {
    return !this.#isExclusive || (this.#starved.has(worker) && this.#owner?.isReportedAlone() !== true);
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

  /** Pauses the client until the slot is released. */
  startExclusive(): void {
    this.#isExclusive = true;
  }

  setStarved(worker: IsolatedWorker, isStarved: boolean): void {
    if (isStarved) this.#starved.add(worker);
    else if (!this.#starved.delete(worker)) return;
    this.#owner?.onChanged();
  }

  /** Called when a worker's leader has learned that the worker is no longer alone. */
  wakeStarved(): void {
    for (const worker of this.#starved) worker.onChanged();
  }

  /** Called when the suspect may have become alone, or a starved worker may need its slot. */
  wakeOwner(): void {
    if (this.#isExclusive) this.#owner?.onChanged();
  }

  /** Returns true if no other worker of the client runs a job, and none is about to. */
  isAlone(worker: IsolatedWorker): boolean {
    if (this.#starved.size > 0) return false;
    return [...this.workers].every((other) => other === worker || other.runningJobs() === 0);
  }

  release(worker: IsolatedWorker): void {
    if (this.#owner !== worker) return;
    this.#owner = undefined;
    for (const other of this.#isExclusive ? this.workers : this.#starved) other.onChanged();
    this.#isExclusive = false;
    this.#onFreed();
  }
}
