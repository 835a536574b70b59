import { expect, test } from 'vitest';
import { rejectionOf, type AdminRequest } from './guard.ts';

const isToken = (text: string): boolean => text === 'secret';

function judged(request: Partial<AdminRequest>, isToken?: (text: string) => boolean): string {
  const whole = { host: 'localhost:8090', origin: undefined, site: undefined, token: undefined, ...request };
  return rejectionOf(whole, isToken)?.title ?? 'allowed';
}

test.each(['localhost:8090', '127.0.0.1:8090', '[::1]:8090', 'localhost'])(
  'requests for the loopback host %s are allowed',
  (host) => {
    expect(judged({ host })).toBe('allowed');
    expect(judged({ host, origin: `http://${host}`, site: 'same-origin' })).toBe('allowed');
  },
);

test('requests for other host names are rejected without a token, which prevents DNS rebinding', () => {
  expect(judged({ host: 'evil.example:8090' })).toBe('UNKNOWN_HOST');
  expect(judged({ host: '127.0.0.1.evil.example' })).toBe('UNKNOWN_HOST');
  expect(judged({ host: undefined })).toBe('UNKNOWN_HOST');
});

test('requests from another site or port are rejected even with a valid token', () => {
  expect(judged({ origin: 'http://evil.example' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'null' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'http://localhost:3000' })).toBe('OTHER_ORIGIN');
  expect(judged({ site: 'cross-site' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'http://evil.example', token: 'secret' }, isToken)).toBe('OTHER_ORIGIN');
});

test('when a token is configured, any host name is allowed and the token is required', () => {
  expect(judged({ host: 'kafka.example', token: 'secret' }, isToken)).toBe('allowed');
  expect(judged({ token: 'wrong' }, isToken)).toBe('TOKEN_REQUIRED');
  expect(judged({}, isToken)).toBe('TOKEN_REQUIRED');
});
