import { expect, test } from 'vitest';
import { levelsOfRelease, metadataVersionName } from './metadata-versions.ts';

test("metadata.version levels have Kafka's names", () => {
  expect([7, 15, 19, 21, 23, 27, 30].map(metadataVersionName)).toEqual([
    '3.3-IV3',
    '3.7-IV0',
    '3.7-IV4',
    '3.9-IV0',
    '4.0-IV1',
    '4.1-IV1',
    '4.3-IV0',
  ]);
  expect(metadataVersionName(34)).toBeUndefined();
});

test.each([
  ['4.3', [30, 1, 2, 1, 1]],
  ['4.4', [33, 1, 2, 1, 2]],
  ['4.0', [25, 1, 2, 0, 0]],
  ['3.9', [21, 0, 0, 0, 0]],
  ['4.0-IV1', [23, 1, 0, 0, 0]],
])('release %s maps to its default feature levels', (release, levels) => {
  expect(levelsOfRelease(release)).toEqual([
    { feature: 'metadata.version', level: levels[0] },
    { feature: 'group.version', level: levels[1] },
    { feature: 'transaction.version', level: levels[2] },
    { feature: 'eligible.leader.replicas.version', level: levels[3] },
    { feature: 'share.version', level: levels[4] },
  ]);
});

test('an unknown release is rejected', () => {
  expect(() => levelsOfRelease('5.0')).toThrow('unknown --release-version 5.0: expected one of 3.3, 3.4');
});
