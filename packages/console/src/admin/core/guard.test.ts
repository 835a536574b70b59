import { expect, test } from 'vitest';
import { rejectionOf, type AdminRequest } from './guard.ts';

const isToken = (text: string): boolean => text === 'secret';

function judged(request: Partial<AdminRequest>, isToken?: (text: string) => boolean): string {
  const whole = { host: 'localhost:8090', origin: undefined, site: undefined, token: undefined, ...request };
  return rejectionOf(whole, isToken)?.title ?? 'allowed';
}

test.each(['localhost:8090', '127.0.0.1:8090', '[::1]:8090', 'localhost'])('%s is this machine', (host) => {
  expect(judged({ host })).toBe('allowed');
  expect(judged({ host, origin: `http://${host}`, site: 'same-origin' })).toBe('allowed');
});

test('a name that somebody has pointed at 127.0.0.1 is rejected: pages of its owner could read the answers', () => {
  expect(judged({ host: 'evil.example:8090' })).toBe('UNKNOWN_HOST');
  expect(judged({ host: '127.0.0.1.evil.example' })).toBe('UNKNOWN_HOST');
  expect(judged({ host: undefined })).toBe('UNKNOWN_HOST');
});

test('pages of other sites, and of other ports, are rejected whatever they know', () => {
  expect(judged({ origin: 'http://evil.example' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'null' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'http://localhost:3000' })).toBe('OTHER_ORIGIN');
  expect(judged({ site: 'cross-site' })).toBe('OTHER_ORIGIN');
  expect(judged({ origin: 'http://evil.example', token: 'secret' }, isToken)).toBe('OTHER_ORIGIN');
});

test('with a token any name will do, and nothing goes without it', () => {
  expect(judged({ host: 'kafka.example', token: 'secret' }, isToken)).toBe('allowed');
  expect(judged({ token: 'wrong' }, isToken)).toBe('TOKEN_REQUIRED');
  expect(judged({}, isToken)).toBe('TOKEN_REQUIRED');
});
