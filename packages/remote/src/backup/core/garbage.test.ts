import { zeroUuid } from '@tidelog/base';
import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import type { Checkpoint } from '../../format/checkpoint.ts';
import {
  checkpointKey,
  copyKey,
  generationKey,
  manifestKey,
  metadataKey,
  partitionId,
  segmentKey,
  tailKey,
  type CheckpointName,
} from '../../format/keys.ts';
import { entryAt, withTail } from './entries.ts';
import { checkpointsUpToHorizon, Garbage } from './garbage.ts';

function nameAt(time: number, sequence: number): CheckpointName {
  const name = { generation: 2, sequence, time, durationMs: 1, isConsistent: true, isRoot: false, dropsTopic: false };
  return { ...name, key: checkpointKey(name) };
}

const partition = { topicId: zeroUuid, partition: 0 };
const stamp = (offset: number, generation = 2) => ({ generation, offset, counter: offset, writer: '00000000' });
const entry = withTail(entryAt(partition, { ...initialRemotePointer, manifestOffset: 50 }), {
  key: tailKey(1, stamp(60)),
  nextOffset: 1,
  segmentOffset: 0,
  lastEpoch: 0,
  epochs: [],
  mayExtendRun: true,
});
const horizon: Checkpoint = {
  ...nameAt(0, 9),
  round: 100,
  consistentAt: 0,
  mayBeOutdated: false,
  imageKey: '',
  intervalMs: 5000,
  settings: [],
  partitions: new Map([[partitionId(entry), entry]]),
};

test('downtime or a clock jump does not expire the history', () => {
  const expired = (times: number[]): number => checkpointsUpToHorizon(times.map(nameAt), 100_000, 5000).length;
  expect(expired([0, 50_000, 100_000, 150_000])).toBe(2);
  expect(expired([0, 5000, 10_000, 1e12])).toBe(0);
});

test('a segment is garbage only if no later manifest can list it', () => {
  const garbage = new Garbage(horizon);
  garbage.keep(segmentKey(partition, 0, stamp(48)));
  const stamps = [stamp(48), stamp(49), stamp(50), stamp(999, 1), stamp(0, 3)];
  expect(stamps.map((one) => garbage.has(segmentKey(partition, 0, one)))).toEqual([false, true, false, true, false]);
});

test.each([
  { isComplete: false, deleted: [59, 61] },
  { isComplete: true, deleted: [59] },
])('the tails after a run are kept only while it can grow: %o', ({ isComplete, deleted }) => {
  const garbage = new Garbage(horizon);
  garbage.keepTails({ ...entry, isComplete }, { mayGrow: true });
  expect([59, 60, 61, 100].filter((offset) => garbage.has(tailKey(1, stamp(offset))))).toEqual(deleted);
});

test('a long interval between checkpoints is no downtime', () => {
  expect(checkpointsUpToHorizon([0, 100_000].map(nameAt), 100_000, 100_000)).toHaveLength(1);
});

test.for([
  ["another program's object", false, 'metadata/notes'],
  ['an earlier claim', false, generationKey({ generation: 1, ownerId: zeroUuid }, Buffer.from('nonce'))],
  ['the checkpoint before the horizon', true, nameAt(0, 8).key],
  ['the horizon', false, horizon.key],
  ['an earlier image', true, metadataKey(stamp(99))],
  ["an image of the horizon's round", false, metadataKey(stamp(100))],
  ["a deleted partition's manifest", true, manifestKey({ ...partition, partition: 1 }, stamp(99))],
  ["a new partition's manifest", false, manifestKey({ ...partition, partition: 1 }, stamp(100))],
] as const)('%s is garbage: %s', ([, isGarbage, key]) => {
  const garbage = new Garbage(horizon);
  expect(garbage.has(key)).toBe(isGarbage);
  expect(garbage.isInHistory(key)).toBe(key === horizon.key);
});

test('an object is kept with its copy', () => {
  const garbage = new Garbage(horizon);
  const key = metadataKey(stamp(1));
  expect([garbage.keep(key), garbage.keep(key)]).toEqual([true, false]);
  expect(garbage.has(copyKey(key))).toBe(false);
});

test('an unreadable manifest keeps every segment that it could list', () => {
  const garbage = new Garbage(horizon);
  garbage.keepPartitionIndex(0);
  expect(garbage.has(segmentKey(partition, 0, stamp(1)))).toBe(false);
});

test('every run of a writer is kept, in its longest version', () => {
  const tail = (offset: number) => ({
    key: tailKey(1, stamp(offset)),
    nextOffset: offset,
    segmentOffset: 0,
    lastEpoch: 0,
    epochs: [],
  });
  const extended = withTail(entry, { ...tail(62), mayExtendRun: true });
  const withTwoRuns = withTail(extended, { ...tail(64), mayExtendRun: false });
  const garbage = new Garbage(horizon);
  garbage.keepTails({ ...withTwoRuns, isComplete: true }, { mayGrow: true });
  garbage.keepTails({ ...entry, isComplete: true }, { mayGrow: false });
  expect([60, 61, 62, 63, 64, 65].filter((offset) => garbage.has(tail(offset).key))).toEqual([63]);
});
