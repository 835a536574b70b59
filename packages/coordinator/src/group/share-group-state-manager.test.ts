/** Fails each of the three durable writes of a change: the intent, the share state, and the result. */
import { offsetsTopic, shareStateTopic, silentLogger } from '@tidelog/base';
import { testSettings } from '@tidelog/config/testing';
import { expiryClockAt } from '@tidelog/log';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ShareCoordinator } from '../share/share-coordinator.ts';
import { ShareStateClient } from '../share/share-state-client.ts';
import { ManualPeers } from '../testing/manual-peers.ts';
import { MemoryReplicas } from '../testing/memory-replicas.ts';
import type { Assignment } from './core/modern/assignment.ts';
import { GroupCoordinator } from './group-coordinator.ts';
import { ShareGroupStateManager } from './share-group-state-manager.ts';

const { NONE, NOT_ENOUGH_REPLICAS, COORDINATOR_NOT_AVAILABLE } = ErrorCode;
const groupId = 'g';

/** The topic has two partitions, and no call is retried. */
async function setUp() {
  const replicas = new MemoryReplicas();
  const { topicId } = replicas.createTopic('t', [1, 1]);
  const groupLog = replicas.createTopic(offsetsTopic);
  const stateLog = replicas.createTopic(shareStateTopic);
  const deps = { ...replicas.deps, settings: testSettings() };
  const groups = new GroupCoordinator({ ...deps, expiryClock: () => expiryClockAt(0, undefined) });
  const coordinator = new ShareCoordinator({ ...deps, backedUpOffset: () => Infinity });
  const client = new ShareStateClient({
    ...deps,
    peers: new ManualPeers(),
    here: { nodeId: 1, coordinator },
    createStateTopic: () => Promise.resolve(),
    writeTimeoutMs: 0,
  });
  const manager = new ShareGroupStateManager(groups, client, silentLogger);
  const failOver = async (): Promise<void> => {
    await replicas.elect(groupLog);
    await replicas.elect(stateLog);
  };
  const keyOf = (partition: number) => ({ groupId, topicId, partition });
  /** Returns what the two logs contain. */
  const stored = async () => {
    await failOver();
    const listed = await groups.call<Assignment>(groupId, {
      input: (to) => ({ type: 'listSharePartitions', groupId, to }),
      failed: () => new Map(),
    });
    const states = await client.callAll([0, 1].map((partition) => ({ operation: 'summary', key: keyOf(partition) })));
    return { initialized: [...(listed.get(topicId) ?? [])], offsets: states.map(({ startOffset }) => startOffset) };
  };
  const alter = (...offsets: number[]) =>
    manager.alterOffsets(groupId, new Map([[topicId, new Map(offsets.entries())]]));
  await failOver();
  return { replicas, topicId, groups, groupLog, stateLog, client, manager, keyOf, stored, alter };
}

test.each([
  { failing: 'the intent', group: [NOT_ENOUGH_REPLICAS], state: [], offsets: [-1, -1] },
  { failing: 'the share state', group: [], state: [NOT_ENOUGH_REPLICAS], offsets: [-1, -1] },
  { failing: 'the result', group: [NONE, NOT_ENOUGH_REPLICAS], state: [], offsets: [5, 6] },
])('no partition counts as initialized if the write of $failing fails', async ({ group, state, offsets }) => {
  const { topicId, groupLog, stateLog, stored, alter } = await setUp();
  groupLog.appendErrors.push(...group);
  stateLog.appendErrors.push(...state);
  const { error, topics } = await alter(5, 6);
  expect(error || topics.get(topicId)).toBe(COORDINATOR_NOT_AVAILABLE);
  expect(await stored()).toEqual({ initialized: [], offsets });
  await alter(7, 8);
  expect(await stored()).toEqual({ initialized: [0, 1], offsets: [7, 8] });
});

test('no state is deleted before the intent is committed', async () => {
  const { groupLog, manager, stored, alter } = await setUp();
  await alter(5, 6);
  groupLog.appendErrors.push(NOT_ENOUGH_REPLICAS);
  await manager.deleteOffsets(groupId, null);
  expect(await stored()).toEqual({ initialized: [0, 1], offsets: [5, 6] });
});

test('an interrupted deletion completes once, before the topic is initialized again', async () => {
  const { topicId, stateLog, manager, stored, alter } = await setUp();
  await alter(5, 6);
  stateLog.appendErrors.push(NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS);
  await manager.deleteOffsets(groupId, [topicId]);
  await alter(7, 8);
  expect(await stored()).toEqual({ initialized: [], offsets: [5, 6] });
  await alter(7, 8);
  await alter(9);
  expect(await stored()).toEqual({ initialized: [0, 1], offsets: [9, 8] });
});

test("the deletion of another topic's offsets keeps the state", async () => {
  const { groupLog, manager, stored, alter } = await setUp();
  await alter(5, 6);
  expect(await manager.deleteOffsets(groupId, [groupLog.topicId])).toEqual({ error: NONE, topics: new Map() });
  expect(await stored()).toEqual({ initialized: [0, 1], offsets: [5, 6] });
});

test('concurrent changes take effect in order, and the group can be deleted after its state', async () => {
  const { groups, manager, stored, alter } = await setUp();
  const first = alter(5, 6);
  void alter(7, 8);
  await first;
  await manager.deleteOffsets(groupId, null);
  expect(await stored()).toEqual({ initialized: [], offsets: [-1, -1] });
  expect(
    await groups.call(groupId, { input: (to) => ({ type: 'deleteGroup', groupId, to }), failed: (error) => error }),
  ).toBe(NONE);
});

test('an alteration fails if one partition has newer state', async () => {
  const { topicId, client, keyOf, stored, alter } = await setUp();
  await client.call({ operation: 'initialize', key: keyOf(0), stateEpoch: 99, startOffset: 1 });
  expect((await alter(5, 6)).topics.get(topicId)).toBe(ErrorCode.FENCED_STATE_EPOCH);
  expect(await stored()).toEqual({ initialized: [], offsets: [1, 6] });
});

test('a repair starts only the lost partition again, at offset 0', async () => {
  const { client, manager, keyOf, stored, alter } = await setUp();
  await alter(5, 6);
  await client.call({ operation: 'delete', key: keyOf(1) });
  await manager.repair(groupId);
  expect(await stored()).toEqual({ initialized: [0, 1], offsets: [5, 0] });
});

test('a repair does not bring back state that is being deleted', async () => {
  const { client, manager, keyOf, stored, alter } = await setUp();
  await alter(5, 6);
  await client.call({ operation: 'delete', key: keyOf(1) });
  await Promise.all([manager.repair(groupId), manager.deleteOffsets(groupId, null)]);
  expect(await stored()).toEqual({ initialized: [], offsets: [-1, -1] });
});

test('a member is assigned its partitions even if they already have newer state', async () => {
  const { replicas, groups, client, manager, keyOf, stored } = await setUp();
  await client.call({ operation: 'initialize', key: keyOf(0), stateEpoch: 99, startOffset: 1 });
  const request = { groupId, memberId: 'a', memberEpoch: 0, rackId: null, subscribedTopicNames: ['t'] };
  const identity = { clientId: 'c', clientHost: '/h' };
  await groups.call(groupId, {
    input: (to) => ({ type: 'shareHeartbeat', request, client: identity, to }),
    failed: (error) => error,
  });
  manager.initialize(groupId);
  await replicas.time.advance(0);
  expect(await stored()).toEqual({ initialized: [0, 1], offsets: [1, -1] });
});
