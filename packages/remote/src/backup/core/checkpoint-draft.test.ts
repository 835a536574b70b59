import { must, zeroUuid } from '@tidelog/core';
import {
  emptyMetadataImage,
  imageToRecords,
  initialRemotePointer,
  MetadataDelta,
  type MetadataImage,
} from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { partitionId } from '../../format/keys.ts';
import { CheckpointDraft } from './checkpoint-draft.ts';
import { entryAt } from './entries.ts';
import { hasStaleCoordinator } from './partitions.ts';

const topicId = 'kP3v0mJ5TQe8xYw1nB7aZg';

/** Returns an image with one partition, which broker 1 leads. */
function imageWith({ leaderEpoch = 0, isTiered = true, name = 'orders', id = topicId }): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  delta.replay({ type: 'topic', name, topicId: id });
  delta.replay({
    type: 'partition',
    topicId: id,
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
    transactionStarts: new Map(),
  };
  expect(new CheckpointDraft(round, image).isConsistent()).toBe(situation.isConsistent);
});

test.each([
  { name: 'a coordinator has it', isKnown: true, isConsistent: true },
  { name: 'it is newer than the previous round', previousEnd: 5, isConsistent: true },
  { name: 'it has a known commit decision', isCommitting: true, isConsistent: true },
  { name: 'no coordinator has it', isConsistent: false },
  { name: 'the previous round has missed the partition', previousEnd: 5, wasComplete: false, isConsistent: false },
  { name: 'the leader has changed', previousEnd: 5, leaderEpoch: 1, isConsistent: false },
])('an open transaction makes a checkpoint partial only if it hangs: $name', (situation) => {
  const { isKnown = false, previousEnd = 10, wasComplete = true, isCommitting = false, leaderEpoch = 0 } = situation;
  const image = imageWith({ leaderEpoch });
  const empty = entryAt({ topicId, partition: 0 }, initialRemotePointer);
  const transactions = [{ producerId: 7, firstOffset: 5, startedAt: -1, isCommitting }];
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
    transactionStarts: new Map(isKnown ? [[7, -1]] : []),
  };
  expect(new CheckpointDraft(round, image).isConsistent()).toBe(situation.isConsistent);
});

test.each([
  { latestEpoch: 0, startedAt: 100 },
  { latestEpoch: 1, startedAt: -1 },
])('a start time counts only if no coordinator was replaced during the round: %o', ({ latestEpoch, startedAt }) => {
  const name = '__transaction_state';
  const image = imageWith({ name });
  const delta = new MetadataDelta(image);
  const ordersId = 'AP3v0mJ5TQe8xYw1nB7aZg';
  for (const record of imageToRecords(imageWith({ id: ordersId }))) delta.replay(record);
  const sampled = delta.apply({ offset: 2, epoch: 1 });
  const transactions = [{ producerId: 7, firstOffset: 5, startedAt: -1, isCommitting: false }];
  const [shard, orders] = [topicId, ordersId].map((id) => {
    const entry = entryAt({ topicId: id, partition: 0 }, initialRemotePointer);
    return [partitionId(entry), { ...entry, endOffset: 10, leaderEpoch: 0, isComplete: true, transactions }] as const;
  });
  const round = {
    image: sampled,
    startImage: sampled,
    unreportedTopics: new Map(),
    previous: new Map(),
    reported: new Map([must(shard), must(orders)]),
    needsRoot: false,
    missingOrigins: new Set<string>(),
    wasHeld: true,
    committingProducerIds: new Set<number>(),
    transactionStarts: new Map([[7, 100]]),
  };
  const { partitions } = new CheckpointDraft(round, imageWith({ name, leaderEpoch: latestEpoch }));
  expect(partitions.get(must(orders)[0])?.transactions).toMatchObject([{ startedAt }]);
});

test('a broker is a stale coordinator if the round does not give it a partition that it leads', () => {
  const image = imageWith({ name: '__transaction_state', leaderEpoch: 1 });
  const entry = { topicId, partition: 0, leaderEpoch: 1 };
  expect(hasStaleCoordinator(image, 1, [entry])).toBe(false);
  expect(hasStaleCoordinator(image, 2, [])).toBe(false);
  expect(hasStaleCoordinator(image, 1, [])).toBe(true);
  expect(hasStaleCoordinator(image, 1, [{ ...entry, leaderEpoch: 3 }])).toBe(true);
});
