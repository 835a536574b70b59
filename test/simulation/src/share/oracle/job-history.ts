/**
 * Checks a queue from the application's point of view: no job runs early or more often than its attempts allow, and
 * every job that was added is eventually completed or listed as dead. A reminder, which never becomes due, stays until
 * it is canceled. An unfinished ID and an occurrence of a schedule each have one job. Only the latest version of a
 * replaced job must finish.
 */
import type { Job } from '@tidelog/client';
import type { Millis } from '@tidelog/base';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { jobAttempts, scheduleId } from '../share-settings.ts';
import { abortedPrefix } from './delivery-history.ts';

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
  readonly #rescheduled = new Set<string>();
  /** The nodes that can have released a job. */
  readonly #fetchedFrom = new Set<number | undefined>();
  readonly #canceled = new Set<string>();
  /** The creation time of each scheduled job, by ID. */
  readonly #occurrences = new Map<string, Millis>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  onAdded({ name }: SimJob): void {
    if (!this.#completed.has(name)) this.#unfinished.add(name);
  }

  onReplacing({ name }: SimJob): void {
    this.#unfinished.delete(name);
  }

  onAddedAgain({ name }: SimJob, { isDuplicate }: { readonly isDuplicate: boolean }): void {
    if (!isDuplicate) this.#cluster.fail(new Violation('duplicate job', `${name} was added while it was unfinished`));
  }

  onFetch(nodeId: number | undefined): void {
    this.#fetchedFrom.add(nodeId);
  }

  onRescheduled(id: string): void {
    this.#rescheduled.add(id);
  }

  onCanceled({ name }: SimJob, { wasFound }: { readonly wasFound: boolean }): void {
    if (!wasFound) this.#cluster.fail(new Violation('job lost', `${name} was missing when it was canceled`));
    this.#canceled.add(name);
  }

  onStarted({ id, createdAt, attempt, value: { name, addedAt, delayMs } }: Job<SimJob>): void {
    const cluster = this.#cluster;
    const { now } = cluster.scheduler;
    if (name.startsWith(abortedPrefix)) cluster.fail(new Violation('aborted record delivered', name));
    // A job that has completed can be added again only by an application's retry, never by a schedule.
    if ((this.#occurrences.get(id) ?? createdAt) !== createdAt) cluster.fail(new Violation('occurrence repeated', id));
    if (name === scheduleId) this.#occurrences.set(id, createdAt);
    if (attempt > jobAttempts) {
      cluster.fail(new Violation('too many attempts', `${name} runs attempt ${attempt} of ${jobAttempts}`));
    }
    if (delayMs === 0) return;
    const leaders = cluster.nodes.filter((node) => this.#fetchedFrom.has(node.id));
    const earlyMs = createdAt + delayMs - Math.max(...leaders.map((node) => cluster.clocks.highestWallOf(node)));
    if (earlyMs > 0 && !this.#rescheduled.has(id))
      cluster.fail(new Violation('early delivery', `${name} runs ${earlyMs} ms early`));
    if (!cluster.clocks.isTooEarly({ since: addedAt, until: now }, delayMs)) return;
    const detail = `${name} runs after ${(now - addedAt).toFixed(0)} ms, but has a delay of ${delayMs} ms`;
    cluster.fail(new Violation('early delivery', detail));
  }

  onCompleted({ name }: SimJob): void {
    this.#completed.add(name);
    this.#unfinished.delete(name);
  }

  /** Checks at the end of the run that the jobs that were not completed are still stored, unless they were canceled. */
  check(stored: ReadonlySet<string>): void {
    const kept = [...this.#canceled].find((name) => stored.has(name));
    if (kept !== undefined) throw new Violation('canceled job kept', kept);
    const lost = [...this.#unfinished].find((name) => !stored.has(name));
    if (lost !== undefined) throw new Violation('job lost', `${lost} is neither completed nor stored`);
  }
}
