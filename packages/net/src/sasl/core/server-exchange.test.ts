import { expect, test } from 'vitest';
import { authenticated, challenge, failed } from './server-exchange.ts';

test('only an authenticated step has a principal, and it keeps the expiry of the credentials', () => {
  expect(authenticated('alice', { expiresAt: 5 })).toMatchObject({ principal: 'User:alice', expiresAt: 5 });
  expect(challenge('r=1')).toEqual({ kind: 'challenge', bytes: Buffer.from('r=1') });
  expect(failed('reason', 'alice')).toEqual({ kind: 'failed', detail: 'reason', user: 'alice' });
});
