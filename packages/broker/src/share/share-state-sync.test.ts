import { DeliveryState } from '@tidelog/coordinator';
import { RateLimitedLog } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { ShareBroker } from '../testing/share-broker.ts';
import { acknowledgement } from '../testing/share-member.ts';

let broker: ShareBroker;
beforeAll(async () => void (broker = await ShareBroker.start()));
afterEach(() => void vi.restoreAllMocks());
afterAll(() => broker.stop());

const persister = () => broker.standalone.broker.shareState.persister;

async function holding() {
  const queue = await broker.createQueue();
  await queue.add(10);
  const member = queue.member('a');
  expect(await member.fetch({ maxRecords: 5 })).toBe('0-4#1');
  return { queue, member };
}

test('a new leader epoch redelivers the unacknowledged records with their persisted delivery counts', async () => {
  const { queue, member } = await holding();
  await member.acknowledge(acknowledgement('ACCEPT', 1), acknowledgement('RELEASE', 2), acknowledgement('REJECT', 3));
  await queue.elect();
  expect(await member.acknowledge(acknowledgement('ACCEPT', 0))).toBe('INVALID_RECORD_STATE');
  expect(await member.fetch()).toBe('0-0#1 2-2#2 4-9#1');
});

test('if the coordinator is lost during an acknowledgement, the member keeps its records and can retry', async () => {
  const { queue, member } = await holding();
  vi.spyOn(persister(), 'write').mockResolvedValueOnce(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  expect(await member.acknowledge(acknowledgement('ACCEPT', 0, 4))).toBe('COORDINATOR_NOT_AVAILABLE');
  // No delivery is used up while acknowledgements cannot succeed.
  expect(await member.poll()).toBe('');
  expect(await broker.time.runUntil(member.acknowledge(acknowledgement('ACCEPT', 0, 4)), 100)).toBe('NONE');
  expect(await member.fetch()).toBe('5-9#1');
  expect((await queue.persisted()).startOffset).toBe(5);
});

test('if leadership is lost during an acknowledgement, it fails and the records are delivered again', async () => {
  const { queue, member } = await holding();
  const write = persister().write.bind(persister());
  const delayed = Promise.withResolvers<void>();
  const spy = vi
    .spyOn(persister(), 'write')
    .mockImplementationOnce((...args) => delayed.promise.then(() => write(...args)));
  const inFlight = member.acknowledge(acknowledgement('ACCEPT', 0, 1));
  await until(() => spy.mock.calls.length > 0, 'the write');
  const queued = member.acknowledge(acknowledgement('ACCEPT', 2, 4));
  await queue.elect();
  expect(await queue.member('b').fetch()).toBe('0-9#1');
  delayed.resolve();
  expect([await inFlight, await queued]).toEqual(['NOT_LEADER_OR_FOLLOWER', 'NOT_LEADER_OR_FOLLOWER']);
});

test('a fetch waits while the coordinator is unavailable for loading the state', async () => {
  const queue = await broker.createQueue();
  await queue.add(1);
  const unavailable = { error: ErrorCode.COORDINATOR_NOT_AVAILABLE, stateEpoch: 0, startOffset: 0, stateBatches: [] };
  vi.spyOn(persister(), 'read').mockResolvedValueOnce(unavailable);
  expect(await broker.time.runUntil(queue.member('a').fetch(), 100)).toBe('0-0#1');
});

test('acknowledgements that arrive in one event loop iteration share a write', async () => {
  const { member } = await holding();
  const spy = vi.spyOn(persister(), 'write');
  await Promise.all([0, 1, 2, 3, 4].map((offset) => member.acknowledge(acknowledgement('ACCEPT', offset))));
  expect(spy.mock.calls.map(([, write]) => write)).toMatchObject([{ startOffset: 5, stateBatches: [] }]);
});

test('a new member sees altered offsets although the leader has the old state in memory', async () => {
  const { queue, member } = await holding();
  await member.close(acknowledgement('ACCEPT', 0, 4));
  await queue.initialize({ stateEpoch: 2, startOffset: 3 });
  expect(await queue.member('b').fetch()).toBe('3-9#1');
});

test('KAFKA-20910: an acknowledgement based on the state before an alteration is fenced', async () => {
  const { queue, member } = await holding();
  await queue.initialize({ stateEpoch: 2, startOffset: 0 });
  expect(await member.acknowledge(acknowledgement('ACCEPT', 0, 4))).toBe('NOT_LEADER_OR_FOLLOWER');
  expect(await broker.time.runUntil(member.fetch(), 100)).toBe('0-9#1');
});

test.for([
  { startOffset: 2, expected: '2-3#1 5-14#1' },
  { startOffset: 8, expected: '5-14#1' },
])('new records at lost offsets are delivered if the start offset was $startOffset', async (row) => {
  const queue = await broker.createQueue();
  await queue.add(5);
  const lost = { firstOffset: 4, lastOffset: 9, deliveryState: DeliveryState.ACKNOWLEDGED, deliveryCount: 1 };
  const key = { groupId: queue.name, topicId: queue.topicId, partition: 0 };
  await persister().write(key, { stateEpoch: 1, leaderEpoch: 0, startOffset: row.startOffset, stateBatches: [lost] });
  await queue.elect();
  await queue.add(10);
  await queue.elect();
  expect(await queue.member('a').fetch()).toBe(row.expected);
});

test('an offset that was altered after a leader change is not truncated', async () => {
  const { queue, member } = await holding();
  await member.close();
  await queue.elect();
  await queue.add(10);
  await queue.initialize({ stateEpoch: 2, startOffset: 15 });
  await queue.elect();
  expect(await queue.member('b').fetch()).toBe('15-19#1');
});

test('an offset that was altered beyond the log end causes a warning with an offset that skips nothing', async () => {
  const queue = await broker.createQueue();
  await queue.add(5);
  await queue.elect();
  await queue.initialize({ stateEpoch: 2, startOffset: 9 });
  const log = vi.spyOn(RateLimitedLog.prototype, 'write');
  await queue.add(1);
  void queue.member('a').fetch();
  await until(() => log.mock.calls.some(([, , , message]) => message.includes('--to-offset 5 ')), 'the warning');
});

test('an idle share-partition is evicted and loaded again on demand, but not while a fetch is parked', async () => {
  const { queue, member } = await holding();
  await member.fetch();
  await member.acknowledge(acknowledgement('ACCEPT', 0, 9));
  const parked = member.fetch();
  broker.time.jump(400_000);
  expect(queue.stats).toBeDefined();
  await queue.add(1);
  expect(await parked).toBe('10-10#1');
  await member.acknowledge(acknowledgement('RELEASE', 10));
  broker.time.jump(400_000);
  expect(queue.stats).toBeUndefined();
  expect(await member.fetch()).toBe('10-10#2');
});
