import { modelSeeds, SeededRandom } from '@tidelog/core';
import type { AclImage } from '@tidelog/metadata';
import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { Operation, ResourceType } from '../authorizer.ts';
import { AclRules } from './acl-rules.ts';
import { canonicalHost } from './canonical-host.ts';
import type { Requester } from './known-decisions.ts';

let lastId = 0;

/** `ALLOW User:alice READ from * on PREFIXED orders` */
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
  ['nothing is allowed where there is no ACL', [], 'READ', 'orders', false],
  ['an exact name', ['ALLOW User:alice READ from * on LITERAL orders'], 'READ', 'orders', true],
  ['a literal name is no prefix', ['ALLOW User:alice READ from * on LITERAL orders'], 'READ', 'orders-eu', false],
  ['a prefix', ['ALLOW User:alice READ from * on PREFIXED ord'], 'READ', 'orders', true],
  ['a prefix is itself a name', ['ALLOW User:alice READ from * on PREFIXED orders'], 'READ', 'orders', true],
  ['a prefix longer than the name', ['ALLOW User:alice READ from * on PREFIXED orders-'], 'READ', 'orders', false],
  ['all names', ['ALLOW User:alice READ from * on LITERAL *'], 'READ', 'orders', true],
  [
    'a prefixed star is a name that begins with one',
    ['ALLOW User:alice READ from * on PREFIXED *'],
    'READ',
    'a',
    false,
  ],
  ['all principals', ['ALLOW User:* READ from * on LITERAL orders'], 'READ', 'orders', true],
  ['another principal', ['ALLOW User:alicea READ from * on LITERAL orders'], 'READ', 'orders', false],
  ['all operations', ['ALLOW User:alice ALL from * on LITERAL orders'], 'ALTER_CONFIGS', 'orders', true],
  ['another host', ['ALLOW User:alice READ from 10.0.0.2 on LITERAL orders'], 'READ', 'orders', false],
  ['the host', ['ALLOW User:alice READ from 10.0.0.1 on LITERAL orders'], 'READ', 'orders', true],
  ['to write is to describe', ['ALLOW User:alice WRITE from * on LITERAL orders'], 'DESCRIBE', 'orders', true],
  ['to create is not', ['ALLOW User:alice CREATE from * on LITERAL orders'], 'DESCRIBE', 'orders', false],
  [
    'to alter configs is to describe them',
    ['ALLOW User:alice ALTER_CONFIGS from * on LITERAL orders'],
    'DESCRIBE_CONFIGS',
    'orders',
    true,
  ],
  [
    'denied for all outweighs allowed by name',
    ['ALLOW User:alice READ from * on LITERAL orders', 'DENY User:* READ from * on LITERAL *'],
    'READ',
    'orders',
    false,
  ],
  [
    'denied by prefix outweighs allowed by name',
    ['ALLOW User:alice READ from * on LITERAL orders', 'DENY User:alice ALL from * on PREFIXED o'],
    'READ',
    'orders',
    false,
  ],
  [
    'to be denied reading does not deny describing',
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

test('an IPv4 address is the same where IPv6 is spoken', () => {
  expect(['::ffff:10.0.0.1', '::FFFF:10.0.0.1', '10.0.0.1'].map(canonicalHost)).toEqual(Array(3).fill('10.0.0.1'));
});

test('an IPv6 address is one address however it is written', () => {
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

/** The rules as one reads them in Kafka's documentation, over a plain list. */
function isAllowedByTheBook(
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

test.each(modelSeeds(12))('answers as the rules read, while ACLs come and go (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const one = <T>(list: readonly T[]): T => list[random.below(list.length)]!;
  const allowEveryone = random.below(3) === 0;
  const rules = rulesOf([], allowEveryone);
  let acls: readonly AclImage[] = [];
  for (let step = 0; step < 40; step++) {
    if (acls.length > 0 && random.below(3) === 0) {
      const gone = one(acls);
      acls = acls.filter((other) => other !== gone);
      rules.set(gone.id, undefined);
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
      const byTheBook = (name: string): boolean => isAllowedByTheBook(acls, { who, operation, name }, allowEveryone);
      for (const name of [...names, 'abcd', 'c']) {
        const { isAllowed } = rules.decide(who, operation, { type: 'TOPIC', name });
        if (isAllowed !== byTheBook(name)) wrong.push(`${operation} ${name}`);
      }
      // Every name that could make a difference: the ones above, and each followed by something that nothing names.
      const isAny = ['', ...names].some((name) => byTheBook(name) || byTheBook(`${name}~`));
      if (rules.decideAny(who, operation, 'TOPIC') !== isAny) wrong.push(`${operation} on any`);
    }
    expect(wrong).toEqual([]);
  }
});
