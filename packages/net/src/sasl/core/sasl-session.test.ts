import { ApiVersions, ErrorCode, Heartbeat, SaslAuthenticate, SaslHandshake } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { SaslSession } from './sasl-session.ts';

const alice = { principal: 'User:alice' };

function authenticatedSession(
  maxReauthMs = 0,
  credentials: { principal: string; validMs?: number } = alice,
): SaslSession {
  const state = new SaslSession({ mechanisms: ['PLAIN', 'SCRAM-SHA-512'], maxReauthMs: () => maxReauthMs });
  expect(state.onHandshake('PLAIN', 0)).toBe(ErrorCode.NONE);
  state.onSucceeded(credentials, 0);
  return state;
}

test('before authentication, only a limited number of ApiVersions and SASL requests is allowed', () => {
  const state = new SaslSession({ mechanisms: ['PLAIN'], maxReauthMs: () => 0 });
  expect(state.rejectionOf(Heartbeat.key, 0)).toContain('has not authenticated');
  for (const api of [ApiVersions, SaslHandshake, SaslAuthenticate])
    expect(state.rejectionOf(api.key, 0)).toBeUndefined();
  for (let i = 0; i < 16; i++) expect(state.rejectionOf(ApiVersions.key, 0)).toBeUndefined();
  expect(state.rejectionOf(ApiVersions.key, 0)).toContain('over 20 requests');
});

test('a session expires with its credentials or after connections.max.reauth.ms, whichever is first', () => {
  const lasts = (maxReauthMs: number, validMs?: number) => {
    const state = new SaslSession({ mechanisms: ['PLAIN'], maxReauthMs: () => maxReauthMs });
    return state.onSucceeded(validMs === undefined ? alice : { ...alice, validMs }, 0);
  };
  expect([lasts(0), lasts(5000), lasts(0, 3000), lasts(5000, 3000), lasts(1000, 3000)]).toEqual([
    0, 5000, 3000, 3000, 1000,
  ]);
  expect(lasts(5000, 0)).toContain('credentials have expired');
});

test('after the session expires, only re-authentication is allowed', () => {
  const state = authenticatedSession(5000);
  expect(state.rejectionOf(Heartbeat.key, 4999)).toBeUndefined();
  expect(state.rejectionOf(Heartbeat.key, 5000)).toContain('session expired');
  expect(state.rejectionOf(SaslHandshake.key, 6000)).toBeUndefined();
  expect(state.onHandshake('PLAIN', 6000)).toBe(ErrorCode.NONE);
  state.onSucceeded(alice, 6000);
  expect(state.rejectionOf(Heartbeat.key, 10_000)).toBeUndefined();
});

test('re-authentication must keep the principal and mechanism, and is rejected within the first second', () => {
  const early = authenticatedSession();
  expect(early.onHandshake('PLAIN', 999)).toBe(ErrorCode.ILLEGAL_SASL_STATE);
  expect(early.isAuthenticated(999)).toBe(true);
  const otherUser = authenticatedSession();
  expect(otherUser.onHandshake('PLAIN', 1000)).toBe(ErrorCode.NONE);
  expect(otherUser.onSucceeded({ principal: 'User:bob' }, 1000)).toContain('from User:alice to User:bob');
  expect(otherUser.isAuthenticated(1000)).toBe(false);
  const otherMechanism = authenticatedSession();
  expect(otherMechanism.onHandshake('SCRAM-SHA-512', 1000)).toBe(ErrorCode.ILLEGAL_SASL_STATE);
  expect(otherMechanism.rejectionOf(Heartbeat.key, 1000)).toContain('after failed authentication');
});

test('the session lifetime follows connections.max.reauth.ms of the chosen mechanism', () => {
  const maxReauthMs = (mechanism: string): number => (mechanism === 'PLAIN' ? 5000 : 0);
  const state = new SaslSession({ mechanisms: ['SCRAM-SHA-512', 'PLAIN'], maxReauthMs });
  state.onHandshake('PLAIN', 0);
  expect(state.onSucceeded(alice, 0)).toBe(5000);
});

test('a session shorter than one second can be renewed before it expires', () => {
  expect(authenticatedSession(0, { ...alice, validMs: 900 }).onHandshake('PLAIN', 765)).toBe(ErrorCode.NONE);
  expect(authenticatedSession(500).onHandshake('PLAIN', 425)).toBe(ErrorCode.NONE);
  expect(authenticatedSession(500).onHandshake('PLAIN', 10)).toBe(ErrorCode.ILLEGAL_SASL_STATE);
});

test.each<[string, (session: SaslSession) => unknown]>([
  ['a token without a handshake', (session) => expect(session.onMessage()).toBe(false)],
  ['a second handshake', (session) => [1000, 1001].map((now) => session.onHandshake('PLAIN', now))],
  ['wrong credentials', (session) => session.onFailed()],
  ['expired credentials', (session) => session.onSucceeded({ ...alice, validMs: 0 }, 1000)],
])('an authenticated session ends after %s', (_, act) => {
  const session = authenticatedSession();
  act(session);
  expect([session.hasFailed, session.isAuthenticated(2000)]).toEqual([true, false]);
});

test.each([
  ['PLAIN', true],
  ['OAUTHBEARER', false],
])('only an enabled mechanism starts an exchange: %s', (mechanism, isEnabled) => {
  const session = new SaslSession({ mechanisms: ['PLAIN'], maxReauthMs: () => 0 });
  session.onHandshake(mechanism, 0);
  expect([session.onMessage(), session.hasFailed, session.isAuthenticated(0)]).toEqual([isEnabled, !isEnabled, false]);
});

test('the interval between authentications counts from the latest one', () => {
  const session = authenticatedSession(500);
  session.onSucceeded(alice, 9000);
  expect([9249, 9250].map((now) => session.onHandshake('PLAIN', now))).toEqual([
    ErrorCode.ILLEGAL_SASL_STATE,
    ErrorCode.NONE,
  ]);
  expect(session).toMatchObject({ ...alice, mechanism: 'PLAIN' });
});
