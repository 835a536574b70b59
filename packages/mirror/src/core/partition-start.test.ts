import { zeroUuid } from '@tidelog/base';
import { expect, test } from 'vitest';
import { firstCheckpoint, type Checkpoint } from './checkpoint.ts';
import { MirroredPartition } from './mirrored-partition.ts';
import { OffsetMap } from './offset-map.ts';
import { checkEmpty, checkUnchanged, findReversed, mergedPartition, type OtherCopy } from './partition-start.ts';
import { remedies } from './problems.ts';

const source = { topic: 'orders', topicId: zeroUuid, partition: 0 };

function copyOf(direction: 'same' | 'reverse', state: Checkpoint['state'], generation = 0): OtherCopy {
  const first = firstCheckpoint({ targetPartition: 0, producerId: 7, sourceStart: 10, targetEnd: 0 }, undefined);
  const partition = new MirroredPartition(source, zeroUuid, { ...first, state, generation }, new OffsetMap(), {});
  return { mirrorName: 'other', isReverse: direction === 'reverse', partition };
}

test('a copy is a rollback if the latest other copy is a finished migration in the opposite direction', () => {
  const latest = copyOf('reverse', 'cut-over', 1);
  expect(findReversed([], {})).toBeUndefined();
  expect(findReversed([copyOf('same', 'cut-over'), latest], {})).toBe(latest.partition);
});

test.each([
  ['same', 'cut-over', false],
  ['reverse', 'copying', false],
  ['reverse', 'cut-over', true],
] as const)(
  'a copy would duplicate the records of one in the %s direction that is %s (merge: %s)',
  (direction, state, merge) => {
    expect(() => findReversed([copyOf(direction, state)], { merge })).toThrow('"other"');
  },
);

test('a rollback needs a target that ends where it did at the cutover', () => {
  const { partition } = copyOf('reverse', 'cut-over');
  checkUnchanged(10, partition);
  for (const end of [9, 11]) expect(() => checkUnchanged(end, partition)).toThrow(remedies.rollback);
});

test.each([
  [{}, remedies.unusedTarget],
  [{ isSourceRecreated: true }, remedies.migration],
  [{ isSourceRecreated: true, isTargetInUse: true }, remedies.cutOver],
])('a migration needs an empty target, and never advises deleting one that is in use: %j', (facts, remedy) => {
  checkEmpty(0, facts);
  expect(() => checkEmpty(1, facts)).toThrow(remedy);
});

test('a merge keeps the partition numbers if the counts are equal, and otherwise uses consecutive ones', () => {
  const targetsOf = (sourceCount: number) =>
    [0, 1].map((partition) => mergedPartition({ ...source, partition }, sourceCount, 97));
  expect(targetsOf(97)).toEqual([0, 1]);
  const [first = 0, second] = targetsOf(2);
  expect([first > 0, second]).toEqual([true, (first + 1) % 97]);
});
