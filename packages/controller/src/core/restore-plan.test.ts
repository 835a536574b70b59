import { must } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import {
  DirectoryId,
  elrFeature,
  initialRemotePointer,
  LeaderRecoveryState,
  MetadataDelta,
  noIntentions,
  type PartitionChangeRecord,
} from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { CoreHarness } from '../testing/core-harness.ts';
import { planRestore, type Restore } from './restore-plan.ts';

const pointer = { ...initialRemotePointer, manifest: 'm', endOffset: 40 };

function lostCluster(change: Partial<PartitionChangeRecord> = {}): CoreHarness {
  const cluster = new CoreHarness();
  cluster.bringUp([1, 2, 3]);
  const { topicId } = cluster.createTopic('t', {
    assignments: [
      [3, 2, 1],
      [1, 2, 3],
    ],
  });
  cluster.apply([{ type: 'partitionChange', topicId: must(topicId), partitionId: 0, ...change }]);
  return cluster;
}

function restore({ state, random }: CoreHarness, options: Partial<Restore> = {}) {
  const plan = planRestore(state.image, {
    brokers: [1, 2, 3],
    features: [],
    leaderEpoch: 1000,
    nextProducerId: 5000,
    recreatedTopics: [],
    pointerOf: () => pointer,
    extraRecords: [],
    random,
    ...options,
  });
  const delta = new MetadataDelta();
  for (const record of plan.records) delta.replay(record);
  const image = delta.apply({ offset: plan.records.length, epoch: 1 });
  const topic = must(image.topics.get('t'));
  return { ...plan, image, topic, partition: must(topic.partitions.get(0)) };
}

test.each([
  [1, { isr: [], lastKnownElr: [3] }],
  [0, { isr: [3], leaderRecoveryState: LeaderRecoveryState.RECOVERING }],
])('only the replica that downloads the log can become the leader (ELR level %i)', (featureLevel, expected) => {
  const cluster = lostCluster();
  cluster.apply([{ type: 'featureLevel', name: elrFeature, featureLevel }]);
  const directories = [DirectoryId.UNASSIGNED, DirectoryId.EMPTY, DirectoryId.EMPTY];
  expect(restore(cluster).partition).toMatchObject({ ...expected, replicas: [3, 2, 1], leader: -1, directories });
});

test('no leader epoch, producer ID, registration or replaced broker of the lost cluster is used again', () => {
  const cluster = lostCluster();
  cluster.apply([{ type: 'balancer', ...noIntentions, lostBrokers: [4] }]);
  const { image, partition } = restore(cluster, { brokers: [2] });
  expect([partition.leaderEpoch, image.nextProducerId, image.balancer.lostBrokers]).toEqual([1000, 5000, []]);
  expect([...image.cluster.brokers.values()]).toMatchObject([
    { id: 2, epoch: 0, fenced: true, inControlledShutdown: false },
  ]);
});

test('the feature levels come last, so that an interrupted restore does not look complete', () => {
  const { records } = restore(lostCluster(), { extraRecords: [{ type: 'balancer', ...noIntentions }] });
  const types = records.map(({ type }) => type);
  expect(new Set(types.slice(types.indexOf('featureLevel') - 1))).toEqual(new Set(['balancer', 'featureLevel']));
  expect(types.at(-1)).toBe('featureLevel');
});

test('a topic keeps its ID and its remote log unless it is recreated', () => {
  const cluster = lostCluster();
  const kept = restore(cluster);
  const recreated = restore(cluster, { recreatedTopics: ['t'] });
  expect([kept.topic.id, kept.partition.remote]).toEqual([cluster.state.image.topics.get('t')?.id, pointer]);
  expect([recreated.topic.id === kept.topic.id, recreated.partition.remote]).toEqual([false, undefined]);
});

test.each([
  { brokers: [1, 2, 3], change: { removingReplicas: [3] }, replicas: [1, 2], reduced: [], isManual: true },
  { brokers: [1, 2, 3], change: { isManual: false }, replicas: [1, 2, 3], reduced: [] },
  { brokers: [1, 2, 3], change: { replicas: [3, 2, 9], isr: [3] }, replicas: [1, 2, 3], reduced: [] },
  { brokers: [4, 5], change: { removingReplicas: [3] }, replicas: [4, 5], reduced: ['t'] },
])('on the brokers $brokers, a partition with $change gets the replicas $replicas', (row) => {
  const { partition, reducedTopics } = restore(lostCluster({ isManual: true, ...row.change }), {
    brokers: row.brokers,
  });
  expect(new Set(partition.replicas)).toEqual(new Set(row.replicas));
  expect([reducedTopics, partition.isManual]).toEqual([row.reduced, row.isManual]);
});

test.each([
  ['TOPIC', 't', 'retention.ms', [4], ['2']],
  ['TOPIC', 't', 'min.insync.replicas', [1, 2, 3], ['2']],
  ['TOPIC', 't', 'min.insync.replicas', [4], ['1']],
  ['TOPIC', 't', 'leader.replication.throttled.replicas', [1, 2, 3], []],
  ['BROKER', '', 'log.retention.ms', [4], ['2']],
  ['BROKER', '1', 'log.retention.ms', [1, 2, 3], ['2']],
  ['BROKER', '1', 'log.retention.ms', [1], []],
] as const)(
  '%s "%s" with %s=2 is restored on the brokers %j with %j',
  (kind, resourceName, name, brokers, expected) => {
    const cluster = lostCluster();
    cluster.apply([{ type: 'config', resourceType: ConfigResourceType[kind], resourceName, name, value: '2' }]);
    const configs = restore(cluster, { brokers }).records.filter((record) => record.type === 'config');
    const matching = configs.filter((config) => config.name === name && config.resourceName === resourceName);
    expect(matching.map(({ value }) => value)).toEqual(expected);
  },
);
