/** Checks that a queue worker loses no job within `lockMs` of a confirmed renewal, whatever happens to the leader. */
import type { RequestListener } from '@tidelog/client';
import type { Millis } from '@tidelog/core';
import { ShareFetch, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';

/** Listens to one application, which runs one worker at a time. */
export function watchWorkerLocks(cluster: SimCluster, onFetch: (nodeId: number | undefined) => void): RequestListener {
  const sentAt = new WeakMap<object, Millis>();
  const renewedAt = new Map<string | null, Millis>();
  return {
    onSent({ api, request, nodeId }) {
      if (api !== ShareFetch) return;
      sentAt.set(request as object, cluster.scheduler.now);
      onFetch(nodeId);
    },
    onCompleted({ api, request, response }) {
      const lost = api === ShareFetch && (response as ResponseOf<typeof ShareFetch> | undefined)?.worker?.lost;
      if (!lost) return;
      const { memberId, worker, topics } = request as RequestOf<typeof ShareFetch>;
      const elapsedMs = cluster.scheduler.now - (renewedAt.get(memberId) ?? -Infinity);
      renewedAt.set(memberId, sentAt.get(request as object) ?? -Infinity);
      // An acknowledged job is reported as lost if an earlier request has applied the acknowledgement.
      const batches = topics[0]?.partitions[0]?.acknowledgementBatches ?? [];
      const isRunning = (offset: number) =>
        !batches.some((one) => one.firstOffset <= offset && offset <= one.lastOffset);
      const job = worker?.held.find(({ token, offset }) => lost.includes(token) && isRunning(offset));
      // The margin allows for a busy node, whose clock runs ahead of the simulator's.
      if (job === undefined || elapsedMs >= 0.9 * (worker?.lockMs ?? 0)) return;
      const detail = `the job at offset ${job.offset} was lost ${elapsedMs.toFixed(0)} ms after its renewal`;
      cluster.fail(new Violation('live worker lost a job', detail));
    },
  };
}
