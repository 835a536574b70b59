/**
 * Decides which pod of a StatefulSet to replace next. Kubernetes' own rolling update starts with the highest pod even
 * if another one is down, which loses the quorum. It also waits for each pod, which cannot become ready on its own.
 *
 * The plan only replaces outdated pods, and their replacements are up to date. An update therefore restarts each pod at
 * most once, however long its log recovery takes.
 */
import type { Millis } from '@tidelog/base';

export type Pod = AbsentPod | PresentPod;

/** A pod that is terminating, or that Kubernetes has not created yet. */
interface AbsentPod {
  readonly kind: 'absent';
  readonly name: string;
}

export interface PresentPod {
  readonly kind: 'ready' | 'unready';
  readonly name: string;
  readonly uid: string;
  /** True if the pod was created from an earlier template. */
  readonly isOutdated: boolean;
  readonly createdAt: Millis;
  /** The wall-clock time at which the pod became ready or unready. */
  readonly since: Millis;
}

export type UpdatePlan =
  | { readonly kind: 'done' }
  | { readonly kind: 'wait'; readonly reason: string }
  /** The disruption budget counts these pods as disrupted already, and can forbid their eviction. */
  | { readonly kind: 'delete'; readonly pods: readonly PresentPod[] }
  /** An eviction passes through the disruption budget, so it cannot coincide with that of a node drain. */
  | { readonly kind: 'evict'; readonly pod: PresentPod };

/** A pod counts as down once it has been unready for this long. An election makes healthy pods unready for a moment. */
export const downAfterMs: Millis = 30_000;

/** `pods` has an entry for each replica, in the order of their ordinals. */
export function planUpdate(pods: readonly Pod[], now: Millis): UpdatePlan {
  const outdated = pods.filter((pod): pod is PresentPod => pod.kind !== 'absent' && pod.isOutdated);
  const unready = outdated.filter(({ kind }) => kind === 'unready').toSorted((a, b) => a.since - b.since);
  const down = unready.filter(({ since }) => now - since >= downAfterMs);

  // Without a ready pod, there is no quorum to protect, and a single repaired pod could not form one.
  const hasQuorum = pods.some(({ kind }) => kind === 'ready');
  if (!hasQuorum && down.length > 0) {
    const broken = down.filter((old) => !pods.some((pod) => hasOutlasted(old, pod)));
    if (broken.length > 0) return { kind: 'delete', pods: broken };
    const spared = down.map(({ name }) => name).join(' ');
    return wait(
      'the quorum to return. An updated pod failed while outdated ones still worked, so the new values may be ' +
        `faulty. Roll back or, if they are correct, run "kubectl delete pod ${spared}"`,
    );
  }

  // Otherwise, replace one pod at a time, so that a faulty template takes down only one.
  for (const pod of pods) {
    if (pod.kind === 'absent') return wait(`Kubernetes to create ${pod.name}; the events show any obstacle`);
    if (pod.kind === 'unready' && !pod.isOutdated) return wait(`${pod.name}, which is up to date, to become ready`);
  }
  // An unready pod can still be a voter that the quorum needs. The one that failed first is the least likely to be.
  if (down[0] !== undefined) return { kind: 'delete', pods: [down[0]] };
  if (unready[0] !== undefined) {
    return wait(`${unready[0].name} to become ready, or to stay unready for ${downAfterMs / 1000} seconds`);
  }
  const next = outdated.at(-1);
  return next === undefined ? { kind: 'done' } : { kind: 'evict', pod: next };
}

/**
 * Returns true if an outdated pod was still ready after an update had left another pod unready. It may then only lack
 * a quorum, and the new template may be faulty.
 */
function hasOutlasted(old: PresentPod, other: Pod): boolean {
  if (other.kind !== 'unready' || other.isOutdated) return false;
  // After a rollback, the pods that were never replaced are up to date. They are no evidence against the template.
  return old.createdAt < other.createdAt && other.since < old.since;
}

function wait(reason: string): UpdatePlan {
  return { kind: 'wait', reason };
}
