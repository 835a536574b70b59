/** Checks that two versions of a replaced job are never locked at the same time, as the workers see it. */
import type { Millis } from '@tidelog/base';
import { recordsOf, type FetchJobs, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { replacedPrefix } from '../share-settings.ts';

interface Run {
  readonly workerId: string;
  readonly token: number;
  /** No leader may let the lock expire before this time. */
  lockedUntil: Millis;
}

export class ReplacedRuns {
  readonly #cluster: SimCluster;
  /** By job ID. */
  readonly #runs = new Map<string, Run>();
  /** The highest `nextToken` that each worker has sent. */
  readonly #nextTokens = new Map<string, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  onSent(request: RequestOf<typeof FetchJobs>): void {
    const { workerId, nextToken } = request;
    this.#nextTokens.set(workerId, Math.max(nextToken, this.#nextTokens.get(workerId) ?? 0));
    for (const [id, run] of this.#runs)
      if (run.workerId === workerId && endsRun(request, run.token)) this.#runs.delete(id);
  }

  onConfirmed(request: RequestOf<typeof FetchJobs>, response: ResponseOf<typeof FetchJobs>, lockedUntil: Millis): void {
    const { workerId, held } = request;
    const { now } = this.#cluster.scheduler;
    for (const run of this.#runs.values()) {
      const isRenewed = run.workerId === workerId && held.includes(run.token) && !response.lost.includes(run.token);
      if (isRenewed) run.lockedUntil = lockedUntil;
    }
    // The locks of a late response may have expired.
    if (response.records === null || lockedUntil <= now) return;
    const ids = Array.from(recordsOf(response.records), ({ key }) => String(key));
    for (const [index, { token }] of response.jobs.entries()) {
      const id = ids[index] ?? '';
      if (!id.startsWith(replacedPrefix)) continue;
      if ((this.#runs.get(id)?.lockedUntil ?? now) > now) this.#cluster.fail(new Violation('runs overlap', id));
      // If this request had timed out, the worker's next one has already released the job.
      if (token >= (this.#nextTokens.get(workerId) ?? 0)) this.#runs.set(id, { workerId, token, lockedUntil });
    }
  }
}

/** A run has ended once its worker reports an outcome, or omits the job. */
export function endsRun({ nextToken, held, outcomes }: RequestOf<typeof FetchJobs>, token: number): boolean {
  return token < nextToken && (!held.includes(token) || outcomes.some((outcome) => outcome.token === token));
}
