import type { ServerStep } from '@tidelog/net';
import { expect, test } from 'vitest';
import { saltedPassword, scramCredential, scramHashes } from '../scram-hashes.ts';
import { checkServerFinal, clientFinal, clientFirst, readServerFirst } from './scram-client.ts';
import { attributesOf } from './scram-messages.ts';
import { ScramServer, tokenIdOf } from './scram-server.ts';

const hash = scramHashes['SCRAM-SHA-256'];
const salting = { salt: Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64'), iterations: 4096 };
const clientNonce = 'rOprNGfwEbeRWgbNEkqO';
const serverNonce = '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
const credential = await scramCredential('SCRAM-SHA-256', 'pencil', salting);
const users = new Map([['user', credential]]);
const key = await saltedPassword(hash, 'pencil', salting);

function server(): ScramServer {
  const credentialOf = (user: string) => users.get(user);
  return new ScramServer(hash, { credentialOf, secret: Buffer.from('secret') }, serverNonce);
}

const textOf = (step: ServerStep): string => (step.kind === 'failed' ? step.detail : step.bytes.toString());

/**
 * Runs an exchange with the correct password and returns the result. `change` tampers with the client-final message.
 */
function lastMessage(one: ScramServer, change = (message: string) => message, user = 'user'): ServerStep {
  const first = clientFirst(user, clientNonce);
  const serverFirst = readServerFirst(first, textOf(one.respond(Buffer.from(first.message))));
  return one.respond(Buffer.from(change(clientFinal(hash, key, { first, serverFirst }).message)));
}

test('client and server produce the messages of the example in RFC 7677', () => {
  const one = server();
  const first = clientFirst('user', clientNonce);
  expect(first.message).toBe(`n,,n=user,r=${clientNonce}`);
  const challenge = textOf(one.respond(Buffer.from(first.message)));
  expect(challenge).toBe(`r=${clientNonce}${serverNonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`);
  const final = clientFinal(hash, key, { first, serverFirst: readServerFirst(first, challenge) });
  expect(final.message).toMatch(/,p=dHzbZapWIk4jUhN\+Ute9ytag9zjfMHgsqmmiz7AndVQ=$/);
  const step = one.respond(Buffer.from(final.message));
  expect(step).toMatchObject({ kind: 'authenticated', principal: 'User:user' });
  expect(textOf(step)).toBe('v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=');
  expect(() => checkServerFinal(hash, final, textOf(step))).not.toThrow();
  expect(() => checkServerFinal(hash, final, `v=${'A'.repeat(43)}=`)).toThrow('invalid SCRAM server signature');
});

test('a modified or replayed nonce is rejected (CVE-2024-56128)', () => {
  const replay = (message: string): string => message.replace(serverNonce, serverNonce.toLowerCase());
  expect(textOf(lastMessage(server(), replay))).toContain('nonce does not match this exchange');
  const short = (message: string): string => message.replace(serverNonce, '');
  expect(textOf(lastMessage(server(), short))).toContain('nonce does not match this exchange');
});

test('accepts the duplicated client nonce that librdkafka sends before 2.6.1', () => {
  const one = server();
  const first = clientFirst('user', clientNonce);
  const serverFirst = readServerFirst(first, textOf(one.respond(Buffer.from(first.message))));
  const twice = { ...serverFirst, nonce: clientNonce + serverFirst.nonce };
  const step = one.respond(Buffer.from(clientFinal(hash, key, { first, serverFirst: twice }).message));
  expect(step).toMatchObject({ kind: 'authenticated' });
});

test('an invalid proof, channel binding or authorization ID is rejected', () => {
  const proof = (message: string): string => message.replace('p=dH', 'p=dI');
  expect(textOf(lastMessage(server(), proof))).toBe('invalid password');
  const binding = (message: string): string => message.replace('c=biws', 'c=eSws');
  expect(textOf(lastMessage(server(), binding))).toContain('the channel binding differs');
  const send = (message: string): string => textOf(server().respond(Buffer.from(message)));
  expect(send('n,a=admin,n=user,r=abc')).toContain('the authorization ID differs');
  expect(send('p=tls-unique,,n=user,r=abc')).toContain('channel binding, which is not supported');
  for (const message of ['', 'n,,n=user', 'n,,n=a=2Xb,r=abc']) {
    expect(send(message)).toBe('malformed SCRAM client-first message');
  }
});

test('the server rejects an oversized client-first message', () => {
  const step = server().respond(Buffer.from(`n,,n=${'a'.repeat(500_000)},r=abc`));
  expect(textOf(step)).toContain('exceeds 4096 bytes');
});

test('an unknown user receives a realistic challenge with the same salt every time', () => {
  const challenge = (): string => textOf(server().respond(Buffer.from(clientFirst('unknown', clientNonce).message)));
  expect(challenge()).toMatch(/^r=.+,s=[\w+/]{22}==,i=4096$/);
  expect(challenge()).toBe(challenge());
  expect(lastMessage(server(), undefined, 'unknown')).toMatchObject({ kind: 'failed', user: 'unknown' });
});

test('the client rejects an out-of-range iteration count or an invalid server nonce', () => {
  const first = clientFirst('user', clientNonce);
  const read = (nonce: string, iterations: string) => () =>
    readServerFirst(first, `r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=${iterations}`);
  expect(read(`${clientNonce}x`, '10000000')).toThrow('10000000 iterations');
  expect(read(`${clientNonce}x`, '1')).toThrow('1 iterations');
  expect(read(`${clientNonce}x`, 'many')).toThrow('malformed SCRAM server-first message');
  expect(read(clientNonce, '4096')).toThrow('does not extend the client nonce');
  expect(read('another', '4096')).toThrow('does not extend the client nonce');
});

test('user names with commas and equals signs survive escaping', () => {
  const name = 'a=b,c';
  users.set(name, credential);
  expect(lastMessage(server(), undefined, name)).toMatchObject({ principal: `User:${name}` });
});

test.each(['deleted', 'changed'])('a credential that is %s during the exchange does not authenticate', (user) => {
  users.set(user, credential);
  const revoke = (message: string): string => {
    if (user === 'deleted') users.delete(user);
    else users.set(user, { ...credential, storedKey: credential.serverKey });
    return message;
  };
  expect(lastMessage(server(), revoke, user).kind).toBe('failed');
});

test('only the extension tokenauth=true makes the user name a token ID', () => {
  const idWith = (extensions: string) => tokenIdOf(Buffer.from(clientFirst('id', clientNonce, extensions).message));
  expect([',tokenauth=true', ',tokenauth=TRUE,a=1'].map(idWith)).toEqual(['id', 'id']);
  for (const extensions of ['', ',tokenauth=truer', `,tokenauth=true,a=${'x'.repeat(4096)}`])
    expect(idWith(extensions)).toBeUndefined();
});

test('the authorization ID may repeat the user name', () => {
  expect(server().respond(Buffer.from('n,a=user,n=user,r=abc')).kind).toBe('challenge');
});

test.each(['r=a,r=b', 'r=a,p'])('the attributes %s are malformed', (message) => {
  expect(attributesOf(message)).toBeUndefined();
});
