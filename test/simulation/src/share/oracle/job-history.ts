/**
 * Checks a queue from the application's point of view: no job runs early or more often than its attempts allow, and
 * every job that was added is eventually completed or listed as dead.
 */
import type { Millis } from '@tidelog/core';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { jobAttempts } from '../share-settings.ts';

export interface SimJob {
  readonly name: string;
  readonly behavior: 'succeeds' | 'slow' | 'flaky' | 'postpones' | 'fails' | 'unrecoverable' | 'crashes';
  readonly addedAt: Millis;
  readonly delayMs: Millis;
}

export class JobHistory {
  readonly #cluster: SimCluster;
  /** The names of the jobs that were added and have not been completed. */
  readonly #unfinished = new Set<string>();
  readonly #completed = new Set<string>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  onAdded({ name }: SimJob): void {
    if (!this.#completed.has(name)) this.#unfinished.add(name);
  }

  onStarted({ name, addedAt, delayMs }: SimJob, attempt: number): void {
    const cluster = this.#cluster;
    const { now } = cluster.scheduler;
    if (attempt > jobAttempts) {
      cluster.fail(new Violation('too many attempts', `${name} runs attempt ${attempt} of ${jobAttempts}`));
    }
    if (!cluster.clocks.isTooEarly({ since: addedAt, until: now }, delayMs)) return;
    const detail = `${name} runs after ${(now - addedAt).toFixed(0)} ms, but has a delay of ${delayMs} ms`;
    cluster.fail(new Violation('early delivery', detail));
  }

  onCompleted({ name }: SimJob): void {
    this.#completed.add(name);
    this.#unfinished.delete(name);
  }

  /** Checks at the end of the run that the jobs that were not completed are among the dead jobs. */
  check(dead: ReadonlySet<string>): void {
    const lost = [...this.#unfinished].find((name) => !dead.has(name));
    if (lost !== undefined) throw new Violation('job lost', `${lost} was neither completed nor dead-lettered`);
  }
}
