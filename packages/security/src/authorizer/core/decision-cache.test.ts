import { expect, test } from 'vitest';
import { DecisionCache } from './decision-cache.ts';

test('an authorization decision is cached unless the resource name exceeds the topic name limit', () => {
  const known = new DecisionCache<boolean>();
  const alice = { principal: 'User:alice', host: '10.0.0.1' };
  const longest = 'o'.repeat(249);
  for (const name of [longest, `${longest}o`.repeat(100)]) known.set(alice, 1, name, true);
  expect(known.get(alice, 1, longest)).toBe(true);
  expect(known.get(alice, 1, `${longest}o`.repeat(100))).toBe(undefined);
});

test('the cache starts over after 10,000 decisions', () => {
  const known = new DecisionCache<boolean>();
  const alice = { principal: 'User:alice', host: '10.0.0.1' };
  for (let name = 0; name < 10_000; name++) known.set(alice, 1, String(name), true);
  expect(known.get(alice, 1, '0')).toBe(true);
  known.set(alice, 1, 'next', true);
  expect([known.get(alice, 1, '0'), known.get(alice, 1, 'next')]).toEqual([undefined, true]);
});
