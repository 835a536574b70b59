import { must } from '@tidelog/base';
import { Demotion, DirectoryId, type PartitionChangeRecord } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { CoreHarness } from '../testing/core-harness.ts';
import { planBrokerLeaving, planDemotedLeaders, planUncordonedLeaders } from './partition-changes.ts';

type State = Partial<PartitionChangeRecord>;

/** Creates one partition on brokers 1 to 3 for each state, with min.insync.replicas=2. */
function clusterWith(...states: State[]): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2, 3]);
  const { topicId = '' } = harness.createTopic('t', {
    assignments: states.map(() => [1, 2, 3]),
    configs: { 'min.insync.replicas': '2' },
  });
  harness.apply(states.map((state, partitionId) => ({ type: 'partitionChange', topicId, partitionId, ...state })));
  return harness;
}

function demote(harness: CoreHarness, brokerId: number): void {
  const brokerEpoch = harness.state.image.cluster.brokerEpoch(brokerId);
  harness.apply([{ type: 'brokerRegistrationChange', brokerId, brokerEpoch, demotion: Demotion.LAGGING }]);
}

const { FULL, UNASSIGNED } = DirectoryId;

test.each([
  ['a clean shutdown', {}, FULL, [2]],
  ['an unclean shutdown', { unclean: true }, UNASSIGNED, []],
  ['the loss of another directory', { lacksDirectory: true }, UNASSIGNED, [2]],
  ['the loss of a directory that may have held it', { lacksDirectory: true }, FULL, []],
])('a replica stays eligible only if it cannot have lost records: %s', (_, leaving, directory, elr) => {
  const directories = [UNASSIGNED, directory, UNASSIGNED];
  const harness = clusterWith({ isr: [1, 2], directories }, { isr: [1], eligibleLeaderReplicas: [2], directories });
  harness.apply(planBrokerLeaving(harness.context, { brokerId: 2, ...leaving }));
  for (const index of [0, 1]) expect(harness.partition('t', index)).toMatchObject({ isr: [1], elr });
});

test.each<[string, State, object]>([
  ['a healthy ISR member', {}, { leader: 3, isr: [1, 2, 3] }],
  ['a healthy ELR member', { isr: [1], eligibleLeaderReplicas: [3] }, { leader: 3, isr: [3], elr: [1] }],
  ['no demoted ISR member', { isr: [1, 2] }, { leader: 1, isr: [1, 2] }],
  ['no demoted ELR member', { isr: [1], eligibleLeaderReplicas: [2] }, { leader: 1, isr: [1] }],
  [
    'no ELR member on a full disk',
    { isr: [1], eligibleLeaderReplicas: [3], directories: [UNASSIGNED, UNASSIGNED, FULL] },
    { leader: 1, isr: [1] },
  ],
  ['no replica that lacks records', { isr: [1] }, { leader: 1, isr: [1] }],
])('a demoted leader hands over to %s', (_, state, expected) => {
  const harness = clusterWith(state);
  for (const id of [1, 2]) demote(harness, id);
  harness.apply(planDemotedLeaders(harness.context, { brokerId: 1, maxChanges: 1 }));
  expect(harness.partition('t')).toMatchObject(expected);
});

test.each(['demoted', 'cordoned'])(
  'a %s broker hands over only its own partitions, a limited number at a time',
  (reason) => {
    const harness = clusterWith({ leader: 2 }, { isr: [1] }, { isr: [1, 2] }, {}, {}, {});
    demote(harness, 2);
    if (reason === 'demoted') demote(harness, 1);
    const broker = must(harness.state.image.cluster.broker(1));
    const plan = reason === 'demoted' ? planDemotedLeaders : planUncordonedLeaders;
    const options = { broker, brokerId: 1, cordonedLogDirs: broker.logDirs, maxChanges: 2 };
    expect(plan(harness.context, options)).toMatchObject([3, 4].map((partitionId) => ({ partitionId, leader: 3 })));
  },
);

test('an unregistered broker is not elected', () => {
  const harness = clusterWith({ replicas: [1, 9, 3], isr: [1], eligibleLeaderReplicas: [9] });
  harness.expireSessions(1);
  expect(harness.partition('t').leader).toBe(-1);
});
