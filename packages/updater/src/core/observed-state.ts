/** Converts the objects of the Kubernetes API into the input of `planUpdate`. */
import type { V1ControllerRevision, V1Pod, V1StatefulSetSpec } from '@kubernetes/client-node';
import { must, type Millis } from '@tidelog/base';
import type { Pod } from './update-plan.ts';

/** `updateRevision` is the name of the StatefulSet's current revision. */
export function podOf(name: string, pod: V1Pod | undefined, updateRevision: string): Pod {
  if (pod === undefined) return { kind: 'absent', name };
  const { uid, labels, annotations, creationTimestamp, deletionTimestamp } = must(pod.metadata);
  const { conditions = [], containerStatuses = [], startTime } = pod.status ?? {};
  // A pod that has not been scheduled has no such condition.
  const readiness = conditions.find(({ type }) => type === 'Ready');
  const changedAt = readiness?.lastTransitionTime;
  // The kubelet adds the condition when it starts the pod, which can be long after its creation.
  const hasChanged = changedAt !== undefined && (startTime === undefined || changedAt > startTime);
  const since = must(hasChanged ? changedAt : creationTimestamp).getTime();
  const isReady = readiness?.status === 'True';
  if (deletionTimestamp !== undefined) return isReady ? { kind: 'absent', name } : { kind: 'absent', name, since };
  const node = containerStatuses.find((container) => container.name === 'tidelog');
  return {
    kind: isReady ? 'ready' : 'unready',
    name,
    uid: must(uid),
    isOutdated: labels?.['controller-revision-hash'] !== updateRevision,
    since,
    restarts: Math.max(0, ...containerStatuses.map(({ restartCount }) => restartCount)),
    isRunning: node?.state?.running !== undefined && annotations?.['tidelog/diagnostic-mode'] !== 'true',
  };
}

/** The chart records the size of the quorum in the claim template, which cannot change. */
export function controllersOf(spec: V1StatefulSetSpec | undefined): number {
  const annotations = spec?.volumeClaimTemplates?.[0]?.metadata?.annotations;
  return Number(must(annotations?.['tidelog/controllers'], 'the claim template lacks tidelog/controllers'));
}

/**
 * Returns the time at which this revision became the StatefulSet's template, or undefined if that is unknown. A
 * rollback reuses an old revision and raises its number, so the creation time would be too early.
 */
export function templateChangeOf(revision: V1ControllerRevision | undefined): Millis | undefined {
  const writes = revision?.metadata?.managedFields ?? [];
  return writes.find(({ fieldsV1 }) => fieldsV1 !== undefined && 'f:revision' in fieldsV1)?.time?.getTime();
}
