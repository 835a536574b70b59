import { Chunks } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import type { Cluster } from '../cluster/cluster.ts';
import { Kafka } from '../kafka.ts';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import { AssignedPartitions } from './assigned-partitions.ts';
import { epochLookups, offsetLookups } from './leader-lookups.ts';
import { PartitionBuffer } from './partition-buffer.ts';
import { Positions } from './positions.ts';

const shared = shareCluster({ brokers: 3 });

function positionsIn(
  cluster: Cluster,
  onFound = (): void => undefined,
  onFailure?: (error: unknown) => void,
): Positions {
  return new Positions({
    cluster,
    buffers: new AssignedPartitions(() => 0),
    groupId: undefined,
    from: 'earliest',
    isReadCommitted: true,
    stopAtEnd: false,
    member: () => ({ memberId: '', epoch: -1 }),
    isTransacting: () => false,
    isReadingAhead: () => false,
    onFound,
    onFailure: onFailure ?? (() => undefined),
  });
}

test.each([
  { rule: 'moves a position back to the end of an empty log', leaderEpoch: 0, position: 0 },
  { rule: 'keeps a position whose epoch the leader does not know', leaderEpoch: 99, position: 5 },
  { rule: 'keeps a seek that overtakes its response', leaderEpoch: 0, seekTo: 7, position: 7 },
])('validation $rule', async ({ leaderEpoch, seekTo, position }) => {
  const { admin, cluster } = shared.kafka;
  const name = `validated-${position}`;
  await admin.createTopics({ [name]: { partitions: 1, replicationFactor: 1 } });
  await admin.listOffsets({ [name]: 'latest' });
  const buffer = new PartitionBuffer(topic(name), 0, 0);
  buffer.seek(5, leaderEpoch);
  const checked = Promise.withResolvers<void>();
  positionsIn(cluster, checked.resolve, checked.reject).check(buffer);
  if (seekTo !== undefined) buffer.seek(seekTo);
  await checked.promise;
  expect(buffer.position).toBe(position);
});

test('each lookup of a partition gets its own offset or error', async () => {
  const { admin, cluster } = shared.kafka;
  await admin.createTopics({ lookups: { partitions: 1, replicationFactor: 1 } });
  await shared.kafka.producer().send('lookups', { value: 'first' });
  const partition = { topic: 'lookups', partition: 0 };
  const lookups = offsetLookups(cluster, { isReadCommitted: false });
  const startAndEnd = await Promise.all([-2, -1].map((timestamp) => lookups.find({ ...partition, timestamp })));
  expect(startAndEnd).toMatchObject([{ offset: 0 }, { offset: 1 }]);
  const rejected = epochLookups(cluster).find({ ...partition, currentLeaderEpoch: 99, leaderEpoch: 0 });
  await expect(rejected).rejects.toMatchObject({ code: 'UNKNOWN_LEADER_EPOCH' });
});

test('the consumer validates its position against the new leader if the old one fails meanwhile', async () => {
  const { admin, cluster } = shared.kafka;
  await admin.createTopics({ moved: { partitions: 1, replicationFactor: 3 } });
  await cluster.topicMetadata('moved');
  const buffer = new PartitionBuffer(topic('moved', { value: string }), 0, 0);
  buffer.seek(0, 0);
  const checked = Promise.withResolvers<void>();
  const positions = positionsIn(cluster, checked.resolve, checked.reject);
  const { image } = cluster.metadata;
  shared.servers.kill(image.leaderOf('moved', 0)?.nodeId ?? 0);
  positions.check(buffer);
  await checked.promise;
  expect(buffer.fetch.validatedEpoch).toBe(image.leaderOf('moved', 0)?.leaderEpoch);
  expect(buffer.fetch.validatedEpoch).toBeGreaterThan(0);
});

test('stale metadata for a recreated topic does not reset the position in the new topic', () => {
  const { cluster } = shared.kafka;
  const buffer = new PartitionBuffer(topic('recreated', { value: string }), 0, 0);
  const positions = positionsIn(cluster);
  const applyMetadata = (topicId: string): number | undefined => {
    const response = { errorCode: 0, name: 'recreated', topicId, isInternal: false, partitions: [] };
    cluster.metadata.image.update({ clusterId: null, controllerId: 1, brokers: [], topics: [response] });
    positions.renew([buffer]);
    return buffer.position;
  };
  buffer.updateLeader({ leaderEpoch: -1 }, 'old');
  buffer.seek(7);
  expect(applyMetadata('old')).toBe(7);
  expect(applyMetadata('new')).toBe(undefined);
  buffer.seek(3);
  expect([applyMetadata('old'), applyMetadata('new')]).toEqual([7, 3]);
});

test('a regained partition notices a recreation of the topic whose position it has inherited', () => {
  const { cluster } = shared.kafka;
  const bufferOf = () => new PartitionBuffer(topic('regained', { value: string }), 0, 0);
  const former = bufferOf();
  const regained = bufferOf();
  const positions = positionsIn(cluster);
  former.onTopicFound('old');
  former.seek(7);
  positions.reloadPosition(regained, former);
  const response = { errorCode: 0, name: 'regained', topicId: 'new', isInternal: false, partitions: [] };
  cluster.metadata.image.update({ clusterId: null, controllerId: 1, brokers: [], topics: [response] });
  positions.renew([regained]);
  expect(regained.topicId).toBe('new');
});

test('reloadPosition returns to the committed offset even if a seek replaced an offset reset', async () => {
  const { admin, cluster } = shared.kafka;
  await admin.createTopics({ chosen: { partitions: 1 } });
  await shared.kafka.producer().send(
    'chosen',
    ['a', 'b', 'c'].map((value) => ({ value })),
  );
  await admin.alterConsumerGroupOffsets('chooser', { chosen: { 0: 2 } });
  const buffer = new PartitionBuffer(topic('chosen', { value: string }), 0, 0);
  const buffers = new AssignedPartitions(() => 0);
  buffers.add([buffer]);
  let found = Promise.withResolvers<void>();
  const positions = new Positions({
    cluster,
    buffers,
    groupId: 'chooser',
    from: 'earliest',
    isReadCommitted: true,
    stopAtEnd: false,
    member: () => ({ memberId: '', epoch: -1 }),
    isTransacting: () => false,
    isReadingAhead: () => false,
    onFound: () => found.resolve(),
    onFailure: (error) => found.reject(error),
  });
  positions.reset(buffer);
  buffer.seek(1);
  await found.promise;
  found = Promise.withResolvers();
  positions.reloadPosition(buffer);
  while (buffer.position === undefined) {
    await found.promise;
    found = Promise.withResolvers();
  }
  expect(buffer.position).toBe(2);
});

test.each([
  { processed: 2, resumesAt: 2 },
  { processed: 7, resumesAt: 5 },
])('after log truncation to offset 5 with $processed processed, resumes at $resumesAt', async (wanted) => {
  const { admin, cluster } = shared.kafka;
  const name = `shorter-${wanted.processed}`;
  const some = (length: number) => Array.from({ length }, () => ({ key: null, value: Buffer.from('x'), timestamp: 1 }));
  await admin.createTopics({ [name]: { partitions: 1, replicationFactor: 1 } });
  await shared.kafka.producer().send(name, some(5));
  const buffer = new PartitionBuffer(topic(name), 0, 0);
  const partitionLeaderEpoch = cluster.metadata.image.leaderOf(name, 0)?.leaderEpoch ?? 0;
  buffer.seek(0);
  buffer.accept(
    { records: Chunks.of(buildBatch({ records: some(10), partitionLeaderEpoch })), abortedTransactions: null },
    { isReadCommitted: false, fetchedBytes: 0, maxBufferedBytes: 1000 },
  );

  const active = buffer.take(wanted.processed);
  const checked = Promise.withResolvers<void>();
  const onFound = (): void => (buffer.fetch.validatedEpoch < 0 ? positions.check(buffer) : checked.resolve());
  const positions = positionsIn(cluster, onFound, checked.reject);
  positions.check(buffer);
  // Responses arrive in order, so the validation response has arrived when this call returns.
  await admin.listOffsets({ [name]: 'latest' });
  active?.markProcessed();
  active?.release();
  await checked.promise;
  expect([buffer.position, buffer.nextCommit]).toEqual([wanted.resumesAt, wanted.resumesAt]);
});

test.each(['known', 'unknown'])('fails instead of retrying when a %s topic is not authorized', async (way) => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  };
  await using servers = await createCluster({ brokers: 1, settings });
  await using owner = new Kafka(servers.bootstrap);
  await using kafka = new Kafka(servers.bootstrap);
  await owner.admin.createTopics({ secret: {} });
  if (way === 'known') await kafka.cluster.topicMetadata('secret');
  await owner.admin.committedOffsets('spies');
  await owner.admin.createAcls([
    { principal: 'User:bob', operation: 'ALL', resourceType: 'TOPIC', resourceName: 'secret' },
  ]);
  await expect.poll(() => owner.admin.listTopics()).not.toContain('secret');
  const buffers = new AssignedPartitions(() => 0);
  buffers.add([new PartitionBuffer(topic('secret'), 0, 0)]);
  const tried = Promise.withResolvers<unknown>();
  const positions = new Positions({
    cluster: kafka.cluster,
    buffers,
    groupId: 'spies',
    from: 'earliest',
    isReadCommitted: true,
    stopAtEnd: false,
    member: () => ({ memberId: '', epoch: -1 }),
    isTransacting: () => false,
    isReadingAhead: () => false,
    onFound: () => tried.resolve('no failure'),
    onFailure: tried.resolve,
  });
  for (const buffer of buffers.all) positions.find(buffer);
  const end = await tried.promise;
  positions.close();
  expect(end).toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
});
