import type { ServerStep } from '@tidelog/net';
import { expect, test } from 'vitest';
import { saltedPassword, scramCredential, scramHashes } from '../scram-hashes.ts';
import { checkServerFinal, clientFinal, clientFirst, readServerFirst } from './scram-client.ts';
import { ScramServer } from './scram-server.ts';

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

/** The last message of a client that knows the password, changed on the way. */
function lastMessage(one: ScramServer, change = (message: string) => message, user = 'user'): ServerStep {
  const first = clientFirst(user, clientNonce);
  const answer = readServerFirst(first, textOf(one.respond(Buffer.from(first.message))));
  return one.respond(Buffer.from(change(clientFinal(hash, key, { first, answer }).message)));
}

test('both sides say what the example of RFC 7677 has', () => {
  const one = server();
  const first = clientFirst('user', clientNonce);
  expect(first.message).toBe(`n,,n=user,r=${clientNonce}`);
  const challenge = textOf(one.respond(Buffer.from(first.message)));
  expect(challenge).toBe(`r=${clientNonce}${serverNonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`);
  const final = clientFinal(hash, key, { first, answer: readServerFirst(first, challenge) });
  expect(final.message).toMatch(/,p=dHzbZapWIk4jUhN\+Ute9ytag9zjfMHgsqmmiz7AndVQ=$/);
  const step = one.respond(Buffer.from(final.message));
  expect(step).toMatchObject({ kind: 'authenticated', principal: 'User:user' });
  expect(textOf(step)).toBe('v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=');
  expect(() => checkServerFinal(hash, final, textOf(step))).not.toThrow();
  expect(() => checkServerFinal(hash, final, `v=${'A'.repeat(43)}=`)).toThrow('not the one that it seems to be');
});

test('a nonce that was changed or comes from another login is rejected (CVE-2024-56128)', () => {
  const replay = (message: string): string => message.replace(serverNonce, serverNonce.toLowerCase());
  expect(textOf(lastMessage(server(), replay))).toContain('the nonce is not the one of this login');
  const short = (message: string): string => message.replace(serverNonce, '');
  expect(textOf(lastMessage(server(), short))).toContain('the nonce is not the one of this login');
});

test('librdkafka before 2.6.1 logs in, although it sends its part of the nonce twice', () => {
  const one = server();
  const first = clientFirst('user', clientNonce);
  const answer = readServerFirst(first, textOf(one.respond(Buffer.from(first.message))));
  const twice = { ...answer, nonce: clientNonce + answer.nonce };
  const step = one.respond(Buffer.from(clientFinal(hash, key, { first, answer: twice }).message));
  expect(step).toMatchObject({ kind: 'authenticated' });
});

test('a proof, a channel binding or an authorization id that is not right is rejected', () => {
  const proof = (message: string): string => message.replace('p=dH', 'p=dI');
  expect(textOf(lastMessage(server(), proof))).toBe('the password is wrong');
  const binding = (message: string): string => message.replace('c=biws', 'c=eSws');
  expect(textOf(lastMessage(server(), binding))).toContain('the channel binding has changed');
  const say = (message: string): string => textOf(server().respond(Buffer.from(message)));
  expect(say('n,a=admin,n=user,r=abc')).toContain('wants to act as another');
  expect(say('p=tls-unique,,n=user,r=abc')).toContain('channel binding, which is not offered');
  for (const message of ['', 'n,,n=user', 'n,,n=a=2Xb,r=abc']) {
    expect(say(message)).toBe('the first SCRAM message is malformed');
  }
});

test('who has no password can make the server remember no more than a few kilobytes', () => {
  const step = server().respond(Buffer.from(`n,,n=${'a'.repeat(500_000)},r=abc`));
  expect(textOf(step)).toContain('longer than any name and nonce');
});

test('an unknown user is asked the same things as a known one, with the same salt each time', () => {
  const ask = (): string => textOf(server().respond(Buffer.from(clientFirst('nobody', clientNonce).message)));
  expect(ask()).toMatch(/^r=.+,s=[\w+/]{22}==,i=4096$/);
  expect(ask()).toBe(ask());
  expect(lastMessage(server(), undefined, 'nobody')).toMatchObject({ kind: 'failed', user: 'nobody' });
});

test('a client rejects servers that want ten million iterations, next to none, or somebody else to be asked', () => {
  const first = clientFirst('user', clientNonce);
  const read = (nonce: string, iterations: string) => () =>
    readServerFirst(first, `r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=${iterations}`);
  expect(read(`${clientNonce}x`, '10000000')).toThrow('10000000 iterations');
  expect(read(`${clientNonce}x`, '1')).toThrow('1 iterations');
  expect(read(`${clientNonce}x`, 'many')).toThrow('no SCRAM message');
  expect(read(clientNonce, '4096')).toThrow('has not added to the nonce');
  expect(read('another', '4096')).toThrow('has not added to the nonce');
});

test('names with commas and equals signs arrive as they are', () => {
  const name = 'a=b,c';
  users.set(name, credential);
  expect(lastMessage(server(), undefined, name)).toMatchObject({ principal: `User:${name}` });
});
