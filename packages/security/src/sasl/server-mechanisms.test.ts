import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { clientFinal, clientFirst, readServerFirst } from './core/scram-client.ts';
import type { ScramCredential } from './core/scram-messages.ts';
import { saltedPassword, scramCredential, scramHashes } from './scram-hashes.ts';
import { bearerMechanism, scramMechanism } from './server-mechanisms.ts';

const name = 'SCRAM-SHA-256';
const salting = { salt: Buffer.from('salt'), iterations: 4096 };
const known = await scramCredential(name, 'pencil', salting);
const key = await saltedPassword(scramHashes[name], 'pencil', salting);

/** Runs an exchange in which the credential changes to `later` between the two client messages. Returns the outcome. */
async function authenticate(extension: string, later: ScramCredential | undefined): Promise<string> {
  let credential: ScramCredential | undefined = known;
  const exchange = scramMechanism(name, {
    users: { credentialOf: () => credential, secret: Buffer.from('secret') },
    tokens: () => Promise.resolve(credential && { credential, owner: 'User:alice', expiresAt: 1 }),
    random: new SeededRandom(1),
  }).begin();
  const first = clientFirst('alice', 'nonce', extension);
  const step = await exchange.respond(Buffer.from(first.message));
  const serverFirst = readServerFirst(first, step.kind === 'failed' ? step.detail : step.bytes.toString());
  credential = later;
  return (await exchange.respond(Buffer.from(clientFinal(scramHashes[name], key, { first, serverFirst }).message)))
    .kind;
}

test('SCRAM fails if the user is deleted or the password changes during the exchange', async () => {
  expect(await authenticate('', { ...known })).toBe('authenticated');
  expect(await authenticate('', undefined)).toBe('failed');
  expect(await authenticate('', await scramCredential(name, 'pen', salting))).toBe('failed');
});

test('SCRAM fails if the delegation token is removed during the exchange', async () => {
  expect(await authenticate(',tokenauth=true', known)).toBe('authenticated');
  expect(await authenticate(',tokenauth=true', undefined)).toBe('failed');
});

const bearer = bearerMechanism((token) =>
  Promise.resolve(token === 'good' ? { user: 'alice', expiresAt: 1000 } : { rejected: 'invalid signature' }),
);
const bearerMessage = (token: string, authorizationId = ''): Buffer =>
  Buffer.from(`n,${authorizationId},\x01auth=Bearer ${token}\x01\x01`);

test.each([
  ['', { principal: 'User:alice', expiresAt: 1000 }],
  ['a=alice', { principal: 'User:alice' }],
  ['a=admin', { kind: 'failed' }],
])('OAUTHBEARER with the authorization ID "%s" returns %j', async (authorizationId, expected) => {
  expect(await bearer.begin().respond(bearerMessage('good', authorizationId))).toMatchObject(expected);
});

test('OAUTHBEARER accepts no second token after a rejected one', async () => {
  const exchange = bearer.begin();
  expect(await exchange.respond(bearerMessage('forged'))).toMatchObject({ kind: 'challenge' });
  expect(await exchange.respond(bearerMessage('good'))).toMatchObject({ kind: 'failed' });
});
