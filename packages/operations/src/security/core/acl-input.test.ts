import { expect, test } from 'vitest';
import { parseHost, parsePrincipal } from './acl-input.ts';

test('a principal that a client can have is accepted', () => {
  expect(['alice', 'User:a:b', 'User:*'].map(parsePrincipal)).toEqual(['User:alice', 'User:a:b', 'User:*']);
});

test.each(['user:alice', 'Group:ops', 'User:', 'User: alice', 'alice '])('the principal %j is rejected', (text) => {
  expect(() => parsePrincipal(text)).toThrow(/matches no client|space/);
});

test.each(['*', '10.0.0.7', '10.0.0.0/8', '::1', '2001:db8::/32', 'fe80::1%eth0'])(
  'the host %s is accepted',
  (text) => {
    expect(parseHost(text)).toBe(text);
  },
);

test.each(['localhost', '10.0.0.300', '10.0.0', '010.0.0.1', '10.0.0.*', '10.0.0.7:9092', 'cafe'])(
  'the host %s is rejected',
  (text) => {
    expect(() => parseHost(text)).toThrow('matches no client');
  },
);
