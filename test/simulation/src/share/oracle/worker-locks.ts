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
      const { errorCode, lost } = response as ResponseOf<typeof FetchJobs>;
      if (errorCode !== ErrorCode.NONE) return;
      const { workerId, lockMs, outcomes, held, maxJobs } = request as RequestOf<typeof FetchJobs>;
      const lockedUntil = (sentAt.get(request as object) ?? -Infinity) + certainShare * lockMs;
      replaced.onConfirmed(
        request as RequestOf<typeof FetchJobs>,
        response as ResponseOf<typeof FetchJobs>,
        lockedUntil,
      );
      // A request that neither lists nor acquires a job confirms no lock.
      if (held.length === 0 && maxJobs === 0) return;
      const elapsedMs = cluster.scheduler.now - (renewedAt.get(workerId) ?? -Infinity);
      renewedAt.set(workerId, sentAt.get(request as object) ?? -Infinity);
      // A finished job is reported as lost if an earlier request has applied its outcome.
      const running = lost.find((token) => !outcomes.some((outcome) => outcome.token === token));
      if (running === undefined || elapsedMs >= certainShare * lockMs) return;
      const detail = `the job with token ${running} was lost ${elapsedMs.toFixed(0)} ms after its renewal`;
      cluster.fail(new Violation('live worker lost a job', detail));
    },
  };
}
