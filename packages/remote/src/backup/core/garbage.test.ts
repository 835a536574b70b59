import { zeroUuid } from '@tidelog/base';
import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import type { Checkpoint } from '../../format/checkpoint.ts';
import { checkpointKey, partitionId, segmentKey, tailKey, type CheckpointName } from '../../format/keys.ts';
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
