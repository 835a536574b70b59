import { expect, test } from 'vitest';
import { downAfterMs, planUpdate } from './update-plan.ts';

const now = 1_000_000_000;
const states = {
  old: { kind: 'ready', isOutdated: true, since: 0 },
  oldUnready: { kind: 'unready', isOutdated: true, since: now - downAfterMs + 1 },
  oldDown: { kind: 'unready', isOutdated: true, since: now - downAfterMs },
  oldLongDown: { kind: 'unready', isOutdated: true, since: 1 },
  new: { kind: 'ready', isOutdated: false, since: 0 },
  newStarting: { kind: 'unready', isOutdated: false, since: now, createdAt: now },
  newDown: { kind: 'unready', isOutdated: false, since: 2, createdAt: 2 },
  rolledBackDown: { kind: 'unready', isOutdated: false, since: 2, createdAt: 0 },
  absent: { kind: 'absent' },
} as const;
type State = keyof typeof states;

function planOf(...given: readonly State[]): string {
  const pods = given.map((state, id) => ({ name: `pod-${id}`, uid: `${id}`, createdAt: 1, ...states[state] }));
  const plan = planUpdate(pods, now);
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

test('without a quorum, all pods that are down are replaced together', () => {
  expect(planOf('oldDown', 'oldDown', 'oldDown')).toBe('delete pod-0 pod-1 pod-2');
});

test('without a quorum, the update does not wait for a pod that cannot become ready alone', () => {
  expect(planOf('oldDown', 'absent', 'newStarting')).toBe('delete pod-0');
});

test('a template that failed while the quorum worked does not spread when the quorum is lost', () => {
  expect(planOf('oldDown', 'oldDown', 'newDown')).toMatch(/^wait for the quorum.*"kubectl delete pod pod-0 pod-1"$/);
});

test('a rollback replaces the faulty pods that were recreated after the quorum was lost', () => {
  expect(planOf('rolledBackDown', 'oldDown', 'oldDown')).toBe('delete pod-1 pod-2');
});

test('a rollback repairs the faulty pod after the quorum was lost', () => {
  expect(planOf('newStarting', 'newStarting', 'oldLongDown')).toBe('delete pod-2');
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
