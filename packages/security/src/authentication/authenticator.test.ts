import { createNodeWorld } from '@tidelog/base';
import { expect, test } from 'vitest';
import { scramCredential } from '../sasl/scram-hashes.ts';
import { Authenticator, type Caller } from './authenticator.ts';
import { UserAuthenticator } from './user-authenticator.ts';

const basic = (pair: string): string => `Basic ${Buffer.from(pair).toString('base64')}`;

function start() {
  const time = { now: 0 };
  const clock = { monotonic: () => time.now, wall: () => time.now };
  const check = (token: string) =>
    Promise.resolve(token === 'signed' ? { user: 'service', expiresAt: 1000 } : { rejected: 'invalid signature' });
  const passwords = new Map([['alice', 'pw']]);
  const users = new UserAuthenticator(
    [
      { kind: 'plain', passwords },
      { kind: 'bearer', check },
    ],
    clock,
  );
  const authenticator = new Authenticator(
    { ...createNodeWorld(), clock },
    { token: undefined, users, failedDelayMs: 0 },
  );
  const signIn = (principal: string): string =>
    `Bearer ${authenticator.startSession({ principal, isValid: () => true })}`;
  const isAccepted = async (header: string): Promise<boolean> =>
    'principal' in (await authenticator.authenticate(header));
  return { time, authenticator, signIn, isAccepted };
}

test.each([
  ['the admin token', 'User:admin', 'Bearer secret'],
  ['another token', 'invalid', 'Bearer secre'],
  ['the admin token in another scheme', 'invalid', 'Digest secret'],
  ['a password', 'invalid', basic('admin:secret')],
  ['no credentials', 'missing', undefined],
])('with only admin.token set, a request with %s is %s', async (_, expected, header) => {
  const token = { value: 'secret', principal: 'User:admin' };
  const authenticator = new Authenticator(createNodeWorld(), { token, users: undefined, failedDelayMs: 0 });
  const result = await authenticator.authenticate(header);
  expect('principal' in result ? result.principal : result.kind).toBe(expected);
});

test('a deleted user can use neither a password that was verified before nor a session', async () => {
  const world = createNodeWorld();
  const mechanism = 'SCRAM-SHA-256';
  const credential = await scramCredential(mechanism, 'p:w', { salt: Buffer.from('salt'), iterations: 1 });
  const credentials = new Map([['bob', credential]]);
  const source = { kind: 'scram', mechanism, credentialOf: (user: string) => credentials.get(user) } as const;
  const users = new UserAuthenticator([source], world.clock);
  const authenticator = new Authenticator(world, { token: undefined, users, failedDelayMs: 0 });
  const bob = (await authenticator.authenticate(basic('bob:p:w'))) as Caller;
  const headers = [basic('bob:p:w'), `Bearer ${authenticator.startSession(bob)}`];
  const authenticate = () => Promise.all(headers.map((header) => authenticator.authenticate(header)));
  expect(await authenticate()).toMatchObject([{ principal: 'User:bob' }, { principal: 'User:bob' }]);
  credentials.delete('bob');
  expect(await authenticate()).toMatchObject([{ kind: 'invalid' }, { kind: 'invalid' }]);
});

test('a session ends when the user signs out or after eight hours', async () => {
  const { time, authenticator, signIn, isAccepted } = start();
  const first = signIn('User:alice');
  const second = signIn('User:alice');
  authenticator.endSession(first);
  expect([await isAccepted(first), await isAccepted(second)]).toEqual([false, true]);
  time.now = 8 * 3_600_000;
  expect(await isAccepted(second)).toBe(false);
});

test("a principal's 21st session ends its own oldest session and no other", async () => {
  const { signIn, isAccepted } = start();
  const sessions = [signIn('User:bob'), ...Array.from({ length: 21 }, () => signIn('User:alice'))];
  expect(await Promise.all(sessions.slice(0, 3).map(isAccepted))).toEqual([true, false, true]);
});

test('an OAuth token authenticates its user until it expires', async () => {
  const { time, authenticator } = start();
  expect(await authenticator.authenticate('Bearer forged')).toEqual({ kind: 'invalid', reason: 'invalid signature' });
  const caller = await authenticator.authenticate('Bearer signed');
  expect(caller).toMatchObject({ principal: 'User:service' });
  time.now = 1000;
  expect('isValid' in caller && caller.isValid()).toBe(false);
});

test('the queue of password checks is bounded, and sessions do not wait for it', async () => {
  const { authenticator, signIn, isAccepted } = start();
  const password = basic('alice:pw');
  const checks = Array.from({ length: 101 }, () => authenticator.authenticate(password));
  expect(await isAccepted(signIn('User:bob'))).toBe(true);
  expect((await Promise.all(checks)).slice(-2)).toMatchObject([{ principal: 'User:alice' }, { kind: 'overloaded' }]);
  expect(await isAccepted(password)).toBe(true);
});

test('a user whose password was verified before is accepted while other clients fill the queue', async () => {
  const { authenticator, isAccepted } = start();
  expect(await isAccepted(basic('alice:pw'))).toBe(true);
  const flood = Array.from({ length: 100 }, () => authenticator.authenticate(basic('mallory:guess')));
  const [right, wrong] = [basic('alice:pw'), basic('alice:other')].map((one) => authenticator.authenticate(one));
  expect([await right, await wrong]).toMatchObject([{ principal: 'User:alice' }, { kind: 'overloaded' }]);
  await Promise.all(flood);
});
