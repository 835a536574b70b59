import { expect, test } from 'vitest';
import { principalMapping } from './principal-mapping.ts';

const alice = 'CN=Alice,OU=Billing,O=Acme,C=DE';

test.each([
  ['DEFAULT', alice],
  ['RULE:^CN=(.*?),OU=Billing.*$/$1/', 'Alice'],
  ['RULE:^CN=(.*?),OU=Billing.*$/$1/L, DEFAULT', 'alice'],
  ['RULE:^CN=(.*?),OU=Sales.*$/$1/, RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/U', 'ALICE@BILLING'],
  ['RULE:^CN=(.*?),OU=Sales.*$/$1/,DEFAULT', alice],
  // A pattern must match the whole name, and a slash in a rule can be escaped with a backslash.
  [String.raw`RULE:CN=Alice/x/,RULE:^CN=(\w+).*$/$1\/it/`, 'Alice/it'],
  ['RULE:^CN=(.*?),OU=Sales.*$/$1/', undefined],
])('%s', (rules, name) => {
  expect(principalMapping(rules)(alice)).toBe(name);
});

test.each(['default', 'RULE:^CN=(.*?),OU=$/$1', 'DEFAULT RULE:a/b/', 'RULE:(/a/'])(
  'rejects the invalid rule %s',
  (rules) => {
    expect(() => principalMapping(rules)).toThrow(/^ssl\.principal\.mapping\.rules: /);
  },
);

test('a pattern with Java-only regex syntax is rejected instead of falling through to the next rule', () => {
  for (const pattern of [String.raw`^CN=(\p{L}+),.*$`, String.raw`\ACN=(.*?),.*\z`, String.raw`CN=(\QAlice\E),.*`]) {
    expect(() => principalMapping(`RULE:${pattern}/$1/,DEFAULT`)).toThrow('Java-only');
  }
  expect(principalMapping(String.raw`RULE:^CN=(\w+)\\p$/$1/`)(String.raw`CN=a\p`)).toBe('a');
});
