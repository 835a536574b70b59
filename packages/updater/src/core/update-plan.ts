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
  /** When a terminating pod became unready. A pod on a dead node stays in that state. */
  readonly since?: Millis;
}

export interface PresentPod {
  readonly kind: 'ready' | 'unready';
  readonly name: string;
  readonly uid: string;
  /** True if the pod was created from an earlier template. */
  readonly isOutdated: boolean;
  /** The wall-clock time at which the pod became ready or unready. A pod is unready from its creation. */
  readonly since: Millis;
  readonly restarts: number;
  /** True if the node's process is running. It can then serve clients and vote, even if the pod is unready. */
  readonly isRunning: boolean;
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

/** A pod with this many restarts may be ready only between its crashes. */
const repeatedRestarts = 3;

export interface ObservedState {
  /** One for each replica, in the order of their ordinals. */
  readonly pods: readonly Pod[];
  /** The number of pods, starting with the first, that are controllers. */
  readonly controllers: number;
  /** The wall-clock time of the last upgrade or rollback that changed the pod template, if it is known. */
  readonly templateChangedAt: Millis | undefined;
}

export function planUpdate(state: ObservedState, now: Millis): UpdatePlan {
  const { pods } = state;
  const outdated = pods.filter((pod): pod is PresentPod => pod.kind !== 'absent' && pod.isOutdated);
  const unready = outdated.filter(({ kind }) => kind === 'unready').toSorted((a, b) => a.since - b.since);
  const down = unready.filter(({ since }) => now - since >= downAfterMs);
  if (down.length > 0 && !pods.some(({ kind }) => kind === 'ready')) return planWithoutReadyPod(state, outdated, down);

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
  // A crash of such a pod during the restart of another one would stop writes.
  const crashing = outdated.filter(({ restarts }) => restarts >= repeatedRestarts);
  const next = crashing.toSorted((a, b) => a.restarts - b.restarts).at(-1) ?? outdated.at(-1);
  return next === undefined ? { kind: 'done' } : { kind: 'evict', pod: next };
}

function planWithoutReadyPod(
  { pods, controllers, templateChangedAt = -Infinity }: ObservedState,
  outdated: readonly PresentPod[],
  down: readonly PresentPod[],
): UpdatePlan {
  const command = `kubectl delete pod ${outdated.map(({ name }) => name).join(' ')}`;
  // An overload can make every pod unready while the cluster serves its clients.
  const runningControllers = pods.slice(0, controllers).filter((pod) => pod.kind !== 'absent' && pod.isRunning);
  if (runningControllers.length > controllers / 2 && outdated.some(({ isRunning }) => isRunning)) {
    return wait(
      'a pod to become ready. Most controllers are running, so the cluster may be serving clients. ' +
        `If "tidelog doctor" finds no active controller and the new values repair that, run "${command}"`,
    );
  }
  // A template that is newer than the outage cannot have caused it.
  const isOutageOlder = pods.every(({ since = Infinity }) => since <= templateChangedAt);
  if (!isOutageOlder) {
    return wait(
      'the quorum to return. The outage may have begun after the last upgrade, so the new values may be faulty. ' +
        `Roll back or, if they are correct, run "${command}"`,
    );
  }
  // The pods go together, because a single repaired pod could not form a quorum.
  if (down.length === outdated.length) return { kind: 'delete', pods: down };
  return wait(`the quorum to return, or all outdated pods to stay unready for ${downAfterMs / 1000} seconds`);
}

function wait(reason: string): UpdatePlan {
  return { kind: 'wait', reason };
}
