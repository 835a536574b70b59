/**
 * Tests that a zombie group member cannot commit transactional offsets even if its producer is not fenced (KIP-447).
 */
import { newPartition } from '@tidelog/metadata';
import {
  AddOffsetsToTxn,
  ConsumerGroupHeartbeat,
  EndTxn,
  ErrorCode,
  errorName,
  InitProducerId,
  isRetriable,
  JoinGroup,
  OffsetFetch,
  SyncGroup,
  TxnOffsetCommit,
} from '@tidelog/protocol';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { pause } from '../../testing/client.ts';
import { StandaloneBroker } from '../../testing/standalone-broker.ts';

const groupId = 'g';
const transactionalId = 'id';
const topicIds = {
  kept: 'KKKKKKKKKKKKKKKKKKKKKQ',
  gained: 'GGGGGGGGGGGGGGGGGGGGGQ',
  __consumer_offsets: 'OOOOOOOOOOOOOOOOOOOOOA',
  __transaction_state: 'SSSSSSSSSSSSSSSSSSSSSA',
};
type Topic = keyof typeof topicIds;

let standalone: StandaloneBroker;
let producer: { readonly transactionalId: string; readonly producerId: number; readonly producerEpoch: number };

beforeEach(async () => {
  standalone = await StandaloneBroker.start();
  standalone.commit({ type: 'featureLevel', name: 'group.version', featureLevel: 1 });
  for (const [name, topicId] of Object.entries(topicIds)) {
    standalone.commit({ type: 'topic', name, topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  }
  const { producerId, producerEpoch } = await served(() => {
    return standalone.request(InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
  });
  producer = { transactionalId, producerId, producerEpoch };
  await served(() => standalone.request(AddOffsetsToTxn, { ...producer, groupId }));
});

afterEach(() => standalone.stop());

/** Retries the request until the coordinator is available, and asserts that it succeeds. */
async function served<T extends { readonly errorCode: number }>(send: () => Promise<T>): Promise<T> {
  let response = await send();
  for (; isRetriable(response.errorCode); response = await send()) await pause(1);
  expect(errorName(response.errorCode)).toBe('NONE');
  return response;
}

interface Member {
  readonly memberId: string;
  readonly generationIdOrMemberEpoch: number;
}

/** Sends TxnOffsetCommit for one partition and returns the error name. */
async function commit(
  member: Member,
  { name, offset, apiVersion }: { name: Topic; offset: number; apiVersion: number },
): Promise<string> {
  const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }];
  const topics = [apiVersion >= 6 ? { topicId: topicIds[name], partitions } : { name, partitions }];
  const response = await standalone.request(
    TxnOffsetCommit,
    { ...producer, ...member, groupId, topics },
    { apiVersion },
  );
  return errorName(response.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
}

/** Commits the transaction and asserts the resulting committed offset of the topic. */
async function expectInTheEnd(name: Topic, committedOffset: number): Promise<void> {
  expect(await standalone.request(EndTxn, { ...producer, committed: true })).toMatchObject({
    errorCode: ErrorCode.NONE,
  });
  const groups = [{ groupId, topics: [{ topicId: topicIds[name], partitionIndexes: [0] }] }];
  const fetched = async (): Promise<unknown> =>
    (await standalone.request(OffsetFetch, { groups, requireStable: true })).groups[0]?.topics[0]?.partitions[0];
  await expect.poll(fetched, { timeout: 20_000, interval: 2 }).toMatchObject({ errorCode: 0, committedOffset });
}

/** Joins or rejoins a classic group as its only member, which starts a new generation. */
async function join(knownAs = ''): Promise<Member> {
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
  const request = { groupId, memberId: knownAs, sessionTimeoutMs: 60_000, protocolType: 'other', protocols };
  // JoinGroup v3 is the last version without the MEMBER_ID_REQUIRED round trip.
  const { memberId, generationId } = await served(() => standalone.request(JoinGroup, request, { apiVersion: 3 }));
  await standalone.request(SyncGroup, { groupId, memberId, generationId, assignments: [] });
  return { memberId, generationIdOrMemberEpoch: generationId };
}

/**
 * Sets the subscription of the only member of a consumer protocol group. The member receives its partitions in a new
 * member epoch.
 */
async function subscribe(subscribedTopicNames: Topic[], before?: Member): Promise<Member> {
  const member = { groupId, memberId: 'm', memberEpoch: before?.generationIdOrMemberEpoch ?? 0 };
  const joining = before === undefined && { rebalanceTimeoutMs: 60_000, topicPartitions: [] };
  const request = { ...member, ...joining, subscribedTopicNames };
  const { memberEpoch, assignment } = await served(() => standalone.request(ConsumerGroupHeartbeat, request));
  expect(assignment?.topicPartitions).toHaveLength(subscribedTopicNames.length);
  return { memberId: 'm', generationIdOrMemberEpoch: memberEpoch };
}

test.each([3, 5, 6])('v%i: a classic member can commit only in the current generation', async (apiVersion) => {
  const former = await join();
  const present = await join(former.memberId);
  const at = { name: 'kept', apiVersion } as const;
  expect(await commit(present, { ...at, offset: 5 })).toBe('NONE');
  expect(await commit(former, { ...at, offset: 9 })).toBe('ILLEGAL_GENERATION');
  expect(await commit({ ...present, memberId: 'gone' }, { ...at, offset: 9 })).toBe('UNKNOWN_MEMBER_ID');
  await expectInTheEnd('kept', 5);
});

test.each([
  [3, 'ILLEGAL_GENERATION'],
  [5, 'ILLEGAL_GENERATION'],
  [6, 'STALE_MEMBER_EPOCH'],
])('v%i: a member epoch in which the partition was not assigned fails with %s', async (apiVersion, rejection) => {
  const former = await subscribe(['kept']);
  const present = await subscribe(['kept', 'gained'], former);
  const future = { ...present, generationIdOrMemberEpoch: present.generationIdOrMemberEpoch + 1 };
  const at = { name: 'gained', apiVersion } as const;
  expect(await commit(present, { ...at, offset: 5 })).toBe('NONE');
  expect(await commit(former, { ...at, offset: 9 })).toBe(rejection);
  expect(await commit(future, { ...at, offset: 9 })).toBe(rejection);
  await expectInTheEnd('gained', 5);
});

test('a member with a stale epoch can commit a partition that it already owned in that epoch', async () => {
  const former = await subscribe(['kept']);
  await subscribe(['kept', 'gained'], former);
  expect(await commit(former, { name: 'kept', offset: 5, apiVersion: 6 })).toBe('NONE');
  await expectInTheEnd('kept', 5);
});

test('a commit with the ID of a deleted topic does not apply to the recreated topic (KIP-1319)', async () => {
  const name = 'kept';
  const topicId = 'NNNNNNNNNNNNNNNNNNNNNQ';
  standalone.commit({ type: 'removeTopic', topicId: topicIds[name] });
  standalone.commit({ type: 'topic', name, topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  const noMember = { memberId: '', generationIdOrMemberEpoch: -1 };
  expect(await commit(noMember, { name, offset: 5, apiVersion: 6 })).toBe('UNKNOWN_TOPIC_ID');
});

test.each([4, 5])('a v%i commit with a forged epoch does not block the producer', async (apiVersion) => {
  const commitAs = async (producerEpoch: number): Promise<number | undefined> => {
    const topics = [{ name: 'kept', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] }];
    const request = { ...producer, producerEpoch, groupId, topics };
    return (await standalone.request(TxnOffsetCommit, request, { apiVersion })).topics[0]?.partitions[0]?.errorCode;
  };
  expect(await commitAs(32_000)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  expect(await commitAs(producer.producerEpoch)).toBe(ErrorCode.NONE);
});
