import { expect, test } from 'vitest';
import { downAfterMs, planUpdate } from './update-plan.ts';

const now = 1_000_000_000;
const states = {
  old: { kind: 'ready', isOutdated: true, since: 0 },
  oldUnready: { kind: 'unready', isOutdated: true, since: now - downAfterMs + 1 },
  oldDown: { kind: 'unready', isOutdated: true, since: now - downAfterMs },
  oldLongDown: { kind: 'unready', isOutdated: true, since: 1 },
  new: { kind: 'ready', isOutdated: false, since: 0 },
  oldCrashing: { kind: 'ready', isOutdated: true, since: 0, restarts: 3 },
  oldCrashingOften: { kind: 'ready', isOutdated: true, since: 0, restarts: 9 },
  oldRestarted: { kind: 'ready', isOutdated: true, since: 0, restarts: 2 },
  newStarting: { kind: 'unready', isOutdated: false, since: now },
  newDown: { kind: 'unready', isOutdated: false, since: 2 },
  oldOverloaded: { kind: 'unready', isOutdated: true, since: 1, isRunning: true },
  newOverloaded: { kind: 'unready', isOutdated: false, since: 1, isRunning: true },
  absent: { kind: 'absent' },
} as const;
type State = keyof typeof states;

/** Plans for a template that has just changed. */
function planOf(...given: readonly State[]): string {
  return planAfterChange(now - 1, given);
}

function planAfterChange(templateChangedAt: number | undefined, given: readonly State[]): string {
  const pods = given.map((state, id) => {
    return {
      name: `pod-${id}`,
      uid: `${id}`,
      restarts: 0,
      isRunning: states[state].kind === 'ready',
      ...states[state],
    };
  });
  const plan = planUpdate({ pods, controllers: 3, templateChangedAt }, now);
  if (plan.kind === 'done') return 'done';
  if (plan.kind === 'wait') return `wait for ${plan.reason}`;
  const affected = plan.kind === 'delete' ? plan.pods : [plan.pod];
  return `${plan.kind} ${affected.map(({ name }) => name).join(' ')}`;
}

test('a healthy cluster is updated by evictions, starting with the highest pod', () => {
  expect(planOf('old', 'old', 'old')).toBe('evict pod-2');
  expect(planOf('old', 'old', 'new')).toBe('evict pod-1');
  expect(planOf('new', 'new', 'new')).toBe('done');
});

test('the next eviction waits until the previous pod has returned and is ready', () => {
  expect(planOf('old', 'old', 'absent')).toBe('wait for Kubernetes to create pod-2; the events show any obstacle');
  expect(planOf('old', 'old', 'newDown')).toBe('wait for pod-2, which is up to date, to become ready');
});

test('the update is not done until the last pod is ready', () => {
  expect(planOf('newDown', 'new', 'new')).toMatch(/^wait for pod-0/);
});

test('a pod that is down is replaced before the healthy ones', () => {
  expect(planOf('oldDown', 'old', 'old')).toBe('delete pod-0');
});

test('a pod that has just become unready is not replaced, and neither is another one', () => {
  expect(planOf('oldUnready', 'old', 'old')).toBe('wait for pod-0 to become ready, or to stay unready for 30 seconds');
});

test('an election, which makes all pods unready, restarts none', () => {
  expect(planOf('oldUnready', 'oldUnready', 'oldUnready')).toMatch(/^wait/);
});

test.each<[string, State[], string]>([
  ['a corrected installation', ['oldDown', 'oldDown', 'oldDown'], 'delete pod-0 pod-1 pod-2'],
  ['the rollback of one faulty pod', ['newDown', 'newDown', 'oldLongDown'], 'delete pod-2'],
  ['the rollback of two faulty pods', ['newDown', 'oldDown', 'oldDown'], 'delete pod-1 pod-2'],
  ['one controller is running', ['oldOverloaded', 'oldLongDown', 'oldLongDown'], 'delete pod-0 pod-1 pod-2'],
  ['only the faulty pod is outdated', ['newOverloaded', 'newOverloaded', 'oldLongDown'], 'delete pod-2'],
  [
    'the running pods are mostly brokers',
    ['oldLongDown', 'oldLongDown', 'oldOverloaded', 'oldOverloaded', 'oldOverloaded'],
    'delete pod-0 pod-1 pod-2 pod-3 pod-4',
  ],
])('a change during an outage replaces the outdated pods together: %s', (_, pods, expected) => {
  expect(planOf(...pods)).toBe(expected);
});

test('an overloaded cluster without a ready pod is not restarted, and the updater prints the command', () => {
  expect(planOf('oldOverloaded', 'oldOverloaded', 'oldOverloaded')).toMatch(
    /^wait for a pod to become ready.*"kubectl delete pod pod-0 pod-1 pod-2"$/,
  );
});

test('the updater never deletes a running pod with another one of three while a quorum can exist', () => {
  const all = Object.keys(states) as State[];
  const isRunning = (state: State): boolean => states[state].kind === 'ready' || 'isRunning' in states[state];
  for (const pods of all.flatMap((a) => all.flatMap((b) => all.map((c) => [a, b, c])))) {
    const plan = planOf(...pods);
    if (!plan.startsWith('delete') || pods.filter(isRunning).length < 2) continue;
    const deleted = pods.filter((_, id) => plan.includes(`pod-${id}`));
    expect(deleted.length === 1 || !deleted.some(isRunning), pods.join()).toBe(true);
  }
});

test('Kubernetes has timestamps in seconds, so a pod that failed in the second of the change counts as earlier', () => {
  expect(planAfterChange(states.oldDown.since, ['oldDown', 'oldDown'])).toBe('delete pod-0 pod-1');
});

test('a change during an outage replaces no pod until all outdated ones are down', () => {
  expect(planOf('oldDown', 'oldUnready', 'oldDown')).toMatch(/^wait for the quorum.*unready for 30 seconds$/);
});

test.each<[string, number | undefined, State[]]>([
  ['the quorum was lost after the first pod had failed', 1, ['oldDown', 'oldDown', 'newDown']],
  ['the faulty pod was deleted during the outage', 1, ['oldDown', 'oldDown', 'newStarting']],
  ['only one pod was down before the change', 2, ['oldLongDown', 'oldDown', 'newDown']],
  ['a pod was created after the change', now - 1, ['oldDown', 'oldDown', 'newStarting']],
  ['a pod is absent', now - 1, ['oldDown', 'oldUnready', 'absent']],
  ['the time of the change is unknown', undefined, ['oldLongDown', 'oldLongDown', 'newDown']],
])('without a quorum, the updater waits and prints the command if %s', (_, changedAt, pods) => {
  expect(planAfterChange(changedAt, pods)).toMatch(/^wait for the quorum.*"kubectl delete pod pod-0 pod-1"$/);
});

test('with a quorum, the time of the change is not needed', () => {
  expect(planAfterChange(undefined, ['oldDown', 'old', 'old'])).toBe('delete pod-0');
});

test('a pod that crashes repeatedly is replaced first, although it is ready', () => {
  expect(planOf('oldCrashing', 'old', 'old')).toBe('evict pod-0');
  expect(planOf('oldCrashingOften', 'oldCrashing', 'old')).toBe('evict pod-0');
  expect(planOf('oldRestarted', 'old', 'old')).toBe('evict pod-2');
});

test('with a quorum, only the pod that has been down the longest is replaced', () => {
  expect(planOf('oldDown', 'oldLongDown', 'old')).toBe('delete pod-1');
});

test('with a quorum, a faulty template does not spread to a second pod that is down', () => {
  expect(planOf('old', 'oldDown', 'newDown')).toMatch(/^wait for pod-2/);
  expect(planOf('old', 'oldDown', 'absent')).toMatch(/^wait for Kubernetes to create pod-2/);
});

test('an up-to-date pod is never restarted, however long its log recovery takes', () => {
  expect(planOf('newDown', 'newDown', 'newDown')).toMatch(/^wait/);
  expect(planOf('newDown', 'old', 'old')).toMatch(/^wait/);
});

test.each([
  { since: 1000, kind: 'delete' },
  { since: 3000, kind: 'wait' },
])('a rollback counts a terminating pod as unready since $since: $kind', ({ since, kind }) => {
  const unready = { kind: 'unready', uid: 'a', since: 1000, restarts: 0, isRunning: false } as const;
  const pods = [
    { kind: 'absent', name: 'pod-0', since },
    { ...unready, name: 'pod-1', isOutdated: false },
    { ...unready, name: 'pod-2', isOutdated: true },
  ] as const;
  expect(planUpdate({ pods, controllers: 3, templateChangedAt: 2000 }, 100_000).kind).toBe(kind);
});
