import { ErrorCode } from '@tidelog/protocol';
import { allowAll, type Authorizer } from '@tidelog/security';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { ShareBroker, type TestQueue } from '../testing/share-broker.ts';
import { acknowledgement, summaryOf, type ShareMember } from '../testing/share-member.ts';

let broker: ShareBroker;
let deniedTopic = '';

const authorizer: Authorizer = {
  ...allowAll,
  allowsAll: false,
  authorize: (_context, _operation, { type, name }) => type !== 'TOPIC' || name !== deniedTopic,
};

beforeAll(async () => void (broker = await ShareBroker.start(authorizer)));
afterEach(() => broker.disconnectAll());
afterAll(() => broker.stop());

/** Returns a member that holds the records 0 to 4 of ten. */
async function holding(): Promise<{ queue: TestQueue; member: ShareMember }> {
  const queue = await broker.createQueue();
  await queue.add(10);
  const member = queue.member('a');
  expect(await member.fetch({ maxRecords: 5 })).toBe('0-4#1');
  return { queue, member };
}

test('a request with a stale epoch or without a session is rejected and changes nothing', async () => {
  const { queue, member } = await holding();
  for (const epoch of [0, 2, -2]) {
    member.epoch = epoch;
    expect(await member.acknowledge(acknowledgement('ACCEPT', 0, 4))).toBe('INVALID_SHARE_SESSION_EPOCH');
  }
  expect(await member.fetch({ shareSessionEpoch: 7 })).toBe('INVALID_SHARE_SESSION_EPOCH');
  expect(await queue.member('b').fetch({ shareSessionEpoch: 1 })).toBe('SHARE_SESSION_NOT_FOUND');
  expect(await queue.member('c').close()).toBe('SHARE_SESSION_NOT_FOUND');
  member.epoch = 1;
  expect(await member.acknowledge(acknowledgement('ACCEPT', 0, 4))).toBe('NONE');
});

test.each([
  ['acknowledgements in epoch 0', { acknowledge: [acknowledgement('ACCEPT', 0)] }],
  ['an unknown acquire mode', { shareAcquireMode: 2 }],
  ['a renewal that also fetches', { isRenewAck: true }],
  ['no group ID', { groupId: null }],
  ['no member ID', { memberId: '' }],
])('a ShareFetch with %s is invalid', async (_, fields) => {
  expect(await (await broker.createQueue()).member('a').fetch(fields)).toBe('INVALID_REQUEST');
});

test('overlapping acknowledgements are invalid, and none of them is applied', async () => {
  const { queue, member } = await holding();
  const overlapping = [acknowledgement('ACCEPT', 0, 2), acknowledgement('RELEASE', 2, 4)];
  expect(await member.acknowledge(...overlapping)).toBe('INVALID_REQUEST');
  expect(queue.stats).toMatchObject({ startOffset: 0, acquired: 5 });
});

test("a member cannot acknowledge another member's records", async () => {
  const { queue } = await holding();
  const other = queue.member('b');
  await other.fetch();
  expect(await other.acknowledge(acknowledgement('ACCEPT', 4, 9))).toBe('INVALID_RECORD_STATE');
  expect(await other.acknowledge(acknowledgement('ACCEPT', 5, 9))).toBe('NONE');
});

test('closing a session applies its last acknowledgements and releases the rest', async () => {
  const { queue, member } = await holding();
  expect(await member.close(acknowledgement('ACCEPT', 0, 1))).toBe('NONE');
  expect(await queue.member('b').fetch()).toBe('2-4#2 5-9#1');
  expect(await member.fetch({ shareSessionEpoch: 2 })).toBe('SHARE_SESSION_NOT_FOUND');
});

test('a closed connection releases the records, and its parked fetch acquires none', async () => {
  const { queue, member } = await holding();
  await member.fetch();
  const parked = member.fetch();
  member.disconnect();
  expect(await parked).toBe('');
  expect(await queue.member('b').fetch()).toBe('0-9#2');
});

test('a session that is replaced on a new connection keeps its locks when the old connection closes', async () => {
  const { queue, member } = await holding();
  const reconnected = queue.member('a');
  expect(await reconnected.fetch()).toBe('5-9#1');
  member.disconnect();
  expect(await reconnected.acknowledge(acknowledgement('ACCEPT', 0, 9))).toBe('NONE');
});

test('a session remembers its partitions until they are forgotten', async () => {
  const { queue, member } = await holding();
  expect(await member.fetch({ topics: [], maxRecords: 1 })).toBe('5-5#1');
  const forgottenTopicsData = [{ topicId: queue.topicId, partitions: [0] }];
  expect(await member.fetch({ topics: [], forgottenTopicsData })).toBe('');
  await member.close();
  expect(queue.stats?.acquired).toBe(0);
});

test('a session beyond group.share.max.share.sessions is rejected after the max wait time', async () => {
  const queue = await broker.createQueue();
  for (let index = 0; index < 20; index++) await queue.member(`member${index}`).poll();
  const rejected = queue.member('late').fetch({ maxWaitMs: 500 });
  expect(await Promise.race([rejected, broker.time.settle()])).toBeUndefined();
  broker.time.jump(500);
  expect(await rejected).toBe('SHARE_SESSION_LIMIT_REACHED');
  queue.members[0]?.disconnect();
  expect(await queue.member('late').poll()).toBe('');
});

test('unknown partitions can fill neither a request nor a session', async () => {
  const { queue, member } = await holding();
  const topicsWith = (length: number) => {
    const partitions = Array.from({ length }, (_, index) => ({
      partitionIndex: index + 1,
      acknowledgementBatches: [],
    }));
    return [{ topicId: queue.topicId, partitions }];
  };
  expect(await member.fetch({ topics: topicsWith(11_000) })).toBe('INVALID_REQUEST');
  member.epoch = 1;
  expect(await member.fetch({ topics: topicsWith(101) })).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  expect(await member.fetch()).toBe('SHARE_SESSION_NOT_FOUND');
});

test('a member that loses READ on the topic can neither fetch nor acknowledge', async () => {
  const { queue, member } = await holding();
  deniedTopic = queue.name;
  expect(await member.fetch()).toBe('TOPIC_AUTHORIZATION_FAILED');
  expect(await member.acknowledge(acknowledgement('ACCEPT', 0))).toBe('TOPIC_AUTHORIZATION_FAILED');
  expect(queue.stats).toMatchObject({ startOffset: 0, acquired: 5 });
});

test('a group without state for the partition gets an error and leaves nothing in memory', async () => {
  const queue = await broker.createQueue();
  const member = queue.member('a');
  expect(await member.fetch({ groupId: 'stranger' })).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  expect(broker.standalone.broker.shares.get('stranger', queue.replica)).toBeUndefined();
});

test('ShareFetch v1 works, and no version does while share.version is 0', async () => {
  const queue = await broker.createQueue();
  await queue.add(3);
  const member = queue.member('a');
  Object.assign(member.context, { apiVersion: 1 });
  expect(summaryOf(await member.send({ maxRecords: 1, shareAcquireMode: 0 }))).toBe('0-2#1');
  broker.standalone.commit({ type: 'featureLevel', name: 'share.version', featureLevel: 0 });
  expect((await member.send()).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  broker.standalone.commit({ type: 'featureLevel', name: 'share.version', featureLevel: 2 });
});

test('a member ID that is too long opens no session', async () => {
  const queue = await broker.createQueue();
  expect(await queue.member('m'.repeat(2000)).fetch()).toBe('INVALID_REQUEST');
});
