import type { V1PodStatus } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { podOf, templateChangeOf } from './observed-state.ts';

const metadata = { uid: 'a', labels: { 'controller-revision-hash': 'new' }, creationTimestamp: new Date(1000) };
const running = { state: { running: {} }, restartCount: 0 };
const container = { name: 'tidelog', image: '', imageID: '', ready: false };

/** Returns the status of a pod that was started at 2,000 ms. */
function readiness(status: string, changedAt: number): V1PodStatus {
  const conditions = [
    { type: 'PodScheduled', status: 'True', lastTransitionTime: new Date(1500) },
    { type: 'Ready', status, lastTransitionTime: new Date(changedAt) },
  ];
  return { startTime: new Date(2000), conditions };
}

test.each<[string, object, V1PodStatus, object]>([
  ['ready', {}, readiness('True', 3000), { kind: 'ready', uid: 'a', isOutdated: false, since: 3000, restarts: 0 }],
  ['no longer ready', {}, readiness('False', 4000), { kind: 'unready', since: 4000 }],
  ['on an unreachable node', {}, readiness('Unknown', 4000), { kind: 'unready', since: 4000 }],
  ['not scheduled', {}, { phase: 'Pending' }, { kind: 'unready', since: 1000 }],
  ['started, but has never been ready', {}, readiness('False', 2000), { kind: 'unready', since: 1000 }],
  ['from another revision', { labels: { 'controller-revision-hash': 'old' } }, {}, { isOutdated: true }],
  ['terminating', { deletionTimestamp: new Date(5000) }, readiness('True', 3000), { kind: 'absent' }],
  [
    'terminating on a dead node',
    { deletionTimestamp: new Date(5000) },
    readiness('False', 4000),
    { kind: 'absent', since: 4000 },
  ],
  [
    'crashing',
    {},
    { containerStatuses: [0, 7].map((restartCount) => ({ ...container, restartCount })) },
    { restarts: 7, isRunning: false },
  ],
  ['running', {}, { containerStatuses: [{ ...container, ...running }] }, { isRunning: true }],
  [
    'running only a sidecar',
    {},
    { containerStatuses: [{ ...container, ...running, name: 'sidecar' }] },
    { isRunning: false },
  ],
  [
    'in diagnostic mode',
    { annotations: { 'tidelog/diagnostic-mode': 'true' } },
    { containerStatuses: [{ ...container, ...running }] },
    { isRunning: false },
  ],
])('converts a pod that is %s', (_, changes, status, expected) => {
  expect(podOf('pod-0', { metadata: { ...metadata, ...changes }, status }, 'new')).toMatchObject(expected);
});

test('a pod that does not exist is absent', () => {
  expect(podOf('pod-0', undefined, 'new')).toEqual({ kind: 'absent', name: 'pod-0' });
});

test('the template changed when the number of its revision was last written, as in a rollback', () => {
  const managedFields = [
    { manager: 'backup', time: new Date(9000), fieldsV1: { 'f:metadata': {} } },
    { manager: 'kube-controller-manager', time: new Date(5000), fieldsV1: { 'f:data': {}, 'f:revision': {} } },
  ];
  expect(templateChangeOf({ revision: 3, metadata: { ...metadata, managedFields } })).toBe(5000);
});

test.each([undefined, { revision: 3, metadata }])(
  'the time of the change is unknown for the revision %j',
  (revision) => {
    expect(templateChangeOf(revision)).toBeUndefined();
  },
);
