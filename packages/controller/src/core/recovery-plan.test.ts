import { SeededRandom } from '@tidelog/base';
import {
  initialRemotePointer,
  MetadataDelta,
  noIntentions,
  RemoteOwnerState,
  type MetadataImage,
  type PartitionRecord,
} from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { planRecovery } from './recovery-plan.ts';
import { planRestore } from './restore-plan.ts';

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

test('no broker counts as replaced after a restore either', () => {
  const delta = new MetadataDelta(imageWith({}));
  delta.replay({ type: 'balancer', ...noIntentions, lostBrokers: [4] });
  const { records } = planRestore(delta.apply({ offset: 3, epoch: 1 }), {
    brokers: [1, 2, 3],
    features: [],
    leaderEpoch: 1000,
    nextProducerId: 1000,
    recreatedTopics: [],
    pointerOf: () => initialRemotePointer,
    extraRecords: [],
    random: new SeededRandom(1),
  });
  expect(records.map(({ type }) => type)).not.toContain('balancer');
});
