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
