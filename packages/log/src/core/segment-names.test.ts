import { expect, test } from 'vitest';
import {
  deletedDirectoryName,
  isDeletedDirectory,
  moveDirectoryName,
  offsetName,
  parseFileName,
  parseMoveDirectory,
  parsePartitionDirectory,
  parseStrayDirectory,
  partitionDirectoryName,
  strayDirectoryName,
} from './segment-names.ts';

const log = { topic: 'my-orders', partition: 12 };
const moveId = 'a1'.repeat(16);
const future = { ...log, moveId, kind: 'future' } as const;
const moved = { ...log, moveId, kind: 'moved' } as const;

test.for<readonly [string, object]>([
  [partitionDirectoryName(log), { live: log }],
  [deletedDirectoryName(log, 'id'), { isDeleted: true }],
  [strayDirectoryName(log, 'id'), { stray: log }],
  [moveDirectoryName(future), { move: future }],
  [moveDirectoryName(moved), { move: moved }],
  ['a-0.id-delete-1', { live: { topic: 'a-0.id-delete', partition: 1 } }],
  ['a-0.id-stray-1', { live: { topic: 'a-0.id-stray', partition: 1 } }],
  [`${moveDirectoryName(moved)}-1`, { live: { topic: moveDirectoryName(moved), partition: 1 } }],
  [`a-${2 ** 31 - 1}`, { live: { topic: 'a', partition: 2 ** 31 - 1 } }],
  [`a-${2 ** 31}`, {}],
  ['a-01', {}],
  ['copy of a-0', {}],
  ['to-delete', {}],
])('the directory name %s has at most one meaning', ([name, meaning]) => {
  expect({
    live: parsePartitionDirectory(name),
    stray: parseStrayDirectory(name),
    move: parseMoveDirectory(name),
    isDeleted: isDeletedDirectory(name),
  }).toEqual({ isDeleted: false, ...meaning });
});

test('a log with the longest topic name can be renamed for its deletion', () => {
  const name = deletedDirectoryName({ topic: 'a'.repeat(249), partition: 0 }, moveId);
  expect([name.length, isDeletedDirectory(name)]).toEqual([255, true]);
});

test('only a name that starts with a valid offset belongs to a segment', () => {
  expect(parseFileName(`${offsetName(7)}.log.swap`)).toEqual({ offset: 7, suffix: '.log.swap' });
  for (const name of ['7.log', `._${offsetName(7)}.log`, `${offsetName(2 ** 60)}.log`])
    expect(parseFileName(name)).toBeUndefined();
});
