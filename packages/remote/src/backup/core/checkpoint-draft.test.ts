import { zeroUuid } from '@tidelog/core';
import { emptyMetadataImage, MetadataDelta, type MetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { CheckpointDraft } from './checkpoint-draft.ts';

const topicId = 'kP3v0mJ5TQe8xYw1nB7aZg';

/** Returns an image with one partition, which broker 1 leads. */
function imageWith({ leaderEpoch = 0, isTiered = true }): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  delta.replay({ type: 'topic', name: 'orders', topicId });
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
    resourceName: 'orders',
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
    wasHeld: true,
    committingProducerIds: new Set<number>(),
    transactionStarts: new Map(),
  };
  expect(new CheckpointDraft(round, image).isConsistent()).toBe(situation.isConsistent);
});
