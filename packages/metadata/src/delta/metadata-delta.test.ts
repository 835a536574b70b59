import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LeaderRecoveryState } from '../generated/records.ts';
import { deltaFromEmpty, imageToRecords, snapshotValues } from '../image-records.ts';
import { emptyMetadataImage, type MetadataImage } from '../image/metadata-image.ts';
import type { MetadataRecord } from '../metadata-record.ts';
import { decodeRecord } from '../record-codec.ts';
import { fullRecords, partitionRecord, randomHistory, sampleUuid } from '../testing/sample-records.ts';
import { MetadataDelta } from './metadata-delta.ts';
import { ReplayError } from './replay-error.ts';

const otherId = 'b8tRS7h4TJ2Vt43Dp85v2A';
const thirdId = 'x8tRS7h4TJ2Vt43Dp85v2A';
const provenance = { offset: 100, epoch: 3 };

/** Converts an image to plain data for comparison. */
function plain(image: MetadataImage): unknown {
  return {
    ...image,
    features: new Map(image.features),
    cluster: [new Map(image.cluster.brokers), new Map(image.cluster.controllers)],
    topics: [...image.topics].map((topic) => ({ ...topic, partitions: [...topic.partitions] })),
    names: new Map([...image.topics.byName].map(([name, topic]) => [name, topic.id])),
    configs: new Map(image.configs.byResource),
    clientQuotas: new Map(image.clientQuotas.entities),
    scram: new Map(image.scram.credentials),
    acls: new Map(image.acls),
    delegationTokens: new Map(image.delegationTokens),
    remoteTopics: new Map(image.remoteTopics),
    acceptedLosses: new Map(image.acceptedLosses),
  };
}

function replayAll(image: MetadataImage, records: Iterable<MetadataRecord>): MetadataImage {
  const delta = new MetadataDelta(image);
  for (const record of records) delta.replay(record);
  return delta.apply(provenance);
}

function loadSnapshot(older: MetadataImage, snapshot: MetadataImage): MetadataImage {
  const delta = new MetadataDelta(older, { isSnapshot: true });
  for (const record of imageToRecords(snapshot)) delta.replay(record);
  delta.finishSnapshot();
  return delta.apply(provenance);
}

const seeds = [1, 2, 3, 4, 5, 6, 7, 8];

test.each(seeds)('many small deltas produce the same image as one large delta (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const history = randomHistory(random, 400);
  let image = emptyMetadataImage;
  for (let at = 0; at < history.length;) {
    const count = 1 + random.below(20);
    image = replayAll(image, history.slice(at, at + count));
    at += count;
  }
  expect(image.topics.size).toBeGreaterThan(0);
  expect(plain(image)).toEqual(plain(replayAll(emptyMetadataImage, history)));
});

test.each(seeds)('an image is unchanged after a round trip through a snapshot (seed %i)', (seed) => {
  const image = replayAll(emptyMetadataImage, randomHistory(new SeededRandom(seed), 400));
  const delta = new MetadataDelta();
  for (const value of snapshotValues(image)) delta.replay(decodeRecord(value));
  expect(plain(delta.apply(provenance))).toEqual(plain(image));
  expect(plain(deltaFromEmpty(image).apply(provenance))).toEqual(plain(image));
});

test.each(seeds)('a snapshot replaces an older image, and its delta lists only the differences (seed %i)', (seed) => {
  const history = randomHistory(new SeededRandom(seed), 500);
  const old = replayAll(emptyMetadataImage, history.slice(0, 250));
  const snapshot = replayAll(emptyMetadataImage, history);
  expect(plain(loadSnapshot(old, snapshot))).toEqual(plain(snapshot));

  const again = new MetadataDelta(snapshot, { isSnapshot: true });
  for (const record of imageToRecords(snapshot)) again.replay(record);
  again.finishSnapshot();
  const { topics, ...maps } = again.changes;
  expect([topics.changed.size, topics.deleted.size]).toEqual([0, 0]);
  for (const changes of Object.values(maps)) expect(changes.size).toBe(0);
});

const topic = { type: 'topic', name: 't', topicId: sampleUuid } as const;

function withTopic(): MetadataImage {
  return replayAll(emptyMetadataImage, [topic, partitionRecord(sampleUuid, 0), partitionRecord(sampleUuid, 1)]);
}

test.each([
  { offset: 6, leaderEpoch: 0 },
  { offset: 5, leaderEpoch: 1 },
])('a deletion replaces one that differs only in its offset or its leader epoch: %o', (next) => {
  const deletion = { type: 'deletedRecords', topicId: sampleUuid, partitionId: 0, offset: 5, leaderEpoch: 0 } as const;
  const image = replayAll(replayAll(withTopic(), [deletion]), [{ ...deletion, ...next }]);
  expect(image.topics.partition(sampleUuid, 0)?.deleted).toEqual(next);
});

test.each([
  fullRecords.registerBroker,
  fullRecords.registerController,
  fullRecords.config,
  fullRecords.featureLevel,
  { ...fullRecords.clientQuota, remove: false },
  fullRecords.producerIds,
  fullRecords.schemaIdFloor,
  fullRecords.balancer,
  fullRecords.accessControlEntry,
  fullRecords.userScramCredential,
  fullRecords.delegationToken,
  fullRecords.deletedRecords,
  fullRecords.remotePointer,
  fullRecords.remoteOwner,
  fullRecords.remoteCheckpoint,
  fullRecords.remoteTopic,
  fullRecords.acceptedLoss,
])('a $type record lasts until a snapshot lacks it', (record) => {
  const image = replayAll(withTopic(), [record]);
  expect(plain(image)).not.toEqual(plain(withTopic()));
  expect(plain(replayAll(image, []))).toEqual(plain(image));
  expect(plain(loadSnapshot(withTopic(), image))).toEqual(plain(image));
  expect(plain(loadSnapshot(image, withTopic()))).toEqual(plain(withTopic()));
});

test.each<[MetadataRecord, MetadataRecord]>([
  [fullRecords.removeAccessControlEntry, fullRecords.accessControlEntry],
  [{ ...fullRecords.removeUserScramCredential, mechanism: 2 }, fullRecords.userScramCredential],
  [fullRecords.removeDelegationToken, fullRecords.delegationToken],
  [fullRecords.unregisterBroker, { ...fullRecords.registerBroker, brokerEpoch: 77 }],
  [fullRecords.unregisterController, fullRecords.registerController],
  [{ ...fullRecords.config, value: null }, fullRecords.config],
  [{ ...fullRecords.featureLevel, featureLevel: 0 }, fullRecords.featureLevel],
  [fullRecords.clientQuota, { ...fullRecords.clientQuota, remove: false }],
])('a $type record removes an entry of the same batch or an earlier one', (removal, entry) => {
  expect(plain(replayAll(withTopic(), [entry, removal]))).toEqual(plain(withTopic()));
  expect(plain(replayAll(replayAll(withTopic(), [entry]), [removal]))).toEqual(plain(withTopic()));
});

test.each([fullRecords.partitionChange, partitionRecord(sampleUuid, 1, { leader: 2 })])(
  "a $type record keeps the partition's deletion and remote pointer",
  (record) => {
    const before = replayAll(withTopic(), [fullRecords.deletedRecords, fullRecords.remotePointer]);
    const partition = replayAll(before, [record]).topics.partition(sampleUuid, 1);
    expect(partition).toMatchObject({ leader: record.leader, deleted: { offset: 5 }, remote: { manifest: 'm' } });
  },
);

test.each([
  { topicName: 't', cleared: ['t'] },
  { topicName: '', cleared: ['t', 'u'] },
])('clearElr for "$topicName" clears the eligible leaders of $cleared, in a new epoch', ({ topicName, cleared }) => {
  const before = replayAll(emptyMetadataImage, [
    topic,
    partitionRecord(sampleUuid, 0, { eligibleLeaderReplicas: [2] }),
    { type: 'topic', name: 'u', topicId: otherId },
    partitionRecord(otherId, 0, { lastKnownElr: [2] }),
    partitionRecord(otherId, 1),
    { type: 'topic', name: 'v', topicId: thirdId },
    partitionRecord(thirdId, 0),
  ]);
  const { topics } = replayAll(before, [{ type: 'clearElr', topicName }]);
  const changed = ['t', 'u', 'v'].filter((name) => topics.get(name) !== before.topics.get(name));
  expect(changed).toEqual(cleared);
  expect(topics.partition(otherId, 1)?.partitionEpoch).toBe(0);
  for (const name of cleared)
    expect(topics.get(name)?.partitions.get(0)).toMatchObject({ elr: [], lastKnownElr: [], partitionEpoch: 1 });
});

test('a partition remembers the leader epoch of its latest unclean election', () => {
  const change = { type: 'partitionChange', topicId: sampleUuid, partitionId: 1 } as const;
  const image = replayAll(withTopic(), [
    { ...change, leader: 2, leaderRecoveryState: LeaderRecoveryState.RECOVERING },
    { ...change, leaderRecoveryState: LeaderRecoveryState.RECOVERED },
    { ...change, leader: 3 },
  ]);
  const partition = loadSnapshot(emptyMetadataImage, image).topics.partition(sampleUuid, 1);
  expect(partition).toMatchObject({ leaderEpoch: 2, uncleanEpoch: 1 });
});

test('a partition change bumps the partition epoch, and also the leader epoch if it sets a leader', () => {
  const change = { type: 'partitionChange', topicId: sampleUuid, partitionId: 1 } as const;
  const before = withTopic();
  const shrunk = replayAll(before, [{ ...change, isr: [1] }]);
  expect(shrunk.topics.partition(sampleUuid, 1)).toMatchObject({ isr: [1], leaderEpoch: 0, partitionEpoch: 1 });
  const led = replayAll(shrunk, [{ ...change, leader: 1 }]);
  expect(led.topics.partition(sampleUuid, 1)).toMatchObject({ leader: 1, leaderEpoch: 1, partitionEpoch: 2 });
  expect(before.topics.partition(sampleUuid, 1)).toMatchObject({ leaderEpoch: 0, partitionEpoch: 0 });
});

test('a new image shares its unchanged parts with the previous image', () => {
  const before = replayAll(withTopic(), [{ type: 'topic', name: 'u', topicId: otherId }]);
  const after = replayAll(before, [{ type: 'partitionChange', topicId: sampleUuid, partitionId: 1, isr: [1] }]);
  expect(after.topics.get('u')).toBe(before.topics.get('u'));
  expect(after.topics.get('t')?.partitions.get(0)).toBe(before.topics.get('t')?.partitions.get(0));
  expect(after.configs).toBe(before.configs);
  expect(after.cluster).toBe(before.cluster);
  expect(replayAll(before, []).topics).toBe(before.topics);
});

test('deleting a topic deletes its configs and its backup state, and its name can be reused', () => {
  const config = { type: 'config', resourceType: 2, resourceName: 't', name: 'a', value: 'b' } as const;
  const before = replayAll(withTopic(), [config, fullRecords.remoteTopic, fullRecords.acceptedLoss]);
  const after = replayAll(before, [
    { type: 'removeTopic', topicId: sampleUuid },
    { type: 'topic', name: 't', topicId: otherId },
  ]);
  expect(before.configs.topic('t').get('a')).toBe('b');
  expect(after.configs.topic('t').size).toBe(0);
  expect(after.topics.get('t')?.id).toBe(otherId);
  expect([after.remoteTopics.size, after.acceptedLosses.size]).toEqual([0, 0]);
  expect(after.topics.getById(sampleUuid)).toBeUndefined();
});

test('in a reassignment, remaining replicas keep their directories and new replicas are unassigned', () => {
  const directories = [sampleUuid, otherId, sampleUuid];
  const image = replayAll(emptyMetadataImage, [topic, partitionRecord(sampleUuid, 0, { directories })]);
  const moved = replayAll(image, [{ type: 'partitionChange', topicId: sampleUuid, partitionId: 0, replicas: [2, 4] }]);
  expect(moved.topics.partition(sampleUuid, 0)?.directories).toEqual([directories[1], 'AAAAAAAAAAAAAAAAAAAAAA']);
});

test.each([
  ['a change to an unknown partition', { type: 'partitionChange', topicId: sampleUuid, partitionId: 7 }],
  ['a partition of an unknown topic', partitionRecord(otherId, 0)],
  ['the removal of an unknown topic', { type: 'removeTopic', topicId: otherId }],
  ['a change to an unknown broker', fullRecords.brokerRegistrationChange],
  ['a topic with the ID of another', { ...topic, name: 'u' }],
  ['the removal of an unknown ACL', fullRecords.removeAccessControlEntry],
  ['the removal of an unknown broker', fullRecords.unregisterBroker],
  ['the removal of an unknown SCRAM credential', fullRecords.removeUserScramCredential],
  ['the removal of an unknown delegation token', fullRecords.removeDelegationToken],
  ['a negative partition index', partitionRecord(sampleUuid, -1)],
  ['the highest partition index', partitionRecord(sampleUuid, 2 ** 31 - 1)],
  ['clearElr for an unknown topic', { type: 'clearElr', topicName: 'u' }],
] as [string, MetadataRecord][])('%s is rejected', (_, record) => {
  const delta = new MetadataDelta(withTopic());
  expect(() => delta.replay(record)).toThrow(ReplayError);
  expect(delta.apply(provenance).topics).toBe(delta.image.topics);
});

test.each<MetadataRecord>([topic, partitionRecord(sampleUuid, 0), fullRecords.partitionChange, fullRecords.clearElr])(
  'a $type record does not revive a topic that the same batch has deleted',
  (record) => {
    expect(() => replayAll(withTopic(), [fullRecords.removeTopic, record])).toThrow(ReplayError);
  },
);

test('clearElr for all topics does not revive a topic that the same batch has deleted', () => {
  const before = replayAll(withTopic(), [fullRecords.partitionChange]);
  expect(replayAll(before, [fullRecords.removeTopic, { type: 'clearElr', topicName: '' }]).topics.size).toBe(0);
});

test('a repeated topic record keeps the partitions', () => {
  const image = replayAll(emptyMetadataImage, [topic, partitionRecord(sampleUuid, 0), topic]);
  expect(image.topics.get('t')?.partitions.size).toBe(1);
});

test('a registration change with a stale broker epoch is rejected', () => {
  const image = replayAll(emptyMetadataImage, [fullRecords.registerBroker]);
  const stale = { ...fullRecords.brokerRegistrationChange, brokerEpoch: 1 };
  expect(() => new MetadataDelta(image).replay(stale)).toThrow(/is registered with epoch/);
  const current = { ...stale, brokerEpoch: fullRecords.registerBroker.brokerEpoch };
  expect(replayAll(image, [current]).cluster.broker(3)).toMatchObject({ fenced: false, rack: '' });
});
