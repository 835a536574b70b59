import { modelSeeds, SeededRandom } from '@tidelog/base';
import type { AclImage } from '@tidelog/metadata';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { Operation, ResourceType } from '../authorizer.ts';
import { AclRules } from './acl-rules.ts';
import { canonicalHost } from './hosts.ts';
import type { Requester } from './decision-cache.ts';

let lastId = 0;

/** Parses an ACL written as `ALLOW User:alice READ from * on PREFIXED orders`. */
function acl(text: string, type: ResourceType = 'TOPIC'): AclImage {
  const [permission = '', principal = '', operation = '', , host = '', , pattern = '', resourceName = ''] =
    text.split(' ');
  return {
    id: String(++lastId),
    resourceType: AclResourceType[type],
    resourceName,
    patternType: AclPatternType[pattern as 'LITERAL'],
    principal,
    host,
    operation: AclOperationCode[operation as 'READ'],
    permissionType: AclPermissionType[permission as 'ALLOW'],
  };
}

function rulesOf(acls: readonly AclImage[], allowEveryoneIfNoAclFound = false): AclRules {
  const rules = new AclRules({ allowEveryoneIfNoAclFound });
  for (const one of acls) rules.set(one.id, one);
  return rules;
}

const alice: Requester = { principal: 'User:alice', host: '10.0.0.1' };

test.each<[string, readonly string[], Operation, string, boolean]>([
  ['access is denied when there are no ACLs', [], 'READ', 'orders', false],
  ['a literal ACL matches the exact name', ['ALLOW User:alice READ from * on LITERAL orders'], 'READ', 'orders', true],
  ['a literal ACL is not a prefix', ['ALLOW User:alice READ from * on LITERAL orders'], 'READ', 'orders-eu', false],
  ['a prefixed ACL matches a longer name', ['ALLOW User:alice READ from * on PREFIXED ord'], 'READ', 'orders', true],
  [
    'a prefixed ACL matches the prefix itself',
    ['ALLOW User:alice READ from * on PREFIXED orders'],
    'READ',
    'orders',
    true,
  ],
  [
    'a prefix longer than the name does not match',
    ['ALLOW User:alice READ from * on PREFIXED orders-'],
    'READ',
    'orders',
    false,
  ],
  ['the literal * matches every name', ['ALLOW User:alice READ from * on LITERAL *'], 'READ', 'orders', true],
  ['* in a prefixed ACL is not a wildcard', ['ALLOW User:alice READ from * on PREFIXED *'], 'READ', 'a', false],
  ['User:* matches every principal', ['ALLOW User:* READ from * on LITERAL orders'], 'READ', 'orders', true],
  [
    'an ACL for another principal does not match',
    ['ALLOW User:alicea READ from * on LITERAL orders'],
    'READ',
    'orders',
    false,
  ],
  ['ALL matches every operation', ['ALLOW User:alice ALL from * on LITERAL orders'], 'ALTER_CONFIGS', 'orders', true],
  [
    'an ACL for another host does not match',
    ['ALLOW User:alice READ from 10.0.0.2 on LITERAL orders'],
    'READ',
    'orders',
    false,
  ],
  [
    'an ACL for the client host matches',
    ['ALLOW User:alice READ from 10.0.0.1 on LITERAL orders'],
    'READ',
    'orders',
    true,
  ],
  ['WRITE implies DESCRIBE', ['ALLOW User:alice WRITE from * on LITERAL orders'], 'DESCRIBE', 'orders', true],
  ['CREATE does not imply DESCRIBE', ['ALLOW User:alice CREATE from * on LITERAL orders'], 'DESCRIBE', 'orders', false],
  [
    'ALTER_CONFIGS implies DESCRIBE_CONFIGS',
    ['ALLOW User:alice ALTER_CONFIGS from * on LITERAL orders'],
    'DESCRIBE_CONFIGS',
    'orders',
    true,
  ],
  [
    'a wildcard DENY overrides a literal ALLOW',
    ['ALLOW User:alice READ from * on LITERAL orders', 'DENY User:* READ from * on LITERAL *'],
    'READ',
    'orders',
    false,
  ],
  [
    'a prefixed DENY overrides a literal ALLOW',
    ['ALLOW User:alice READ from * on LITERAL orders', 'DENY User:alice ALL from * on PREFIXED o'],
    'READ',
    'orders',
    false,
  ],
  [
    'denying READ does not deny DESCRIBE',
    ['ALLOW User:alice DESCRIBE from * on LITERAL orders', 'DENY User:alice READ from * on LITERAL orders'],
    'DESCRIBE',
    'orders',
    true,
  ],
])('%s', (_, acls, operation, name, isAllowed) => {
  const rules = rulesOf(acls.map((text) => acl(text)));
  expect(rules.decide(alice, operation, { type: 'TOPIC', name }).isAllowed).toBe(isAllowed);
  expect(rules.decide(alice, operation, { type: 'GROUP', name }).isAllowed).toBe(false);
});

test('an IPv4-mapped IPv6 address is normalized to the IPv4 address', () => {
  expect(['::ffff:10.0.0.1', '::FFFF:10.0.0.1', '10.0.0.1'].map(canonicalHost)).toEqual(Array(3).fill('10.0.0.1'));
});

test('different spellings of an IPv6 address match the same ACL', () => {
  const rules = rulesOf([acl('DENY User:alice READ from 2001:DB8::1 on LITERAL *')], true);
  const from = (host: string): boolean =>
    rules.decide({ principal: 'User:alice', host }, 'READ', { type: 'TOPIC', name: 'a' }).isAllowed;
  expect(from('2001:db8:0:0:0:0:0:1')).toBe(false);
  expect(from('2001:db8:0:0:0:0:0:2')).toBe(false);
  expect(
    rulesOf([acl('ALLOW User:alice READ from ::1 on LITERAL *')]).decide(
      { principal: 'User:alice', host: '0:0:0:0:0:0:0:1' },
      'READ',
      { type: 'TOPIC', name: 'a' },
    ).isAllowed,
  ).toBe(true);
});

const principals = ['User:alice', 'User:bob', 'User:*'];
const hosts = ['*', '10.0.0.1', '10.0.0.2'];
const names = ['a', 'ab', 'abc', 'b', 'ba', '*'];
const operations = ['READ', 'WRITE', 'DESCRIBE', 'ALTER_CONFIGS', 'DESCRIBE_CONFIGS', 'CREATE'] as const;

/** Reference implementation of Kafka's documented authorization rules, by linear search. */
function isAllowedByModel(
  acls: readonly AclImage[],
  { who, operation, name }: { readonly who: Requester; readonly operation: Operation; readonly name: string },
  allowEveryone: boolean,
): boolean {
  const about = acls.filter(({ patternType, resourceName }) =>
    patternType === AclPatternType.PREFIXED
      ? name.startsWith(resourceName)
      : resourceName === name || resourceName === '*',
  );
  const matching = about.filter(
    ({ principal, host }) =>
      (principal === who.principal || principal === 'User:*') && (host === who.host || host === '*'),
  );
  const permits = (wanted: Operation, permissionType: number): boolean =>
    matching.some(
      (one) =>
        one.permissionType === permissionType &&
        (one.operation === AclOperationCode[wanted] || one.operation === AclOperationCode.ALL),
    );
  if (permits(operation, AclPermissionType.DENY)) return false;
  const implying: Partial<Record<Operation, readonly Operation[]>> = {
    DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
    DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
  };
  const enough = [operation, ...(implying[operation] ?? [])];
  if (enough.some((one) => permits(one, AclPermissionType.ALLOW))) return true;
  return allowEveryone && about.length === 0;
}

test.each(modelSeeds(12))('decisions match the reference model as ACLs are added and removed (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const one = <T>(list: readonly T[]): T => list[random.below(list.length)]!;
  const allowEveryone = random.below(3) === 0;
  const rules = rulesOf([], allowEveryone);
  let acls: readonly AclImage[] = [];
  for (let step = 0; step < 40; step++) {
    if (acls.length > 0 && random.below(3) === 0) {
      const removed = one(acls);
      acls = acls.filter((other) => other !== removed);
      rules.set(removed.id, undefined);
    } else {
      const permission = random.below(3) === 0 ? 'DENY' : 'ALLOW';
      const pattern = random.below(2) === 0 ? 'LITERAL' : 'PREFIXED';
      const operation = one([...operations, 'ALL']);
      const added = acl(`${permission} ${one(principals)} ${operation} from ${one(hosts)} on ${pattern} ${one(names)}`);
      acls = [...acls, added];
      rules.set(added.id, added);
    }
    const who = { principal: one(principals.slice(0, 2)), host: one(hosts.slice(1)) };
    const wrong: string[] = [];
    for (const operation of operations) {
      const byModel = (name: string): boolean => isAllowedByModel(acls, { who, operation, name }, allowEveryone);
      for (const name of [...names, 'abcd', 'c']) {
        const { isAllowed } = rules.decide(who, operation, { type: 'TOPIC', name });
        if (isAllowed !== byModel(name)) wrong.push(`${operation} ${name}`);
      }
      // Trying each name from the ACLs, with and without a suffix that no ACL mentions, covers every way to match.
      const isAny = ['', ...names].some((name) => byModel(name) || byModel(`${name}~`));
      if (rules.decideAny(who, operation, 'TOPIC') !== isAny) wrong.push(`${operation} on any`);
    }
    expect(wrong).toEqual([]);
  }
});

test('a cached decision applies only to its own principal and host', () => {
  const rules = rulesOf([acl('ALLOW User:alice READ from 10.0.0.1 on LITERAL orders')]);
  const decide = (requester: Requester) => rules.decide(requester, 'READ', { type: 'TOPIC', name: 'orders' });
  const first = decide(alice);
  expect(decide(alice)).toBe(first);
  expect(decide({ ...alice, host: '10.0.0.2' }).isAllowed).toBe(false);
  expect(decide({ ...alice, principal: 'User:bob' }).isAllowed).toBe(false);
});
