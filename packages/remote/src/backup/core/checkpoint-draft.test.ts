import { zeroUuid } from '@tidelog/base';
import { emptyMetadataImage, initialRemotePointer, MetadataDelta, type MetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { partitionId } from '../../format/keys.ts';
import { CheckpointDraft } from './checkpoint-draft.ts';
import { entryAt, remoteTopicRecord } from './entries.ts';
import { currentTransactions } from './round.ts';

const topicId = 'kP3v0mJ5TQe8xYw1nB7aZg';

/** Returns an image with one partition, which broker 1 leads. */
function imageWith({ leaderEpoch = 0, isTiered = true, name = 'orders' }): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  delta.replay({ type: 'topic', name, topicId });
  delta.replay({
    type: 'partition',
    topicId,
    partitionId: 0,
    replicas: [1],
    directories: [zeroUuid],
    isr: [1],
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
    addingReplicas: [],
    removingReplicas: [],
    leader: 1,
    leaderEpoch,
    partitionEpoch: 0,
    leaderRecoveryState: 0,
  });
  delta.replay({
    type: 'config',
    resourceType: 2,
    resourceName: name,
    name: 'remote.storage.enable',
    value: String(isTiered),
  });
  return delta.apply({ offset: 1, epoch: 1 });
}

test.each([
  { name: 'its leader has no records', isConsistent: true },
  { name: 'its leader has records', unreported: [topicId], isConsistent: false },
  { name: 'its leader has not reported', reporter: 2, isConsistent: false },
  { name: 'it has had another leader', leaderEpoch: 1, isConsistent: false },
  { name: 'it is older than its backup', startImage: imageWith({ isTiered: false }), isConsistent: false },
])('a partition without an entry is complete only if it is new and empty: $name', (situation) => {
  const { unreported = [zeroUuid], reporter = 1, leaderEpoch = 0, startImage = emptyMetadataImage } = situation;
  const image = imageWith({ leaderEpoch });
  const round = {
    image,
    startImage,
    unreportedTopics: new Map([[reporter, new Set(unreported)]]),
    previous: new Map(),
    reported: new Map(),
    needsRoot: false,
    missingOrigins: new Set<string>(),
    wasHeld: true,
    committingProducerIds: new Set<number>(),
    unfinished: new Map(),
  };
  expect(new CheckpointDraft(round, image).isConsistent()).toBe(situation.isConsistent);
});

test.each([
  { name: 'a coordinator has it', isKnown: true, isConsistent: true },
  { name: 'a coordinator has it, with an unknown epoch', isKnown: true, epoch: -1, isConsistent: true },
  { name: 'a coordinator has an earlier one of its producer', isKnown: true, epoch: 2, isConsistent: false },
  { name: 'a coordinator has a later one of its producer', isKnown: true, epoch: 4, isConsistent: false },
  { name: 'it is newer than the previous round', previousEnd: 5, isConsistent: true },
  { name: 'it has a known commit decision', isCommitting: true, isConsistent: true },
  { name: 'no coordinator has it', isConsistent: false },
  { name: 'the previous round has missed the partition', previousEnd: 5, wasComplete: false, isConsistent: false },
  { name: 'the leader has changed', previousEnd: 5, leaderEpoch: 1, isConsistent: false },
])('an open transaction makes a checkpoint partial only if it hangs: $name', (situation) => {
  const { isKnown = false, previousEnd = 10, wasComplete = true, isCommitting = false, leaderEpoch = 0 } = situation;
  const image = imageWith({ leaderEpoch });
  const empty = entryAt({ topicId, partition: 0 }, initialRemotePointer);
  const transactions = [{ producerId: 7, producerEpoch: 3, firstOffset: 5, startedAt: -1, isCommitting }];
  const round = {
    image,
    startImage: image,
    unreportedTopics: new Map(),
    previous: new Map([
      [partitionId(empty), { ...empty, endOffset: previousEnd, leaderEpoch: 0, isComplete: wasComplete }],
    ]),
    reported: new Map([[partitionId(empty), { ...empty, endOffset: 10, leaderEpoch, isComplete: true, transactions }]]),
    needsRoot: false,
    missingOrigins: new Set<string>(),
    wasHeld: true,
    committingProducerIds: new Set<number>(),
    unfinished: new Map(isKnown ? [[7, { producerId: 7, producerEpoch: situation.epoch ?? 3, startedAt: 9 }]] : []),
  };
  const draft = new CheckpointDraft(round, image);
  expect(draft.isConsistent()).toBe(situation.isConsistent);
  const startedAt = isKnown && situation.isConsistent ? 9 : -1;
  expect(draft.partitions.get(partitionId(empty))?.transactions).toMatchObject([{ startedAt }]);
});

test.each([
  { epochs: [1], starts: [[7, 1]], isComplete: true },
  { epochs: [1, 0], starts: [[7, 1]], isComplete: false },
  { epochs: [0], starts: [], isComplete: false },
  { epochs: [], starts: [], isComplete: false },
])('only the current coordinator supplies start times: %o', ({ epochs, starts, isComplete }) => {
  const reports = epochs.map((leaderEpoch) => ({
    epochs: [{ partition: 0, leaderEpoch }],
    transactions: [{ producerId: 7, producerEpoch: 0, startedAt: leaderEpoch }],
  }));
  const result = currentTransactions(reports, imageWith({ name: '__transaction_state', leaderEpoch: 1 }));
  expect(Array.from(result.unfinished, ([id, { startedAt }]) => [id, startedAt])).toEqual(starts);
  expect(result.isComplete).toBe(isComplete);
});

test.each([
  { uploadedEnd: 4, isConsistent: false },
  { uploadedEnd: 10, isConsistent: true },
])('an outdated prefix must regain the end of a topic whose uploads are disabled: %o', (situation) => {
  const empty = entryAt({ topicId, partition: 0 }, initialRemotePointer);
  const delta = new MetadataDelta(imageWith({}));
  delta.replay({
    type: 'config',
    resourceType: 2,
    resourceName: 'orders',
    name: 'remote.log.copy.disable',
    value: 'true',
  });
  delta.replay(remoteTopicRecord(topicId, [{ ...empty, endOffset: 10 }], {}));
  const image = delta.apply({ offset: 2, epoch: 1 });
  const round = {
    image,
    startImage: image,
    unreportedTopics: new Map(),
    previous: new Map([[partitionId(empty), { ...empty, endOffset: situation.uploadedEnd }]]),
    reported: new Map(),
    needsRoot: false,
    missingOrigins: new Set<string>(),
    keepsEnds: true,
    wasHeld: true,
    committingProducerIds: new Set<number>(),
    unfinished: new Map(),
  };
  const draft = new CheckpointDraft(round, image);
  expect([draft.isConsistent(), draft.records]).toEqual([situation.isConsistent, []]);
});
