import { transactionTopic, zeroUuid } from '@tidelog/base';
import {
  emptyMetadataImage,
  initialRemotePointer,
  LeaderRecoveryState,
  MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  type PartitionRecord,
} from '@tidelog/metadata';
import { describe, expect, test } from 'vitest';
import type { CheckpointEntry } from '../../format/checkpoint.ts';
import { partitionId } from '../../format/keys.ts';
import { CheckpointDraft, type RoundResult } from './checkpoint-draft.ts';
import { entryAt, remoteTopicRecord } from './entries.ts';
import { topicsWithoutBackup } from './partitions.ts';

const topicId = 'kP3v0mJ5TQe8xYw1nB7aZg';
const configOf = (resourceName: string, name: string, value: string): MetadataRecord => ({
  type: 'config',
  resourceType: 2,
  resourceName,
  name,
  value,
});
const partitionOf = (changes: Partial<PartitionRecord>): MetadataRecord => ({
  type: 'partition',
  topicId,
  partitionId: 0,
  replicas: [0],
  directories: [zeroUuid],
  isr: [0],
  eligibleLeaderReplicas: [],
  lastKnownElr: [],
  addingReplicas: [],
  removingReplicas: [],
  leader: 0,
  leaderEpoch: 0,
  partitionEpoch: 0,
  leaderRecoveryState: LeaderRecoveryState.RECOVERED,
  ...changes,
});
const topicOf = (name: string, id: string): MetadataRecord[] => [
  { type: 'topic', name, topicId: id },
  partitionOf({ topicId: id }),
  partitionOf({ topicId: id, partitionId: 1 }),
  configOf(name, 'remote.storage.enable', 'true'),
];

/** Returns an image with a tiered topic of two partitions. */
function imageWith(...records: MetadataRecord[]): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const record of [...topicOf('orders', topicId), ...records]) delta.replay(record);
  return delta.apply({ offset: 1, epoch: 1 });
}

/** Returns complete entries up to offset 10. The changes apply to the first partition. */
function entriesOf(changes: Partial<CheckpointEntry> = {}, id = topicId): Map<string, CheckpointEntry> {
  const entry = {
    ...entryAt({ topicId: id, partition: 1 }, initialRemotePointer),
    endOffset: 10,
    lastEpoch: 2,
    leaderEpoch: 0,
    isComplete: true,
  };
  return new Map([{ ...entry, partition: 0, ...changes }, entry].map((one) => [partitionId(one), one]));
}

const published = remoteTopicRecord(topicId, [...entriesOf().values()], {});
const restored = { ...published, originKey: 'origin', restoredOffsets: [10, 10] };
const missingOrigins = new Set([topicId]);

type Given = Partial<RoundResult> & { readonly latest?: MetadataImage };

function draftOf({ image = imageWith(published), latest = image, ...changes }: Given): CheckpointDraft {
  const round = {
    image,
    startImage: image,
    unreportedTopics: new Map([[0, new Set<string>()]]),
    previous: entriesOf(),
    reported: entriesOf(),
    needsRoot: false,
    missingOrigins: new Set<string>(),
    wasHeld: true,
    committingProducerIds: new Set<number>(),
    unfinished: new Map(),
  };
  return new CheckpointDraft({ ...round, ...changes }, latest);
}

const longer = entriesOf({ endOffset: 12 });
const shorter = entriesOf({ endOffset: 8, lastEpoch: -1, isComplete: false });
const notCopied = imageWith(published, configOf('orders', 'remote.log.copy.disable', 'true'));

test.for<readonly [string, Given, 'consistent' | 'partial', number?]>([
  ['nothing has changed', {}, 'consistent'],
  ['the topic is new', { image: imageWith() }, 'consistent', 10],
  ['the topic is not tiered', { image: imageWith(configOf('orders', 'remote.storage.enable', 'false')) }, 'consistent'],
  ['a partition has grown', { reported: longer }, 'consistent', 12],
  ['commits were not held', { wasHeld: false }, 'partial'],
  ['no entry was reported', { reported: new Map() }, 'partial'],
  [
    'the leader was replaced',
    { reported: longer, latest: imageWith(published, partitionOf({ leaderEpoch: 1 })) },
    'partial',
  ],
  [
    'the entry is of another incarnation',
    { reported: entriesOf({ endOffset: 12, pointer: { ...initialRemotePointer, incarnation: 9 } }) },
    'partial',
  ],
  [
    'the backup was discarded',
    {
      reported: longer,
      latest: imageWith(published, {
        type: 'remotePointer',
        topicId,
        partitionId: 0,
        ...initialRemotePointer,
        incarnation: 9,
      }),
    },
    'consistent',
  ],
  ['the topic was deleted', { reported: longer, latest: emptyMetadataImage }, 'consistent'],
  ['an incomplete entry is shorter', { reported: shorter }, 'partial', 8],
  ['a shorter entry may be outdated', { reported: shorter, keepsEnds: true }, 'partial'],
  ['that entry gets no more uploads', { reported: shorter, keepsEnds: true, image: notCopied }, 'partial'],
  ['a complete entry is shorter', { reported: entriesOf({ endOffset: 8 }), keepsEnds: true }, 'consistent', 8],
  ['an entry lacks the records of its origin', { reported: entriesOf({ endOffset: 8 }), missingOrigins }, 'partial'],
  ['an entry has the records of its origin', { missingOrigins }, 'consistent'],
])('the end offset that is committed if %s', ([, given, consistency, endOffset]) => {
  const draft = draftOf(given);
  expect(draft.isConsistent()).toBe(consistency === 'consistent');
  expect(draft.records.map(({ endOffsets }) => endOffsets)).toEqual(endOffset === undefined ? [] : [[endOffset, 10]]);
});

test('a restored topic releases its origin once its own entries are stored', () => {
  expect(draftOf({ image: imageWith(restored) }).records).toEqual([{ ...restored, originKey: '' }]);
});

test.for<readonly [string, Given]>([
  ['no stored checkpoint has its entries', { needsRoot: true }],
  ['the round lacked them', { missingOrigins }],
  ['an entry is incomplete', { reported: entriesOf({ isComplete: false }) }],
  ['a partition has no leader', { image: imageWith(restored, partitionOf({ leader: -1 })) }],
  [
    'a leader is downloading',
    { image: imageWith(restored, partitionOf({ leaderRecoveryState: LeaderRecoveryState.RECOVERING })) },
  ],
])('a restored topic keeps its origin while %s', ([, given]) => {
  expect(draftOf({ image: imageWith(restored), ...given }).records).toEqual([]);
});

test('a topic whose uploads are disabled has no backup', () => {
  expect([imageWith(), notCopied].map(topicsWithoutBackup)).toEqual([[], ['orders']]);
});

describe('an open transaction', () => {
  const open = { producerId: 7, producerEpoch: 0, firstOffset: 10, startedAt: -1, isCommitting: false };
  const reported = entriesOf({ endOffset: 12, transactions: [open] });
  const committingProducerIds = new Set([7]);
  const coordinatorWith = (producerEpoch: number) => new Map([[7, { producerId: 7, producerEpoch, startedAt: 9 }]]);

  test.for<readonly [string, Given, object]>([
    ['does not commit without a decision', {}, open],
    ['commits in a consistent checkpoint', { committingProducerIds }, { isCommitting: true }],
    ['does not commit in a partial checkpoint', { committingProducerIds, wasHeld: false }, open],
    [
      'of an unknown epoch gets its start time',
      { reported: entriesOf({ transactions: [{ ...open, producerEpoch: -1 }] }), unfinished: coordinatorWith(1) },
      { startedAt: 9 },
    ],
    ['gets no start time from another epoch', { unfinished: coordinatorWith(1) }, open],
    [
      'gets no start time in an incomplete entry',
      { reported: entriesOf({ transactions: [open], isComplete: false }), unfinished: coordinatorWith(0) },
      open,
    ],
  ])('%s', ([, given, expected]) => {
    const [entry] = draftOf({ reported, ...given }).partitions.values();
    expect(entry?.transactions).toMatchObject([expected]);
  });

  test('that hangs beside a new one makes the checkpoint partial', () => {
    const transactions = [open, { ...open, producerId: 8, firstOffset: 9 }];
    expect(draftOf({ reported: entriesOf({ transactions }) }).isConsistent()).toBe(false);
  });

  test.for([true, false])('that is new hangs if the previous round has missed a coordinator: %s', (wasMissed) => {
    const id = 'AAAAAAAAAAAAAAAAAAAAAg';
    const draft = draftOf({
      image: imageWith(...topicOf(transactionTopic, id)),
      previous: new Map([...entriesOf(), ...entriesOf({ isComplete: !wasMissed }, id)]),
      reported: new Map([...reported, ...entriesOf({}, id)]),
    });
    expect(draft.isConsistent()).toBe(!wasMissed);
  });
});
