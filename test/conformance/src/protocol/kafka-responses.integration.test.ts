/**
 * Requests for which Apache Kafka 4.4's responses are known. docs/start/compatibility.md lists the deliberate
 * differences.
 */
import { randomUUID } from 'node:crypto';
import { Kafka } from '@tidelog/client';
import { Chunks, metadataTopicId, must } from '@tidelog/base';
import { connectTo } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import {
  AlterConfigs,
  batchesOf,
  buildBatch,
  ConsumerGroupDescribe,
  ConsumerGroupHeartbeat,
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  DeleteGroups,
  DescribeGroups,
  DescribeLogDirs,
  DescribeQuorum,
  ErrorCode,
  errorName,
  Fetch,
  FindCoordinator,
  Heartbeat,
  InitProducerId,
  JoinGroup,
  ListOffsets,
  OffsetCommit,
  OffsetDelete,
  OffsetFetch,
  Produce,
  recordsOf,
  ShareGroupHeartbeat,
  SyncGroup,
  TxnOffsetCommit,
  type RequestInputOf,
} from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';

const topic = 'orders';
let cluster: TestCluster;
let kafka: Kafka;
let broker: Connection;

beforeAll(async () => {
  cluster = await createCluster({
    settings: { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 },
  });
  kafka = new Kafka({ brokers: cluster.bootstrapBrokers });
  broker = connectTo(must(cluster.brokers[0]).port);
  await kafka.admin.createTopics({ [topic]: { partitions: 2 } });
  await awaitCoordinator(0);
  await vi.waitUntil(async () => (await commit('first')) === 'NONE', 60_000);
});

afterAll(async () => {
  broker.close();
  await kafka.close();
  await cluster.close();
});

async function awaitCoordinator(keyType: number): Promise<void> {
  await vi.waitUntil(
    async () => (await broker.send(FindCoordinator, { key: 'x', keyType }, { version: 3 })).errorCode === 0,
    60_000,
  );
}

const offsets = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }];

async function commit(groupId: string): Promise<string> {
  const request = {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: topic, partitions: offsets }],
  };
  const { topics } = await broker.send(OffsetCommit, request, { version: 8 });
  return errorName(must(topics[0]?.partitions[0]).errorCode);
}

function heartbeat(groupId: string, fields: Partial<RequestInputOf<typeof ConsumerGroupHeartbeat>> = {}) {
  const joining = { memberEpoch: 0, rebalanceTimeoutMs: 60_000, subscribedTopicNames: [topic], topicPartitions: [] };
  return broker.send(ConsumerGroupHeartbeat, { groupId, memberId: randomUUID(), ...joining, ...fields });
}

test('offsets can be committed, fetched and deleted under the empty group ID, but it cannot have members', async () => {
  expect(await commit('')).toBe('NONE');
  const fetched = await broker.send(OffsetFetch, { groupId: '', topics: null }, { version: 7 });
  expect(fetched).toMatchObject({ errorCode: 0, topics: [{ partitions: [{ committedOffset: 7 }] }] });
  expect(await broker.send(DescribeGroups, { groups: [''] }, { version: 5 })).toMatchObject({
    groups: [{ errorCode: 0 }],
  });
  const member = { groupId: '', generationId: 1, memberId: 'm' };
  expect((await broker.send(Heartbeat, member)).errorCode).toBe(ErrorCode.INVALID_GROUP_ID);
  expect(await broker.send(DeleteGroups, { groupsNames: [''] })).toMatchObject({ results: [{ errorCode: 0 }] });
});

test('a member of a deleted group fetches no offsets and no error', async () => {
  const groups = [{ groupId: 'gone', memberId: 'm', memberEpoch: 3, topics: null }];
  expect(await broker.send(OffsetFetch, { groups }, { version: 9 })).toMatchObject({
    groups: [{ errorCode: 0, topics: [] }],
  });
});

test('OffsetDelete reports unknown topics and partitions', async () => {
  const partitions = [{ partitionIndex: 0 }, { partitionIndex: 99 }];
  const request = { groupId: 'first', topics: [topic, 'missing'].map((name) => ({ name, partitions })) };
  const { topics } = await broker.send(OffsetDelete, request);
  const unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  expect(topics.flatMap((one) => one.partitions.map(({ errorCode }) => errorCode))).toEqual([
    0,
    unknown,
    unknown,
    unknown,
  ]);
});

test('a group starts at epoch 2, and a returning static member bumps it only if the assignor changes', async () => {
  let memberId = randomUUID();
  const instanceId = 'one';
  expect((await heartbeat('static', { memberId, instanceId, serverAssignor: 'uniform' })).memberEpoch).toBe(2);
  const epochAfterRestart = async (serverAssignor: string): Promise<number | undefined> => {
    await heartbeat('static', { memberId, instanceId, memberEpoch: -2 });
    memberId = randomUUID();
    await heartbeat('static', { memberId, instanceId, serverAssignor });
    const request = { groupIds: ['static'], includeAuthorizedOperations: false };
    return (await broker.send(ConsumerGroupDescribe, request)).groups[0]?.groupEpoch;
  };
  expect(await epochAfterRestart('uniform')).toBe(2);
  expect(await epochAfterRestart('range')).toBe(3);
});

test.each([
  { assignor: 'custom', userData: 'standby tasks', isUpgraded: false },
  { assignor: 'stream', userData: undefined, isUpgraded: false },
  { assignor: 'range', userData: '', isUpgraded: true },
])('a consumer joins a classic group with assignor $assignor and user data $userData', async (group) => {
  const { assignor: groupId, userData, isUpgraded } = group;
  const versioned = (body: { toBuffer(): Buffer }): Buffer => Buffer.concat([Buffer.alloc(2), body.toBuffer()]);
  const metadata = versioned(ConsumerProtocolSubscription.encode({ topics: [topic], userData: null }, 0));
  const join = {
    groupId,
    sessionTimeoutMs: 60_000,
    rebalanceTimeoutMs: 60_000,
    memberId: '',
    protocolType: 'consumer',
  };
  const protocols = [{ name: groupId, metadata }];
  const { memberId, generationId } = await broker.send(JoinGroup, { ...join, protocols }, { version: 3 });
  if (userData !== undefined) {
    const assigned = { assignedPartitions: [{ topic, partitions: [0, 1] }], userData: Buffer.from(userData) };
    const assignments = [{ memberId, assignment: versioned(ConsumerProtocolAssignment.encode(assigned, 0)) }];
    await broker.send(SyncGroup, { groupId, generationId, memberId, assignments }, { version: 3 });
  }
  const rejection = {
    errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
    errorMessage: expect.stringContaining('custom assignor'),
  };
  expect(await heartbeat(groupId)).toMatchObject(isUpgraded ? { errorCode: 0 } : rejection);
  const { groups } = await broker.send(DescribeGroups, { groups: [groupId] });
  expect(groups[0]?.members.length).toBe(isUpgraded ? 0 : 1);
});

test('TxnOffsetCommit for a deleted group fails with GROUP_ID_NOT_FOUND from v6 on', async () => {
  await awaitCoordinator(1);
  const init = () => broker.send(InitProducerId, { transactionalId: 'x', transactionTimeoutMs: 60_000 });
  await expect.poll(init).toMatchObject({ errorCode: 0 });
  const { producerId, producerEpoch } = await init();
  const topicId = must((await kafka.admin.describeTopics([topic]))[topic]).topicId;
  const request = {
    transactionalId: 'x',
    groupId: 'gone',
    producerId,
    producerEpoch,
    memberId: 'm',
    generationIdOrMemberEpoch: 3,
  };
  const errorAt = async (version: number): Promise<string> => {
    const topics = [{ ...(version === 6 ? { topicId } : { name: topic }), partitions: offsets }];
    const response = await broker.send(TxnOffsetCommit, { ...request, topics }, { version });
    return errorName(must(response.topics[0]?.partitions[0]).errorCode);
  };
  expect([await errorAt(5), await errorAt(6)]).toEqual(['ILLEGAL_GENERATION', 'GROUP_ID_NOT_FOUND']);
});

test.for([
  ['OffsetCommit', 8],
  ['OffsetCommit', 10],
  ['TxnOffsetCommit', 5],
  ['TxnOffsetCommit', 6],
] as const)('%s v%i lists each topic once, with the result of each partition', async ([api, version]) => {
  await awaitCoordinator(1);
  const transactionalId = `${api}-${version}`;
  const init = () => broker.send(InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
  await expect.poll(init).toMatchObject({ errorCode: 0 });
  const { producerId, producerEpoch } = await init();
  const { topicId } = must((await kafka.admin.describeTopics([topic]))[topic]);
  const byId = version === 10 || version === 6;
  const ids = [metadataTopicId, topicId, 'UUUUUUUUUUUUUUUUUUUUUQ'];
  const names = byId ? ids.map((id) => ({ topicId: id })) : ['a', topic, 'b'].map((name) => ({ name }));
  const partitions = [0, 7, 1].map((partitionIndex) => ({ partitionIndex, committedOffset: 1, committedMetadata: '' }));
  const request = { groupId: transactionalId, memberId: '', topics: names.map((name) => ({ ...name, partitions })) };
  const { topics } = await (api === 'OffsetCommit'
    ? broker.send(OffsetCommit, request, { version })
    : broker.send(TxnOffsetCommit, { ...request, transactionalId, producerId, producerEpoch }, { version }));
  const unknown = byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  expect(topics.map((one) => one.partitions.map(({ errorCode }) => errorCode))).toEqual([
    [0, 0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    [unknown, unknown, unknown],
    [unknown, unknown, unknown],
  ]);
});

test('OffsetFetch returns no offsets and no error for a share group', async () => {
  const groupId = 'shared';
  const join = { groupId, memberId: randomUUID(), memberEpoch: 0, subscribedTopicNames: [topic] };
  expect(await broker.send(ShareGroupHeartbeat, join)).toMatchObject({ errorCode: 0 });
  await commit('classic');
  expect(await kafka.admin.listConsumerGroupOffsets(['classic', groupId])).toEqual({
    classic: { [topic]: { 0: expect.objectContaining({ offset: 7 }) } },
    [groupId]: {},
  });
});

test('DescribeLogDirs does not list the metadata log', async () => {
  const { results } = await broker.send(DescribeLogDirs, { topics: null });
  const names = results.flatMap(({ topics }) => topics.map(({ name }) => name));
  expect(names).toContain(topic);
  expect(names).not.toContain('__cluster_metadata');
});

test('a replication throttle is listed only while it is set', async () => {
  const key = 'leader.replication.throttled.rate';
  const rate = async () => (await kafka.admin.describeConfig({ broker: 1 }))[key]?.value;
  expect(await rate()).toBeUndefined();
  await kafka.admin.incrementalAlterConfigs([{ resource: { broker: 1 }, configs: { [key]: 5 } }]);
  await expect.poll(rate).toBe('5');
});

test('a broker whose directories are all cordoned gets no new replicas', async () => {
  const path = must((await kafka.admin.describeLogDirs())[1]?.[0]).path;
  const cordon = (value: string | null) =>
    kafka.admin.incrementalAlterConfigs([{ resource: { broker: 1 }, configs: { 'cordoned.log.dirs': value } }]);
  const create = () =>
    kafka.admin.createTopics({ more: { partitions: 1 } }, { validateOnly: true }).then(
      () => 'NONE',
      ({ code }: { code: string }) => code,
    );
  for (const value of ['*', `${path}/`]) {
    await cordon(value);
    await expect.poll(create).toBe('INVALID_REPLICATION_FACTOR');
    await cordon(null);
    await expect.poll(create).toBe('NONE');
  }
  for (const value of ['no-such-directory', `*,${path}`])
    await expect(cordon(value)).rejects.toMatchObject({ code: 'INVALID_REQUEST' });
  const resources = [
    { resourceType: 4, resourceName: '1', configs: [{ name: 'cordoned.log.dirs', value: 'nowhere' }] },
  ];
  const { responses } = await broker.send(AlterConfigs, { resources, validateOnly: true });
  expect(responses).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST }]);
});

test('timestamps before 1970 are stored and served, and searches by time pass over them', async () => {
  const produce = async (...timestamps: number[]): Promise<void> => {
    const records = Chunks.of(
      buildBatch({ records: timestamps.map((timestamp) => ({ key: null, value: null, timestamp })) }),
    );
    const request = {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: topic, partitionData: [{ index: 1, records }] }],
    };
    const { responses } = await broker.send(Produce, request, { version: 9 });
    expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(0);
  };
  const offsetAt = async (timestamp: number): Promise<number | undefined> => {
    const topics = [{ name: topic, partitions: [{ partitionIndex: 1, timestamp }] }];
    return (await broker.send(ListOffsets, { replicaId: -1, topics })).topics[0]?.partitions[0]?.offset;
  };
  const moonLanding = Date.UTC(1969, 6, 20);
  const maxTimestamp = -3;
  await produce(moonLanding, -2);
  expect([await offsetAt(0), await offsetAt(maxTimestamp)]).toEqual([-1, -1]);
  await produce(-5, 1000);
  expect([await offsetAt(0), await offsetAt(maxTimestamp)]).toEqual([3, 3]);
  await kafka.producer().send(topic, { partition: 1, value: 'x', timestamp: -7 });
  const topics = [{ topic, partitions: [{ partition: 1, fetchOffset: 0, partitionMaxBytes: 10_000 }] }];
  const { responses } = await broker.send(Fetch, { maxWaitMs: 0, minBytes: 0, topics }, { version: 11 });
  const batches = Array.from(batchesOf(must(responses[0]?.partitions[0]?.records)));
  const served = batches.flatMap((batch) => Array.from(recordsOf(batch.bytes), ({ timestamp }) => timestamp));
  expect(served).toEqual([moonLanding, -2, -5, 1000, -7]);
});

test('a controller serves the metadata log from Fetch v12 on, and rejects older versions with an error', async () => {
  const name = '__cluster_metadata';
  const { nodes } = await broker.send(DescribeQuorum, {
    topics: [{ topicName: name, partitions: [{ partitionIndex: 0 }] }],
  });
  const controller = connectTo(must(nodes[0]?.listeners[0]).port);
  for (let version = 4; version <= 18; version++) {
    const epochs = { ...(version >= 9 && { currentLeaderEpoch: 1 }), ...(version >= 12 && { lastFetchedEpoch: 0 }) };
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000, ...epochs }];
    const topics = [{ ...(version >= 13 ? { topicId: metadataTopicId } : { topic: name }), partitions }];
    const response = await controller.send(Fetch, { maxWaitMs: 0, minBytes: 0, topics }, { version });
    const error = errorName(response.responses[0]?.partitions[0]?.errorCode ?? response.errorCode);
    expect([version, error]).toEqual([version, version < 12 ? 'INVALID_REQUEST' : 'NONE']);
  }
  controller.close();
});
