import { ApiVersions, ErrorCode, Heartbeat, SaslAuthenticate, SaslHandshake } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LoginState } from './login-state.ts';

const alice = { principal: 'User:alice' };

function loggedIn(maxReauthMs = 0, login: { principal: string; validMs?: number } = alice): LoginState {
  const state = new LoginState({ mechanisms: ['PLAIN', 'SCRAM-SHA-512'], maxReauthMs: () => maxReauthMs });
  expect(state.onHandshake('PLAIN', 0)).toBe(ErrorCode.NONE);
  state.onSucceeded(login, 0);
  return state;
}

test('before the login nothing is served but what it takes, and not for ever', () => {
  const state = new LoginState({ mechanisms: ['PLAIN'], maxReauthMs: () => 0 });
  expect(state.rejectionOf(Heartbeat.key, 0)).toContain('has not logged in');
  for (const api of [ApiVersions, SaslHandshake, SaslAuthenticate])
    expect(state.rejectionOf(api.key, 0)).toBeUndefined();
  for (let i = 0; i < 16; i++) expect(state.rejectionOf(ApiVersions.key, 0)).toBeUndefined();
  expect(state.rejectionOf(ApiVersions.key, 0)).toContain('over 20 requests');
});

test('a session lasts as long as what was shown is valid, and no longer than connections.max.reauth.ms', () => {
  const lasts = (maxReauthMs: number, validMs?: number) => {
    const state = new LoginState({ mechanisms: ['PLAIN'], maxReauthMs: () => maxReauthMs });
    return state.onSucceeded(validMs === undefined ? alice : { ...alice, validMs }, 0);
  };
  expect([lasts(0), lasts(5000), lasts(0, 3000), lasts(5000, 3000), lasts(1000, 3000)]).toEqual([
    0, 5000, 3000, 3000, 1000,
  ]);
  expect(lasts(5000, 0)).toContain('not valid any more');
});

test('when the session has ended only a new login is served', () => {
  const state = loggedIn(5000);
  expect(state.rejectionOf(Heartbeat.key, 4999)).toBeUndefined();
  expect(state.rejectionOf(Heartbeat.key, 5000)).toContain('the session has ended');
  expect(state.rejectionOf(SaslHandshake.key, 6000)).toBeUndefined();
  expect(state.onHandshake('PLAIN', 6000)).toBe(ErrorCode.NONE);
  state.onSucceeded(alice, 6000);
  expect(state.rejectionOf(Heartbeat.key, 10_000)).toBeUndefined();
});

test('another login on the same connection keeps the user and the mechanism, and does not come within a second', () => {
  const early = loggedIn();
  expect(early.onHandshake('PLAIN', 999)).toBe(ErrorCode.ILLEGAL_SASL_STATE);
  expect(early.isOpen(999)).toBe(true);
  const otherUser = loggedIn();
  expect(otherUser.onHandshake('PLAIN', 1000)).toBe(ErrorCode.NONE);
  expect(otherUser.onSucceeded({ principal: 'User:bob' }, 1000)).toContain('belongs to User:alice');
  expect(otherUser.isOpen(1000)).toBe(false);
  const otherMechanism = loggedIn();
  expect(otherMechanism.onHandshake('SCRAM-SHA-512', 1000)).toBe(ErrorCode.ILLEGAL_SASL_STATE);
  expect(otherMechanism.rejectionOf(Heartbeat.key, 1000)).toContain('its login has failed');
});

test('a session has the limit of the mechanism that the client chose', () => {
  const maxReauthMs = (mechanism: string): number => (mechanism === 'PLAIN' ? 5000 : 0);
  const state = new LoginState({ mechanisms: ['SCRAM-SHA-512', 'PLAIN'], maxReauthMs });
  state.onHandshake('PLAIN', 0);
  expect(state.onSucceeded(alice, 0)).toBe(5000);
});

test('a session of less than a second can be renewed before it ends', () => {
  expect(loggedIn(0, { ...alice, validMs: 900 }).onHandshake('PLAIN', 765)).toBe(ErrorCode.NONE);
  expect(loggedIn(500).onHandshake('PLAIN', 425)).toBe(ErrorCode.NONE);
  expect(loggedIn(500).onHandshake('PLAIN', 10)).toBe(ErrorCode.ILLEGAL_SASL_STATE);
});
