/** Checks that a queue worker loses no job within `lockMs` of a confirmed renewal, whatever happens to the leader. */
import type { RequestListener } from '@tidelog/client';
import { getOrCreate, type Millis } from '@tidelog/base';
import { ErrorCode, FetchJobs, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { endsRun, type ReplacedRuns } from './replaced-runs.ts';

/** The part of `lockMs` that is certain, because the clock of a busy node runs ahead of the simulator's. */
const certainShare = 0.9;

/** Listens to one application, which runs one worker at a time. */
export function watchWorkerLocks(
  cluster: SimCluster,
  replaced: ReplacedRuns,
  onFetch: (nodeId: number | undefined) => void,
): RequestListener {
  const sentAt = new WeakMap<object, Millis>();
  /** By worker ID and token: when the request was sent that last acquired or renewed the lock of a running job. */
  const renewals = new Map<string, Map<number, Millis>>();
  return {
    onSent({ api, request, nodeId }) {
      if (api !== FetchJobs) return;
      sentAt.set(request as object, cluster.scheduler.now);
      onFetch(nodeId);
      const sent = request as RequestOf<typeof FetchJobs>;
      replaced.onSent(sent);
      // An earlier request that still lists such a job can arrive later, and then reports it as lost.
      const renewedAt = renewals.get(sent.workerId);
      for (const token of renewedAt?.keys() ?? []) if (endsRun(sent, token)) renewedAt?.delete(token);
    },
    onCompleted({ api, request, response }) {
      if (api !== FetchJobs || response === undefined) return;
      const { errorCode, lost, jobs } = response as ResponseOf<typeof FetchJobs>;
      if (errorCode !== ErrorCode.NONE) return;
      const { workerId, lockMs, held } = request as RequestOf<typeof FetchJobs>;
      const requestedAt = sentAt.get(request as object) ?? -Infinity;
      replaced.onConfirmed(
        request as RequestOf<typeof FetchJobs>,
        response as ResponseOf<typeof FetchJobs>,
        requestedAt + certainShare * lockMs,
      );
      const renewedAt = getOrCreate(renewals, workerId, () => new Map<number, Millis>());
      for (const { token } of jobs) renewedAt.set(token, requestedAt);
      for (const token of held) if (renewedAt.has(token) && !lost.includes(token)) renewedAt.set(token, requestedAt);
      for (const token of lost) {
        const elapsedMs = cluster.scheduler.now - (renewedAt.get(token) ?? -Infinity);
        if (elapsedMs >= certainShare * lockMs) continue;
        const detail = `the job with token ${token} was lost ${elapsedMs.toFixed(0)} ms after its renewal`;
        cluster.fail(new Violation('live worker lost a job', detail));
      }
    },
  };
}
