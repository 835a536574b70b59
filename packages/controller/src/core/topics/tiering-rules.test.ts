import { must } from '@tidelog/base';
import { emptyRemoteTopic, initialRemotePointer, LeaderRecoveryState, remoteStorageFeature } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { checkTiering, isTieredByDefault, planTieringDisabled, topicsToTier } from './tiering-rules.ts';

type Configs = Record<string, string>;
const tiered = { 'remote.storage.enable': 'true' };
const local = { 'remote.storage.enable': 'false' };
const deleting = { 'remote.log.delete.on.disable': 'true' };
const compacted = { ...tiered, 'cleanup.policy': 'compact' };
const paused = { ...tiered, 'remote.log.copy.disable': 'true' };
const retention = (localMs: number, totalMs: number) => ({
  'local.retention.ms': `${localMs}`,
  'retention.ms': `${totalMs}`,
});

function changeOf(current: Configs | undefined, next: Configs) {
  return { topic: 't', current: current && new Map(Object.entries(current)), next: new Map(Object.entries(next)) };
}

/** `t` has three partitions. The bucket has the offsets from 10 to `endOffset` of the first one. */
function setUp({ configs = tiered, endOffset = 40 }: { configs?: Configs; endOffset?: number } = {}) {
  const cluster = new CoreHarness();
  cluster.bringUp([1]);
  cluster.apply([{ type: 'featureLevel', name: remoteStorageFeature, featureLevel: 1 }]);
  const topicId = must(cluster.createTopic('t', { assignments: [[1], [1], [1]], configs }).topicId);
  const pointer = { ...initialRemotePointer, manifest: 'm', startOffset: 10, endOffset, incarnation: 2 };
  cluster.apply([{ type: 'remotePointer', topicId, partitionId: 0, ...pointer }]);
  return { cluster, topicId };
}

test.each<[string, boolean, Configs | undefined, Configs]>([
  ['disabling tiering', false, tiered, local],
  ['disabling tiering with consent to the deletion', true, tiered, { ...local, ...deleting }],
  ['staying local', true, local, local],
  ['adding compaction to remote records', false, tiered, compacted],
  ['creating a compacted topic', true, undefined, compacted],
  ['adding retention to compaction', true, compacted, { ...tiered, 'cleanup.policy': 'compact,delete' }],
  ['naming the default policy', true, tiered, { ...tiered, 'cleanup.policy': 'delete' }],
  ['a shorter local retention', true, tiered, { ...tiered, ...retention(1, 5) }],
  ['a local retention without a total one', true, tiered, { ...tiered, ...retention(5, -1) }],
  ['a longer local retention', false, tiered, { ...tiered, ...retention(1, 0) }],
  ['an unlimited local retention', false, tiered, { ...tiered, ...retention(-1, 5) }],
  ['a larger local size', false, tiered, { ...tiered, 'local.retention.bytes': '6', 'retention.bytes': '5' }],
  ['pausing uploads', true, tiered, paused],
  ['pausing uploads with equal retentions', true, tiered, { ...paused, ...retention(5, 5) }],
  ['pausing uploads with a shorter local retention', false, tiered, { ...paused, ...retention(1, 5) }],
])('%s is allowed: %s', (_, isAllowed, current, next) => {
  expect(checkTiering(setUp().cluster.context, changeOf(current, next)) === undefined).toBe(isAllowed);
});

test('compaction can be added while the bucket has no records', () => {
  expect(checkTiering(setUp({ endOffset: 10 }).cluster.context, changeOf(tiered, compacted))).toBeUndefined();
});

test('tiering needs a bucket', () => {
  expect(checkTiering(new CoreHarness().context, changeOf(undefined, tiered))).toBeDefined();
});

test.each([
  [tiered, false],
  [local, true],
])('a topic with %j and a recovering leader may leave the bucket: %s', (configs, isAllowed) => {
  const { cluster, topicId } = setUp({ configs });
  cluster.apply([
    { type: 'partitionChange', topicId, partitionId: 1, leaderRecoveryState: LeaderRecoveryState.RECOVERING },
  ]);
  expect(checkTiering(cluster.context, changeOf(configs, deleting)) === undefined).toBe(isAllowed);
});

test.each<[Configs | undefined, Configs, boolean]>([
  [undefined, {}, true],
  [undefined, local, false],
  [tiered, {}, true],
  [tiered, deleting, false],
  [local, {}, false],
])('a change from %j to %j implies tiering: %s', (current, next, expected) => {
  expect(isTieredByDefault(setUp().cluster.state.image, changeOf(current, next))).toBe(expected);
});

test('a new bucket tiers the existing topics whose overrides allow it', () => {
  const cluster = new CoreHarness();
  cluster.bringUp([1]);
  for (const [name, configs] of Object.entries({ plain: {}, local, invalid: retention(6, 5) }))
    cluster.createTopic(name, { assignments: [[1]], configs });
  expect(topicsToTier(cluster.context)).toEqual(['plain']);
});

test.each([
  [tiered, tiered],
  [local, local],
  [local, tiered],
])('a change from %j to %j discards no remote log', (current, next) => {
  expect(planTieringDisabled(setUp().cluster.context, changeOf(current, next))).toEqual([]);
});

test('disabling tiering keeps the log start offsets, and records the highest discarded offsets', () => {
  const { cluster, topicId } = setUp();
  const backup = {
    startOffsets: [0, 0, 0],
    endOffsets: [30, 50, 1],
    lastEpochs: [0, 0, 0],
    discardedOffsets: [0, 0, 60],
  };
  cluster.apply([{ type: 'remoteTopic', topicId, ...emptyRemoteTopic, ...backup }]);
  const empty = { startOffset: 0, endOffset: 0, incarnation: 1 };
  expect(planTieringDisabled(cluster.context, changeOf(tiered, deleting))).toMatchObject([
    { manifest: '', startOffset: 10, endOffset: 10, incarnation: 3 },
    empty,
    empty,
    { endOffsets: [], discardedOffsets: [40, 50, 60] },
  ]);
});
