import { Deadlines } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { defaultNetworkLimits } from '../limits/limits.ts';
import { PendingAuthentications } from './pending-authentications.ts';

/** Adds the given number of connections from each address in turn, and returns the addresses that lost one. */
function abortedAddresses(counts: Readonly<Record<string, number>>): string[] {
  const pending = new PendingAuthentications(defaultNetworkLimits, new Deadlines(new VirtualTime()));
  const aborted = new Set<string>();
  for (const [remoteAddress, count] of Object.entries(counts)) {
    const abortAuthentication = (): void => void aborted.add(remoteAddress);
    for (let i = 0; i < count; i++) pending.add({ remoteAddress, abortAuthentication });
  }
  return [...aborted];
}

test('thousands of clients behind one NAT gateway can authenticate at once', () => {
  expect(abortedAddresses({ gateway: 4000 })).toEqual([]);
});

test('a flood from two addresses does not displace an older connection from another', () => {
  expect(abortedAddresses({ client: 1, first: 6000, second: 6000 })).toEqual(['first', 'second']);
});

test('at the total limit, a connection from a new address displaces the oldest', () => {
  expect(abortedAddresses({ first: 5000, second: 5000, client: 1 })).toEqual(['first']);
});
