import { expect, test } from 'vitest';
import { slowestReader } from './slowest-reader.ts';

test('retention waits for the group with the lowest committed offset', () => {
  const committed = new Map([
    ['billing', 7],
    ['audit', 3],
  ]);
  const of = (...groups: string[]): unknown => slowestReader(groups, (groupId) => committed.get(groupId));
  expect(of('billing', 'audit')).toEqual({ groupId: 'audit', readUpTo: 3 });
  expect(of('billing')).toEqual({ groupId: 'billing', readUpTo: 7 });
  expect(of()).toBeUndefined();
});

test('retention keeps the whole log for a group whose committed offset is missing or unknown', () => {
  expect(slowestReader(['new'], () => -1)).toEqual({ groupId: 'new', readUpTo: 0 });
  expect(slowestReader(['unknown'], () => undefined)).toEqual({ groupId: 'unknown', readUpTo: 0 });
});

test('the order of the groups does not affect the offset that retention waits for', () => {
  expect(slowestReader(['5', '2', '7'], Number)).toEqual({ groupId: '2', readUpTo: 2 });
});
