import {
  initialRemotePointer,
  MetadataDelta,
  noIntentions,
  RemoteOwnerState,
  type MetadataImage,
  type PartitionRecord,
} from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { CoreHarness } from '../testing/core-harness.ts';
import { planRecovery } from './recovery-plan.ts';

const topicId = 'AAAAAAAAAAAAAAAAAAABAA';

function imageWith(partition: Partial<PartitionRecord>, elrLevel = 1): MetadataImage {
  const delta = new MetadataDelta();
  delta.replay({ type: 'featureLevel', name: 'eligible.leader.replicas.version', featureLevel: elrLevel });
  delta.replay({ type: 'topic', name: 't', topicId });
  delta.replay({
    type: 'partition',
    topicId,
    partitionId: 0,
    replicas: [2, 3, 1],
    directories: [],
    isr: [2, 3, 1],
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
    addingReplicas: [],
    removingReplicas: [],
    leader: 2,
    leaderEpoch: 7,
    partitionEpoch: 9,
    leaderRecoveryState: 0,
    ...partition,
  });
  return delta.apply({ offset: 2, epoch: 1 });
}

const lostMajority = { nodeId: 1, lostBrokers: [2, 3], isRestored: false };
const listed = [{ topic: 't', partition: 0 }];

test('lost brokers leave the ISR, and epochs, producer IDs and schema IDs that they may have used are skipped', () => {
  expect(planRecovery(imageWith({}), lostMajority, 0)).toMatchObject({
    records: [
      { nextProducerId: 1_000_000 },
      { isr: [1], leaderEpoch: 1007, partitionEpoch: 1009 },
      { floor: 2_000_000 },
    ],
    outOfSync: [],
    lost: [],
  });
});

test('a partition keeps its records in remote storage', () => {
  const remote = { ...initialRemotePointer, manifest: 'm', endOffset: 40 };
  const tiered = new MetadataDelta(imageWith({}));
  tiered.replay({ type: 'remotePointer', topicId, partitionId: 0, ...remote });
  const image = tiered.apply({ offset: 3, epoch: 1 });
  const recovered = new MetadataDelta(image);
  for (const record of planRecovery(image, lostMajority, 0).records) recovered.replay(record);
  expect(recovered.apply({ offset: 5, epoch: 2 }).topics.partition(topicId, 0)?.remote).toEqual(remote);
});

test('a surviving eligible leader replica counts as complete', () => {
  expect(planRecovery(imageWith({ isr: [2], eligibleLeaderReplicas: [3, 1] }), lostMajority, 0)).toMatchObject({
    records: [{}, { isr: [], eligibleLeaderReplicas: [1], leader: -1 }, {}],
    outOfSync: [],
  });
});

test.each([
  { elrLevel: 1, expected: { isr: [], lastKnownElr: [1] } },
  { elrLevel: 0, expected: { isr: [1], lastKnownElr: [] } },
])(
  'an out-of-sync survivor is reported and preferred to empty replicas (ELR level $elrLevel)',
  ({ elrLevel, expected }) => {
    const plan = planRecovery(imageWith({ isr: [2, 3] }, elrLevel), lostMajority, 0);
    expect(plan).toMatchObject({ records: [{}, expected, {}], outOfSync: listed });
  },
);

test('a partition without a surviving replica is reported', () => {
  expect(planRecovery(imageWith({ replicas: [2, 3], isr: [2, 3] }), lostMajority, 0).lost).toEqual(listed);
});

test('after a restore, the recovered node takes over only the partitions for which it was in sync', () => {
  const restored = { nodeId: 1, lostBrokers: [], isRestored: true };
  expect(planRecovery(imageWith({}), restored, 0).records[1]).toMatchObject({ isr: [1] });
  expect(planRecovery(imageWith({ isr: [2, 3] }), restored, 0).records[1]).toMatchObject({ isr: [2, 3] });
});

test('a cluster that is restored from volume snapshots stops writing to its bucket', () => {
  const image = { ...imageWith({}), remoteOwner: { generation: 1, ownerId: topicId, state: RemoteOwnerState.OWNER } };
  const readOnly = expect.objectContaining({ type: 'remoteOwner', state: RemoteOwnerState.READ_ONLY });
  expect(planRecovery(image, { nodeId: 1, lostBrokers: [], isRestored: true }, 0).records).toContainEqual(readOnly);
  expect(planRecovery(image, lostMajority, 0).records).toContainEqual(
    expect.objectContaining({ generation: 2, state: RemoteOwnerState.CLAIMING }),
  );
});

test('an out-of-sync survivor is preferred to the partial copy of a reassignment', () => {
  const image = imageWith({ replicas: [1, 4, 2], isr: [2], addingReplicas: [1], removingReplicas: [2] });
  expect(planRecovery(image, lostMajority, 0).records).toContainEqual(expect.objectContaining({ lastKnownElr: [4] }));
});

test('no broker counts as replaced afterward, and the existing logs may have records that the replicas lack', () => {
  const delta = new MetadataDelta(imageWith({}));
  delta.replay({ type: 'balancer', ...noIntentions, lostBrokers: [4], drainingBrokers: [5] });
  const image = delta.apply({ offset: 3, epoch: 1 });
  const recovery = new MetadataDelta(image);
  for (const record of planRecovery(image, lostMajority, 0).records) recovery.replay(record);
  const recovered = recovery.apply({ offset: 7, epoch: 2 });
  expect(recovered.balancer).toMatchObject({ lostBrokers: [], drainingBrokers: [5] });
  expect(recovered.topics.partition(topicId, 0)?.uncleanEpoch).toBe(1007);
});

test.each<[string, Partial<PartitionRecord>, object]>([
  ['a last known leader counts as complete', { isr: [], lastKnownElr: [2, 4] }, { lastKnownElr: [4] }],
  [
    'the ISR and the ELR both survive',
    { isr: [4], eligibleLeaderReplicas: [1] },
    { isr: [4], eligibleLeaderReplicas: [1] },
  ],
  ['the recovered node is the preferred last resort', { isr: [2] }, { lastKnownElr: [1] }],
  ['there is only one last resort', { replicas: [2, 4, 5], isr: [2] }, { lastKnownElr: [4] }],
  ['a partial copy is better than none', { isr: [2], addingReplicas: [4, 1] }, { lastKnownElr: [1] }],
  ['a lost partition keeps waiting for its ISR', { replicas: [2, 3], isr: [3] }, { isr: [3] }],
])('without the brokers 2 and 3, %s', (_, partition, expected) => {
  const image = imageWith({ replicas: [2, 4, 1], ...partition });
  expect(planRecovery(image, lostMajority, 0).records[1]).toMatchObject(expected);
});

test.each([
  [[], 2],
  [[2], 3],
])('with the lost brokers %j, the active in-sync replica %i leads', (lostBrokers, leader) => {
  const cluster = new CoreHarness();
  cluster.bringUp([1, 2, 3]);
  cluster.createTopic('t', { assignments: [[2, 3, 1]] });
  cluster.apply(planRecovery(cluster.state.image, { ...lostMajority, lostBrokers }, 0).records);
  expect(cluster.partition('t').leader).toBe(leader);
});

test.each([true, false])(
  'no inherited broker epoch stays valid, and no epoch at all if isRestored (%s)',
  (isRestored) => {
    const cluster = new CoreHarness();
    const first = cluster.register(1).brokerEpoch;
    const previousBrokerEpoch = cluster.register(2).brokerEpoch;
    cluster.expireSessions(1, 2);
    const second = cluster.register(2, { previousBrokerEpoch }).brokerEpoch;
    cluster.apply(planRecovery(cluster.state.image, { ...lostMajority, isRestored }, 0).records);
    const oldestValid = Array.from(
      cluster.state.image.cluster.brokers.values(),
      (one) => one.inheritedEpoch ?? one.epoch,
    );
    expect(oldestValid).toEqual(isRestored ? [0, 0] : [first, second]);
  },
);

test('a read-only cluster does not claim its bucket', () => {
  const remoteOwner = { generation: 1, ownerId: topicId, state: RemoteOwnerState.READ_ONLY };
  const { records } = planRecovery({ ...imageWith({}), remoteOwner }, lostMajority, 0);
  expect(records.map(({ type }) => type)).not.toContain('remoteOwner');
});
