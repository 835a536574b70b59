import { expect, test } from 'vitest';
import { beforeCommit, needsCommit } from './offset-commits.ts';

const at = (offset: number) => ({ offset, translated: offset, metadata: '' });

test.each([
  { name: 'the target has no offset', wanted: 50, isDue: true },
  { name: 'the source has advanced', wanted: 60, current: 50, last: 50, isDue: true },
  { name: 'the source was reset', wanted: 20, current: 70, last: 50, isDue: true },
  { name: 'a delayed commit has landed', wanted: 50, current: 40, last: 50, unconfirmed: ['40:'], isDue: true },
  { name: 'the offset predates the migration', wanted: 5, current: 10, isDue: true },
  { name: 'the offset belongs to other records', wanted: 50, current: 500, isDue: true },
  { name: 'the target already has the offset', wanted: 50, current: 50, isDue: false },
  { name: 'a delayed commit is ahead', wanted: 50, current: 70, last: 50, unconfirmed: ['70:'], isDue: true },
  { name: 'the first offset is ahead of the target', wanted: 50, current: 30, isDue: true },
  { name: 'the source has passed a moved group', wanted: 80, current: 70, last: 50, isDue: true },
  { name: 'a moved group has read all records', wanted: 50, current: 100, isDue: false },
  { name: 'the group has moved', wanted: 50, current: 70, last: 50, isDue: false },
  { name: 'the group has moved before its last offset was copied', wanted: 60, current: 70, last: 50, isDue: false },
  { name: 'the group has moved before any offset was copied', wanted: 50, current: 70, isDue: false },
  { name: 'the group was reset on the target', wanted: 50, current: 20, last: 50, isDue: false },
])('if $name, a commit is due: $isDue', ({ wanted, current, last, unconfirmed = [], isDue }) => {
  const history = { last: last === undefined ? undefined : at(last), unconfirmed };
  const onTarget = current === undefined ? undefined : at(current);
  expect(needsCommit(at(wanted), onTarget, history, { start: 10, planned: 100 })).toBe(isDue);
});

test('the metadata of a delayed commit is replaced, but not that of a group that has moved', () => {
  const history = beforeCommit({ last: at(50), unconfirmed: [] }, { ...at(50), metadata: 'delayed' });
  const isDue = (metadata: string) => needsCommit(at(50), { offset: 50, metadata }, history, { start: 0, planned: 50 });
  expect(['delayed', 'moved'].map(isDue)).toEqual([true, false]);
});

test('new metadata is copied even if the offset is unchanged', () => {
  expect(
    needsCommit({ ...at(50), metadata: 'new' }, at(50), { last: at(50), unconfirmed: [] }, { start: 0, planned: 50 }),
  ).toBe(true);
});

test("if the target loses records, the mirror lowers its own commit but not the group's", () => {
  const isDue = (current: number) =>
    needsCommit(
      { ...at(50), translated: 40 },
      at(current),
      { last: at(50), unconfirmed: [] },
      { start: 0, planned: 99 },
    );
  expect([50, 45].map(isDue)).toEqual([true, false]);
});

test('the history keeps the latest 16 unconfirmed commits', () => {
  const commits = Array.from({ length: 17 }, (_, offset) => `${offset}:`);
  expect(beforeCommit({ unconfirmed: commits.slice(0, 16) }, at(16)).unconfirmed).toEqual(commits.slice(1));
});
