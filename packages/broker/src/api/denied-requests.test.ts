/**
 * A denied request neither writes nor reveals anything. The permission that each API requires is tested in
 * packages/server/src/scenarios/access.test.ts.
 */
import { must, offsetsTopic, shareStateTopic, transactionTopic } from '@tidelog/base';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  AlterShareGroupOffsets,
  ConsumerGroupHeartbeat,
  DeleteGroups,
  DeleteRecords,
  DeleteShareGroupOffsets,
  DeleteShareGroupState,
  EndTxn,
  ErrorCode,
  Fetch,
  InitProducerId,
  OffsetCommit,
  OffsetDelete,
  OffsetFetch,
  Produce,
  TxnOffsetCommit,
  WriteTxnMarkers,
  type Api,
  type RequestInputOf,
} from '@tidelog/protocol';
import type { Authorizer } from '@tidelog/security';
import { expect, test } from 'vitest';
import { batchOf, valuesIn } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

const cluster = 'kafka-cluster';
const producer = { transactionalId: 'transaction', producerId: 0, producerEpoch: 0 };
const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '', startOffset: 1, offset: 1 }];
const commit = { groupId: 'group', memberId: '', topics: [{ name: 'topic', partitions }] };
const shareOffsets = { groupId: 'share-group', topics: [{ topicName: 'topic', partitions }] };

/** The topic has one record, both groups have an offset, and the producer has an open transaction. */
async function setUp() {
  const denied = new Set<string>();
  const authorizer: Authorizer = {
    allowsAll: false,
    authorize: (_context, _operation, { name }) => !denied.has(name),
    authorizeAny: () => true,
  };
  const virtual = await VirtualBroker.start(authorizer);
  for (const name of ['group.version', 'share.version'])
    virtual.standalone.commit({ type: 'featureLevel', name, featureLevel: 1 });
  for (const name of [offsetsTopic, transactionTopic, shareStateTopic]) await virtual.createTopic(name);
  const replica = await virtual.createTopic('topic');
  await virtual.append(replica, 'secret');
  await virtual.request(OffsetCommit, commit, 9);
  await virtual.request(AlterShareGroupOffsets, shareOffsets);
  await virtual.request(InitProducerId, { transactionalId: 'transaction', transactionTimeoutMs: 60_000 });
  await virtual.request(AddOffsetsToTxn, { ...producer, groupId: 'group' });
  return { virtual, replica, denied };
}

interface Write {
  readonly api: Api;
  /** The names of the resources on which the request needs a permission. */
  readonly resources: readonly string[];
  readonly send: (virtual: VirtualBroker, topicId: string) => Promise<unknown>;
}

function write<A extends Api>(
  api: A,
  version: number,
  resources: readonly string[],
  request: (topicId: string) => RequestInputOf<A>,
): Write {
  return { api, resources, send: (virtual, topicId) => virtual.request(api, request(topicId), version) };
}

const topics = [{ name: 'topic', partitions: [0] }];
const writes = [
  write(Produce, 12, ['topic', 'transaction'], () => {
    const records = batchOf(['x'], { ...producer, baseSequence: 0, isTransactional: true });
    const topicData = [{ name: 'topic', partitionData: [{ index: 0, records }] }];
    return { ...producer, acks: 1, timeoutMs: 1000, topicData };
  }),
  write(DeleteRecords, 2, ['topic'], () => ({ ...commit, timeoutMs: 1000 })),
  write(OffsetCommit, 9, ['topic', 'group'], () => commit),
  write(OffsetCommit, 10, ['topic'], (topicId) => ({ ...commit, topics: [{ topicId, partitions }] })),
  write(OffsetDelete, 0, ['topic', 'group'], () => commit),
  write(DeleteGroups, 2, ['group'], () => ({ groupsNames: ['group'] })),
  write(InitProducerId, 5, ['transaction'], () => ({ ...producer, transactionTimeoutMs: 60_000 })),
  write(AddPartitionsToTxn, 3, ['topic', 'transaction'], () => ({
    v3AndBelowTransactionalId: producer.transactionalId,
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: topics,
  })),
  write(AddPartitionsToTxn, 5, [cluster], () => ({ transactions: [{ ...producer, topics, verifyOnly: false }] })),
  write(AddOffsetsToTxn, 4, ['group', 'transaction'], () => ({ ...producer, groupId: 'group' })),
  write(TxnOffsetCommit, 5, ['topic', 'group', 'transaction'], () => ({ ...producer, ...commit })),
  write(EndTxn, 5, ['transaction'], () => ({ ...producer, committed: true })),
  write(WriteTxnMarkers, 1, [cluster], () => {
    const marker = { ...producer, transactionResult: false, coordinatorEpoch: 0 };
    return { markers: [{ ...marker, topics: [{ name: 'topic', partitionIndexes: [0] }] }] };
  }),
  write(AlterShareGroupOffsets, 0, ['share-group'], () => shareOffsets),
  write(DeleteShareGroupOffsets, 0, ['share-group'], () => shareOffsets),
  write(DeleteShareGroupState, 0, [cluster], (topicId) => {
    return { groupId: 'share-group', topics: [{ topicId, partitions: [{ partition: 0 }] }] };
  }),
];

test.each(writes)('$api.name changes no log without permissions on $resources', async ({ resources, send }) => {
  const { virtual, replica, denied } = await setUp();
  const offsets = () => Array.from(virtual.broker.replicas.all(), (one) => [one.logStartOffset, one.logEndOffset]);
  const before = offsets();
  for (const resource of resources) {
    denied.add(resource);
    await send(virtual, replica.topicId);
    expect(offsets(), resource).toEqual(before);
    denied.clear();
  }
  await send(virtual, replica.topicId);
  expect(offsets()).not.toEqual(before);
});

function fetchAt(fetchOffset: number): RequestInputOf<typeof Fetch> {
  const requested = [{ topic: 'topic', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }] }];
  return { maxWaitMs: 0, minBytes: 0, topics: requested, forgottenTopicsData: [] };
}

test('a fetch session returns no more records once its topic is denied', async () => {
  const { virtual, denied } = await setUp();
  const { sessionId, responses } = await virtual.request(Fetch, { ...fetchAt(0), sessionEpoch: 0 }, 12);
  expect(valuesIn(must(responses[0]?.partitions[0]).records)).toEqual(['0:secret']);
  denied.add('topic');
  const next = await virtual.request(Fetch, { ...fetchAt(0), sessionId, sessionEpoch: 1 }, 12);
  const { errorCode, records } = must(next.responses[0]?.partitions[0]);
  expect([errorCode, valuesIn(records)]).toEqual([ErrorCode.TOPIC_AUTHORIZATION_FAILED, []]);
});

test('a client that poses as a follower cannot commit records', async () => {
  const { virtual, replica, denied } = await setUp();
  await virtual.elect(replica, 1, [1, 2]);
  await virtual.append(replica, 'uncommitted');
  const acknowledge = () => virtual.request(Fetch, { ...fetchAt(2), replicaId: 2 }, 12);
  denied.add(cluster);
  await acknowledge();
  expect(replica.highWatermark).toBe(1);
  denied.clear();
  await acknowledge();
  expect(replica.highWatermark).toBe(2);
});

test("a request for all of a group's offsets omits the denied topics", async () => {
  const { virtual, denied } = await setUp();
  const listed = async () => (await virtual.request(OffsetFetch, { groupId: 'group', topics: null }, 7)).topics;
  expect(await listed()).toMatchObject([{ name: 'topic' }]);
  denied.add('topic');
  expect(await listed()).toEqual([]);
});

test('a subscription pattern does not match a denied topic', async () => {
  const { virtual, denied } = await setUp();
  const { topicId } = await virtual.createTopic('toys');
  denied.add('topic');
  const member = { groupId: 'readers', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] };
  const { assignment } = await virtual.request(ConsumerGroupHeartbeat, { ...member, subscribedTopicRegex: 'to.*' });
  expect(assignment?.topicPartitions).toEqual([{ topicId, partitions: [0] }]);
});
