/** Runs one kind of periodic work in each log directory separately, so that a hung disk does not stop it elsewhere. */
import type { Millis, Timers } from '@tidelog/base';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import { CoalescingRunner } from './checkpoints.ts';

/** How long a run waits for the remaining directories after one has finished. */
const maxWaitMs: Millis = 10_000;

type Work = (directory: DirectoryHealth) => Promise<void>;

export class DirectoryJob {
  readonly #timers: Timers;
  readonly #runners: readonly CoalescingRunner[];
  #work: Work = () => Promise.resolve();

  constructor(timers: Timers, directories: readonly DirectoryHealth[]) {
    this.#timers = timers;
    this.#runners = directories.map((directory) => new CoalescingRunner(() => this.#work(directory)));
  }

  /** Runs the work in each directory after its previous run. A slow directory continues in the background. */
  async run(work: Work): Promise<void> {
    this.#work = work;
    const runs = this.#runners.map((runner) => runner.request());
    if (runs.length <= 1) return runs[0];
    await Promise.race(runs);
    const timeout = Promise.withResolvers<void>();
    const timer = this.#timers.after(maxWaitMs, timeout.resolve);
    const finished = Promise.all(runs).finally(() => timer.cancel());
    // After the timeout, no caller can receive an unexpected error. Leave it unhandled, which stops the node.
    await Promise.race([finished, timeout.promise.then(() => void finished.then(() => undefined))]);
  }

  /** Resolves when the requested work has finished in all directories. */
  async settled(): Promise<void> {
    await Promise.all(this.#runners.map((runner) => runner.idle()));
  }
}
