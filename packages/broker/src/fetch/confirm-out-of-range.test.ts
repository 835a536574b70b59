/** Broker 1 has offsets 2 and 3, and the test responds for broker 2. */
import { must } from '@tidelog/base';
import { ErrorCode, errorName, Fetch, ListOffsets, Metadata } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { VirtualBroker } from '../testing/virtual-broker.ts';

async function setUp(change: {
  leader: number;
  isr: number[];
  replicas?: number[];
  eligibleLeaderReplicas?: number[];
}) {
  const virtual = await VirtualBroker.start();
  const replica = await virtual.createTopic('t');
  await virtual.append(replica, 'a', 'b', 'c', 'd');
  replica.applyDeletion({ offset: 2, leaderEpoch: 0 });
  virtual.standalone.commit({ type: 'partitionChange', topicId: replica.topicId, partitionId: 0, ...change });
  await virtual.settle();
  const fetch = async (fetchOffset: number, replicaId = -1): Promise<string> => {
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }] }];
    const { responses } = await virtual.request(Fetch, { replicaId, maxWaitMs: 0, minBytes: 0, topics }, 12);
    return errorName(must(responses[0]?.partitions[0]).errorCode);
  };
  const respond = async (result: { errorCode: ErrorCode; offset: number }): Promise<void> => {
    await virtual.settle();
    await virtual.respond(ListOffsets, { topics: [{ name: 't', partitions: [{ partitionIndex: 0, ...result }] }] });
  };
  const reportReplicas = (replicaNodes: number[], partitionIndex = 0): Promise<void> => {
    const partitions = [{ errorCode: 0, partitionIndex, leaderId: 2, replicaNodes, isrNodes: replicaNodes }];
    return virtual.respond(Metadata, { brokers: [], topics: [{ errorCode: 0, name: 't', partitions }] });
  };
  return { virtual, replica, fetch, respond, reportReplicas };
}

describe.each([
  { leader: 1, isr: [1, 2] },
  { leader: 1, isr: [1], eligibleLeaderReplicas: [2] },
  { leader: 2, isr: [1, 2] },
  { leader: 2, isr: [2] },
])('with %j', (change) => {
  test.each([
    { errorCode: ErrorCode.NONE, offset: 8, expected: 'OFFSET_OUT_OF_RANGE' },
    { errorCode: ErrorCode.NONE, offset: 9, expected: 'NOT_LEADER_OR_FOLLOWER' },
    { errorCode: ErrorCode.FENCED_LEADER_EPOCH, offset: -1, expected: 'NOT_LEADER_OR_FOLLOWER' },
  ])('a fetch of offset 9 depends on the other replica: %j', async ({ expected, ...result }) => {
    const { fetch, respond, reportReplicas } = await setUp(change);
    const error = fetch(9);
    await respond(result);
    if (change.leader === 2 && expected === 'OFFSET_OUT_OF_RANGE') await reportReplicas([1, 2]);
    expect(await error).toBe(expected);
  });

  test('while the other replica is fenced, a leader waits and a follower sends the consumer away', async () => {
    const { virtual, fetch } = await setUp(change);
    virtual.standalone.register(2, [], { fenced: true });
    expect(await fetch(9)).toBe(change.leader === 1 ? 'NONE' : 'NOT_LEADER_OR_FOLLOWER');
  });

  test('a deleted offset needs no confirmation', async () => {
    const { fetch } = await setUp(change);
    expect(await fetch(1)).toBe('OFFSET_OUT_OF_RANGE');
  });
});

test('a follower whose addition to the ISR is pending must confirm too', async () => {
  const { replica, fetch, respond } = await setUp({ leader: 1, isr: [1] });
  const isr = [1, 2].map((brokerId) => ({ brokerId, brokerEpoch: -1 }));
  must(replica.core.leader).inSync.propose({ before: [1], isr, leaderEpoch: 1, partitionEpoch: 1, recovering: false });
  const error = fetch(9);
  await respond({ errorCode: ErrorCode.FENCED_LEADER_EPOCH, offset: -1 });
  expect(await error).toBe('NOT_LEADER_OR_FOLLOWER');
});

test('a follower does not rely on its view of the ISR', async () => {
  const { virtual, fetch } = await setUp({ leader: 2, isr: [1, 2], replicas: [1, 2, 3] });
  virtual.standalone.register(3, [], { fenced: true });
  expect(await fetch(9)).toBe('NOT_LEADER_OR_FOLLOWER');
});

test.each([
  { replicas: [1, 2, 3], partition: 0 },
  { replicas: [1, 2], partition: 1 },
])('a follower needs the leader to confirm its assignment: %j', async ({ replicas, partition }) => {
  const { fetch, respond, reportReplicas } = await setUp({ leader: 2, isr: [1, 2] });
  const error = fetch(9);
  await respond({ errorCode: ErrorCode.NONE, offset: 8 });
  await reportReplicas(replicas, partition);
  expect(await error).toBe('NOT_LEADER_OR_FOLLOWER');
});

test('a leader that no replica can replace needs no confirmation', async () => {
  const { fetch } = await setUp({ leader: 1, isr: [1] });
  expect(await fetch(9)).toBe('OFFSET_OUT_OF_RANGE');
});

test("a follower's fetch needs no confirmation", async () => {
  const { fetch } = await setUp({ leader: 1, isr: [1, 2] });
  expect(await fetch(9, 2)).toBe('OFFSET_OUT_OF_RANGE');
});
