import { expect, test } from 'vitest';
import { bearerMessage, readBearerMessage } from './oauthbearer.ts';
import { checkPlain, plainMessage } from './plain.ts';

const users = {
  passwordOf: (user: string) => ({ alice: 'secret', empty: '' })[user],
  isSame: (one: string, other: string) => one === other,
};
const check = (text: string) => checkPlain(users, Buffer.from(text));

test('PLAIN authenticates only a known user with the correct password', () => {
  expect(checkPlain(users, plainMessage('alice', 'secret'))).toMatchObject({ principal: 'User:alice' });
  expect(check('alice\0alice\0secret')).toMatchObject({ principal: 'User:alice' });
  expect(check('\0alice\0Secret')).toMatchObject({ kind: 'failed', detail: 'invalid password' });
  expect(check('\0bob\0secret')).toMatchObject({ kind: 'failed', detail: 'unknown user for PLAIN' });
  for (const text of ['', 'alice', '\0alice', '\0alice\0', '\0\0secret', '\0empty\0', '\0alice\0secret\0']) {
    expect(check(text)).toMatchObject({ kind: 'failed' });
  }
});

test('an authorization ID that differs from the user name is rejected (CVE-2017-12610)', () => {
  expect(check('admin\0alice\0secret')).toMatchObject({ kind: 'failed', user: 'alice' });
});

test('OAUTHBEARER accepts messages with extensions and rejects malformed ones', () => {
  const read = (text: string) => readBearerMessage(Buffer.from(text));
  expect(readBearerMessage(bearerMessage('a.b.c'))).toEqual({ token: 'a.b.c', authorizationId: '' });
  expect(readBearerMessage(bearerMessage('a.b.c', { traceId: '1', oauth: '2' }))?.token).toBe('a.b.c');
  expect(read('n,a=alice,\x01auth=bearer a.b.c\x01\x01')).toEqual({ token: 'a.b.c', authorizationId: 'alice' });
  for (const text of [
    '',
    'n,,',
    'n,a=alice\x01auth=Bearer a.b.c\x01\x01',
    'n,,\x01auth=Bearer a.b.c\x01\x01more',
    'n,,\x01auth=x auth=Bearer a.b.c\x01\x01',
    'n,,\x01\x01',
    'n,,\x01auth=Bearer a.b.c\x01',
    'p,,\x01auth=Bearer a.b.c\x01\x01',
    'n,,\x01auth=Basic abc\x01\x01',
    'n,,\x01auth=Bearer a.b.c\x01auth=Bearer d.e.f\x01\x01',
    'n,,\x01auth=Bearer a b\x01\x01',
  ]) {
    expect(read(text)).toBeUndefined();
  }
  expect(read(`n,,${'\x01auth=Bearer a'.repeat(40_000)}`)).toBeUndefined();
});
