import { expect, test } from 'vitest';
import { ReassignmentCause, type PartitionChangeRecord } from '../generated/records.ts';
import { partitionRecord, sampleUuid } from '../testing/sample-records.ts';
import { changedPartition, DirectoryId, hasDirectory, partitionOf, samePartition } from './partition-replay.ts';

const partitionWith = (fields: object = {}) => partitionOf(partitionRecord(sampleUuid, 0, fields));
const { DRAIN, CLIENT } = ReassignmentCause;

test.each([
  ['its directory', sampleUuid, true],
  ['no directory yet', DirectoryId.UNASSIGNED, true],
  ['an unrecorded directory', DirectoryId.MIGRATING, true],
  ['a failed directory', 'b8tRS7h4TJ2Vt43Dp85v2A', false],
  ['a lost directory', DirectoryId.LOST, false],
])('a broker can serve a replica in %s (%s): %s', (_, directory, expected) => {
  const partition = partitionWith({ directories: [sampleUuid, directory] });
  expect(hasDirectory(partition, { id: 2, logDirs: [sampleUuid] })).toBe(expected);
});

test('a replica without a directory in its record is unassigned', () => {
  const { UNASSIGNED } = DirectoryId;
  expect(partitionWith({ directories: [sampleUuid] }).directories).toEqual([sampleUuid, UNASSIGNED, UNASSIGNED]);
});

test.each<[Partial<PartitionChangeRecord>, object]>([
  [{}, { isManual: true, cause: DRAIN }],
  [{ isManual: false }, { cause: DRAIN }],
  [{ cause: CLIENT }, { isManual: true }],
  [{ addingReplicas: [] }, { isManual: true }],
])('after the change %j, a manually placed partition that is being drained has %j', (change, expected) => {
  const before = partitionWith({ addingReplicas: [3], isManual: true, cause: DRAIN });
  const record = { type: 'partitionChange', topicId: sampleUuid, partitionId: 0, ...change } as const;
  const { isManual, cause } = changedPartition(before, record);
  expect({ isManual, cause }).toEqual(expected);
});

test('a change of a plain partition sets only its own fields and the partition epoch', () => {
  const directories = [sampleUuid, DirectoryId.LOST, sampleUuid];
  const record = { type: 'partitionChange', topicId: sampleUuid, partitionId: 0, directories } as const;
  expect(changedPartition(partitionWith(), record)).toStrictEqual(partitionWith({ directories, partitionEpoch: 1 }));
});

test.each([
  { leader: 2 },
  { leaderEpoch: 1 },
  { partitionEpoch: 1 },
  { leaderRecoveryState: 1 },
  { uncleanEpoch: 0 },
  { isManual: true },
  { cause: DRAIN },
])('a snapshot changes a partition that differs only in %j', (fields) => {
  expect(samePartition(partitionWith(), partitionWith(fields))).toBe(false);
});
