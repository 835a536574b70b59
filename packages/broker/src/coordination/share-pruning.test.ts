import { testSettings } from '@tidelog/config/testing';
import { ShareCoordinator } from '@tidelog/coordinator';
import { noMetrics, shareStateTopic, silentLogger, zeroUuid } from '@tidelog/base';
import { remoteStorageFeature } from '@tidelog/metadata';
import { Manifests, MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { Broker } from '../broker.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

test.each([
  ['nothing changes', 1],
  ['the leader epoch changes', 0],
  ['the replica is closed', 0],
  ['the snapshot times out', 0],
])('if %s during a pruning, the share state starts at offset %d', async (change, logStartOffset) => {
  const virtual = await VirtualBroker.start();
  const { world, broker, standalone } = virtual;
  // The backup has the initialization, but not the snapshot that replaces it.
  let backedUpOffset = 1;
  broker.shareState.coordinator.close();
  const coordinator = new ShareCoordinator({
    world,
    logger: silentLogger,
    metrics: noMetrics,
    replicas: broker.replicas,
    settings: testSettings({
      'share.coordinator.state.topic.prune.interval.ms': 1000,
      'share.coordinator.write.timeout.ms': 1000,
    }),
    backedUpOffset: () => backedUpOffset,
  });
  const state = await virtual.createTopic(shareStateTopic);
  const { topicId } = await virtual.createTopic('t');
  await coordinator.call({
    operation: 'initialize',
    key: { groupId: 'g', topicId, partition: 0 },
    stateEpoch: 1,
    startOffset: 0,
  });
  if (change === 'the snapshot times out')
    standalone.commit({ type: 'partitionChange', topicId: state.topicId, partitionId: 0, isr: [1, 2] });
  await virtual.settle(1000);
  expect(state.logStartOffset).toBe(0);
  if (change === 'the leader epoch changes') await virtual.elect(state, 1);
  if (change === 'the replica is closed') state.close();
  backedUpOffset = Infinity;
  await virtual.settle(2000);
  expect(standalone.store.get(shareStateTopic, 0)).toMatchObject({ logStartOffset, logEndOffset: 2 });
});

test.for([
  { state: 'owner', backupEnd: 1, logStartOffset: 0 },
  { state: 'checking', backupEnd: 1, logStartOffset: 0 },
  { state: 'owner', backupEnd: 2, logStartOffset: 1 },
  { state: 'readOnly', backupEnd: 1, logStartOffset: 1 },
])('a pruning waits for the backup only while checkpoints are expected: %o', async ({ state, backupEnd, ...one }) => {
  const bucket = new MemoryBucket();
  const ownership = { generation: 1, status: { state } as never };
  const remote = { bucket, manifests: new Manifests(bucket), ownership };
  const settings = testSettings({ 'node.id': 1, 'share.coordinator.state.topic.prune.interval.ms': 1000 });
  const virtual = await VirtualBroker.start(undefined, (options) => new Broker({ ...options, remote, settings }));
  const replica = await virtual.createTopic(shareStateTopic);
  const origin = { originKey: '', originTopicId: zeroUuid, originEpoch: 0, inheritedOffsets: [], restoredOffsets: [] };
  const offsets = { startOffsets: [0], endOffsets: [backupEnd], lastEpochs: [0], discardedOffsets: [] };
  virtual.standalone.commit(
    { type: 'featureLevel', name: remoteStorageFeature, featureLevel: 1 },
    { type: 'config', resourceType: 2, resourceName: shareStateTopic, name: 'remote.storage.enable', value: 'true' },
    { type: 'remoteTopic', topicId: replica.topicId, ...origin, ...offsets },
  );
  const key = { groupId: 'g', topicId: (await virtual.createTopic('t')).topicId, partition: 0 };
  await virtual.broker.shareState.coordinator.call({ operation: 'initialize', key, stateEpoch: 1, startOffset: 0 });
  await virtual.settle(1000);
  expect(replica.logEndOffset).toBe(2);
  expect(replica.logStartOffset).toBe(one.logStartOffset);
});
