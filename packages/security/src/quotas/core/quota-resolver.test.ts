import { expect, test } from 'vitest';
import { QuotaResolver, type ClientEntity } from './quota-resolver.ts';

const alice = { user: 'alice', clientId: 'app' };
const byRank: readonly (readonly [ClientEntity, sharedBy: Partial<typeof alice>])[] = [
  [{ user: 'alice', clientId: 'app' }, alice],
  [{ user: 'alice', clientId: null }, alice],
  [{ user: 'alice', clientId: undefined }, { user: 'alice' }],
  [{ user: null, clientId: 'app' }, alice],
  [{ user: null, clientId: null }, alice],
  [{ user: null, clientId: undefined }, { user: 'alice' }],
  [{ user: undefined, clientId: 'app' }, { clientId: 'app' }],
  [{ user: undefined, clientId: null }, { clientId: 'app' }],
];

test('the most specific quota applies and determines which clients share it', () => {
  const bounds = new QuotaResolver();
  for (const [rank, [entity]] of byRank.entries()) bounds.set(entity, rank + 1);
  bounds.set({ user: 'bob', clientId: undefined }, 100);
  bounds.set({ user: undefined, clientId: 'other' }, 200);
  for (const [rank, [entity, sharedBy]] of byRank.entries()) {
    expect(bounds.of(alice)).toEqual({ user: undefined, clientId: undefined, ...sharedBy, perSecond: rank + 1 });
    bounds.set(entity, undefined);
  }
  expect(bounds.of(alice)).toBeUndefined();
  expect(bounds.isEmpty).toBe(false);
});
