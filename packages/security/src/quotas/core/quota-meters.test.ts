import { expect, test } from 'vitest';
import { QuotaMeters } from './quota-meters.ts';

test('the usage of a client expires after an idle hour', () => {
  // The windows are so long that `measured` returns every tracked client.
  const meters = new QuotaMeters({ windows: { windows: 2, windowMs: 1e9 }, burstMs: 1000, initialCreditMs: 1000 });
  meters.setQuota({ user: undefined, clientId: null }, 100);
  for (const [clientId, now] of Object.entries({ idle: 0, recent: 1, new: 3_600_000 })) {
    meters.charge({ user: 'alice', clientId }, 1, now);
  }
  expect(meters.measured(3_600_000).map(({ clientId }) => clientId)).toEqual(['recent', 'new']);
});

test('clients have the same quota ID only if they share a quota', () => {
  const meters = new QuotaMeters({ windows: { windows: 2, windowMs: 1000 }, burstMs: 1000, initialCreditMs: 1000 });
  meters.setQuota({ user: undefined, clientId: null }, 100);
  meters.setQuota({ user: 'alice', clientId: undefined }, 100);
  const idsOf = (user: string) => new Set(['a', 'b'].map((clientId) => meters.idOf({ user, clientId })));
  expect([idsOf('alice').size, idsOf('bob').size]).toEqual([1, 2]);
});
