import { expect, test } from 'vitest';
import { isIsolated, type FollowerView } from './isolation.ts';

test.each<[string, FollowerView[], boolean]>([
  ['no follower responds', ['silent', 'silent'], true],
  ['a follower shows it as fenced', ['omitted', 'silent'], true],
  ['only the controllers are down', ['listed', 'silent'], false],
  ['the followers disagree', ['listed', 'omitted'], false],
  ['the other processes are down', ['closedPort', 'silent'], false],
  ['it has no followers', [], false],
])('a leader without a session when %s (%j) is isolated: %s', (_, views, expected) => {
  expect(isIsolated(views, { hasSessionExpired: true })).toBe(expected);
});

test('silent followers do not count before the session has expired', () => {
  expect(isIsolated(['silent'], { hasSessionExpired: false })).toBe(false);
});
