/** Checks that a queue worker loses no job within `lockMs` of a confirmed renewal, whatever happens to the leader. */
import type { RequestListener } from '@tidelog/client';
import type { Millis } from '@tidelog/base';
import { ErrorCode, FetchJobs, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import type { ReplacedRuns } from './replaced-runs.ts';

/** The part of `lockMs` that is certain, because the clock of a busy node runs ahead of the simulator's. */
const certainShare = 0.9;

/** Listens to one application, which runs one worker at a time. */
export function watchWorkerLocks(
  cluster: SimCluster,
  replaced: ReplacedRuns,
  onFetch: (nodeId: number | undefined) => void,
): RequestListener {
  const sentAt = new WeakMap<object, Millis>();
  /** By worker ID and token: when the latest request was sent that acquired or renewed the lock. */
  const renewedAt = new Map<string, Millis>();
  return {
    onSent({ api, request, nodeId }) {
      if (api !== FetchJobs) return;
      sentAt.set(request as object, cluster.scheduler.now);
      onFetch(nodeId);
      replaced.onSent(request as RequestOf<typeof FetchJobs>);
    },
    onCompleted({ api, request, response }) {
      if (api !== FetchJobs || response === undefined) return;
      const { errorCode, lost, jobs } = response as ResponseOf<typeof FetchJobs>;
      if (errorCode !== ErrorCode.NONE) return;
      const { workerId, lockMs, outcomes, held } = request as RequestOf<typeof FetchJobs>;
      const requestedAt = sentAt.get(request as object) ?? -Infinity;
      replaced.onConfirmed(
        request as RequestOf<typeof FetchJobs>,
        response as ResponseOf<typeof FetchJobs>,
        requestedAt + certainShare * lockMs,
      );
      for (const token of [...held, ...jobs.map((job) => job.token)])
        if (!lost.includes(token)) renewedAt.set(`${workerId} ${token}`, requestedAt);
      for (const token of lost) {
        const elapsedMs = cluster.scheduler.now - (renewedAt.get(`${workerId} ${token}`) ?? -Infinity);
        // A finished job is reported as lost if an earlier request has applied its outcome.
        if (elapsedMs >= certainShare * lockMs || outcomes.some((outcome) => outcome.token === token)) continue;
        const detail = `the job with token ${token} was lost ${elapsedMs.toFixed(0)} ms after its renewal`;
        cluster.fail(new Violation('live worker lost a job', detail));
      }
    },
  };
}
