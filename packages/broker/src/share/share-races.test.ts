/** Changes a share-partition while its leader or a coordinator waits for the disk or for a response. */
import { ConfigResourceType } from '@tidelog/config';
import { must, offsetsTopic, RateLimitedLog, shareStateTopic, zeroUuid } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { acknowledgement, ShareMember } from '../testing/share-member.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

/** Returns a share-partition with three records. */
async function setUp() {
  const virtual = await VirtualBroker.start();
  const { standalone, broker } = virtual;
  standalone.commit({ type: 'featureLevel', name: 'share.version', featureLevel: 2 });
  const state = await virtual.createTopic(shareStateTopic);
  const replica = await virtual.createTopic('t');
  await virtual.append(replica, 'a', 'b', 'c');
  const key = { groupId: 'g', topicId: replica.topicId, partition: 0 };
  const { coordinator } = broker.shareState;
  let stateEpoch = 0;
  const initialize = (startOffset: number) =>
    coordinator.call({ operation: 'initialize', key, stateEpoch: ++stateEpoch, startOffset });
  await initialize(0);
  return {
    virtual,
    state,
    replica,
    key,
    initialize,
    coordinator,
    persister: broker.shareState.persister,
    manager: broker.shareState.manager,
    member: (memberId: string) => new ShareMember(standalone, { ...key, memberId, partitions: 1 }),
    startOffset: async () => (await coordinator.call({ operation: 'summary', key })).startOffset,
    configure: (type: 'GROUP' | 'TOPIC', resourceName: string, name: string, value: string) =>
      standalone.commit({ type: 'config', resourceType: ConfigResourceType[type], resourceName, name, value }),
    /** Returns the result of a request, or undefined if it is still waiting. */
    resultOf: async <T>(request: Promise<T>) => {
      await virtual.settle();
      return Promise.race([request, Promise.resolve(undefined)]);
    },
  };
}

test('an acknowledgement that arrives during a write waits for the next write', async () => {
  const { virtual, persister, member, resultOf } = await setUp();
  const consumer = member('a');
  await resultOf(consumer.fetch());
  const endFirst = delayNext(persister, 'write');
  void consumer.acknowledge(acknowledgement('ACCEPT', 0));
  await virtual.settle();
  const second = consumer.acknowledge(acknowledgement('ACCEPT', 1));
  endFirst();
  const endSecond = delayNext(persister, 'write');
  expect(await resultOf(second)).toBeUndefined();
  endSecond();
  expect(await resultOf(second)).toBe('NONE');
});

test('an acknowledgement reports a topic that is deleted before its write', async () => {
  const { virtual, replica, member, resultOf } = await setUp();
  const consumer = member('a');
  await resultOf(consumer.fetch());
  const acknowledged = consumer.acknowledge(acknowledgement('ACCEPT', 0));
  await virtual.deleteTopic(replica);
  expect(await resultOf(acknowledged)).toBe('UNKNOWN_TOPIC_ID');
});

test('a new member sees an offset that was altered while the state was being read', async () => {
  const { virtual, persister, member, initialize, resultOf } = await setUp();
  const resume = delayNext(persister, 'read');
  const first = member('a');
  await resultOf(first.poll());
  await first.close();
  await initialize(2);
  const fetched = member('b').fetch();
  await virtual.settle();
  resume();
  expect(await resultOf(fetched)).toBe('2-2#1');
});

test('an offset reset by duration does not skip the records that are appended during its lookup', async () => {
  const { virtual, replica, member, initialize, configure, resultOf } = await setUp();
  configure('GROUP', 'g', 'share.auto.offset.reset', 'by_duration:PT1S');
  await initialize(-1);
  await virtual.settle(2000);
  const resume = delayNext(must(replica.log), 'offsetForTimestamp');
  const fetched = member('a').fetch();
  await virtual.settle();
  await virtual.append(replica, 'd');
  resume();
  expect(await resultOf(fetched)).toBe('3-3#1');
});

test('a leader that is deposed while it reads the state does not truncate that state to its own log', async () => {
  const { virtual, replica, key, persister, coordinator, member, startOffset } = await setUp();
  await persister.write(key, { stateEpoch: 1, leaderEpoch: 0, startOffset: 5, stateBatches: [] });
  await virtual.elect(replica, 1);
  const calls = vi.spyOn(coordinator, 'call');
  const resume = delayNext(coordinator, 'call');
  void member('a').fetch();
  await virtual.settle();
  await virtual.elect(replica, 2);
  resume();
  await virtual.settle();
  expect(calls).toHaveBeenCalledOnce();
  expect(await startOffset()).toBe(5);
});

test.each([
  ['a leader change', 'NOT_LEADER_OR_FOLLOWER'],
  ['DeleteRecords', '2-2#1'],
  ['a verification of the state', '2-2#1'],
])('a share fetch discards the records that it read during %s', async (change, expected) => {
  const { virtual, replica, persister, member, initialize, resultOf } = await setUp();
  const resume = delayNext(replica, 'read');
  const fetched = member('a').fetch();
  await virtual.settle();
  let endVerification;
  if (change === 'a leader change') await virtual.elect(replica, 2);
  else if (change === 'DeleteRecords') replica.log?.incrementLogStartOffset(2, 'test');
  else {
    await initialize(2);
    endVerification = delayNext(persister, 'read');
    await resultOf(member('b').poll());
  }
  resume();
  await virtual.settle();
  endVerification?.();
  expect(await resultOf(fetched)).toBe(expected);
});

test('a share fetch that expires during its read keeps the records from a later fetch', async () => {
  const { virtual, replica, member, resultOf } = await setUp();
  const resume = delayNext(replica, 'read');
  const first = member('a').fetch({ maxWaitMs: 100 });
  await virtual.settle();
  const second = member('b').fetch();
  await virtual.settle(200);
  resume();
  expect([await resultOf(first), await resultOf(second)]).toEqual(['0-2#1', undefined]);
});

test('closing a session ends a fetch that has replaced an earlier one', async () => {
  const { member, initialize, resultOf } = await setUp();
  await initialize(3);
  const consumer = member('a');
  await resultOf(consumer.fetch());
  const second = consumer.fetch();
  expect(await resultOf(second)).toBeUndefined();
  await consumer.close();
  expect(await resultOf(second)).toBe('');
});

test.each([
  ['unchanged', 1],
  ['altered', 0],
])('if the offsets are %s while a rejected record is being copied, it gets %d dead letters', async (change, count) => {
  const { virtual, replica, member, initialize, configure, resultOf } = await setUp();
  const letters = await virtual.createTopic('dlq.t');
  configure('TOPIC', 'dlq.t', 'errors.deadletterqueue.group.enable', 'true');
  configure('GROUP', 'g', 'errors.deadletterqueue.topic.name', 'dlq.t');
  configure('GROUP', 'g', 'errors.deadletterqueue.copy.record.enable', 'true');
  const consumer = member('a');
  await resultOf(consumer.fetch());
  const resume = delayNext(replica, 'read');
  await resultOf(consumer.close(acknowledgement('REJECT', 0)));
  if (change === 'altered') await initialize(0);
  await resultOf(member('b').poll());
  resume();
  await virtual.settle();
  expect(letters.logEndOffset).toBe(count);
});

test("the changes of a group's offsets run one at a time, in order", async () => {
  const { virtual, key, manager, coordinator, startOffset, resultOf } = await setUp();
  await virtual.createTopic(offsetsTopic);
  const alter = (offset: number) => manager.alterOffsets('g', new Map([[key.topicId, new Map([[0, offset]])]]));
  const first = alter(1);
  void alter(2);
  await first;
  const resume = delayNext(coordinator, 'call');
  await virtual.settle();
  const third = alter(3);
  expect([await resultOf(third), await startOffset()]).toEqual([undefined, 2]);
  resume();
  expect([(await resultOf(third))?.error, await startOffset()]).toEqual([ErrorCode.NONE, 3]);
});

test('a repair does not restore offsets that are deleted during its search', async () => {
  const { virtual, key, manager, startOffset, resultOf } = await setUp();
  await virtual.createTopic(offsetsTopic);
  await manager.alterOffsets('g', new Map([[key.topicId, new Map([[0, 1]])]]));
  const resume = delayNext(virtual.broker.groups, 'call');
  const repaired = manager.repair('g');
  await manager.deleteOffsets('g', null);
  resume();
  await resultOf(repaired);
  expect(await startOffset()).toBe(-1);
});

test('a share fetch reads again if the partition changes during a read that finds nothing', async () => {
  const { virtual, replica, member, resultOf } = await setUp();
  vi.spyOn(replica, 'read').mockReturnValueOnce(
    replica.read({ offset: 3, maxBytes: 1, minOneBatch: true, upTo: 'logEnd' }),
  );
  const resume = delayNext(replica, 'read');
  const fetched = member('a').fetch();
  await virtual.settle();
  await virtual.append(replica, 'd');
  resume();
  expect(await resultOf(fetched)).toBe('0-3#1');
});

test('a dead letter in flight does not count for a record that is rejected again after an offset reset', async () => {
  const { virtual, member, initialize, configure, resultOf } = await setUp();
  const letters = await virtual.createTopic('dlq.t');
  configure('TOPIC', 'dlq.t', 'errors.deadletterqueue.group.enable', 'true');
  configure('GROUP', 'g', 'errors.deadletterqueue.topic.name', 'dlq.t');
  const first = member('a');
  const second = member('b');
  await resultOf(first.fetch());
  void first.close(acknowledgement('REJECT', 0));
  const endProduce = delayNext(virtual.standalone, 'request');
  await virtual.settle();
  await initialize(0);
  await resultOf(second.fetch());
  await resultOf(second.close(acknowledgement('REJECT', 0)));
  endProduce();
  await virtual.settle();
  expect(letters.logEndOffset).toBe(2);
});

test.each([
  ['a state beyond the log end', 'g'],
  ['a missing state', 'unknown'],
])('a leader that is deposed during the read does not warn of %s', async (_, groupId) => {
  const { virtual, replica, key, persister, initialize } = await setUp();
  await initialize(9);
  using warnings = vi.spyOn(RateLimitedLog.prototype, 'write');
  const resume = delayNext(persister, 'read');
  void new ShareMember(virtual.standalone, { ...key, groupId, memberId: 'a', partitions: 1 }).fetch();
  await virtual.settle();
  await virtual.elect(replica, 2);
  resume();
  await virtual.settle();
  expect(warnings).not.toHaveBeenCalled();
});

test('a share-partition that closes during a read does not keep watching a recreated replica', async () => {
  const { virtual, replica, member } = await setUp();
  const resume = delayNext(replica, 'read');
  void member('a').fetch();
  await virtual.settle();
  const change = { type: 'partitionChange', topicId: replica.topicId, partitionId: 0, leader: 2 } as const;
  for (const replicas of [[2], [2, 1]]) {
    virtual.standalone.commit({ ...change, replicas, isr: [2], directories: replicas.map(() => zeroUuid) });
    await virtual.settle();
  }
  const recreated = must(virtual.broker.replicas.get('t', 0));
  const unwatch = vi.fn<() => void>();
  const watch = vi.spyOn(recreated, 'watch').mockReturnValue(unwatch);
  resume();
  await virtual.settle();
  expect([watch.mock.calls.length, unwatch.mock.calls.length]).toEqual([1, 1]);
});
