import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { scramCredential } from '../sasl/scram-hashes.ts';
import { UserAuthenticator } from './user-authenticator.ts';

const mechanism = 'SCRAM-SHA-256';
const credentialOf = (password: string) =>
  scramCredential(mechanism, password, { salt: Buffer.from('salt'), iterations: 1 });

/** Alice has a PLAIN password, and Bob a SCRAM credential. */
async function setUp() {
  const credentials = new Map([['bob', await credentialOf('hush')]]);
  const users = new UserAuthenticator(
    [
      { kind: 'plain', passwords: new Map([['alice', 'secret']]) },
      { kind: 'scram', mechanism, credentialOf: (user) => credentials.get(user) },
    ],
    new VirtualTime().clock,
  );
  return { credentials, users };
}

test.each([
  ['alice', 'secret', 'User:alice'],
  ['bob', 'hush', 'User:bob'],
  ['alice', 'hush', 'unknown'],
  ['bob', 'secret', 'unknown'],
  ['mallory', 'secret', 'unknown'],
  ['mallory', '', 'unknown'],
])('%s with the password "%s" is authenticated as %s', async (user, password, principal) => {
  const { users } = await setUp();
  const verdict = await users.checkPassword(user, password);
  expect('principal' in verdict ? verdict.principal : 'unknown').toBe(principal);
});

test('a SCRAM user is no longer valid once the password is changed or deleted', async () => {
  const { credentials, users } = await setUp();
  const verdict = await users.checkPassword('bob', 'hush');
  const isValid = (): boolean => 'isValid' in verdict && verdict.isValid();
  expect(isValid()).toBe(true);
  credentials.set('bob', await credentialOf('other'));
  expect(isValid()).toBe(false);
  credentials.delete('bob');
  expect(isValid()).toBe(false);
});
