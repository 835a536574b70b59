import { expect, test } from 'vitest';
import { aclsOf, filtersOf, type GrantFlags } from './acl-options.ts';

const nothing: GrantFlags = {
  topic: [],
  group: [],
  transactionalId: [],
  delegationToken: [],
  userPrincipal: [],
  resourcePatternType: 'literal',
  operation: [],
  allowPrincipal: [],
  denyPrincipal: [],
  allowHost: [],
  denyHost: [],
};

function lines(flags: Partial<GrantFlags>): string[] {
  return aclsOf({ ...nothing, ...flags }).map(
    ({ permission, principal, operation, host, patternType, resourceType, resourceName }) =>
      `${permission} ${principal} ${operation} ${host} ${patternType} ${resourceType} ${resourceName}`,
  );
}

test('principals, hosts, operations and resources in every combination', () => {
  const flags = { allowPrincipal: ['User:a', 'b'], operation: ['Read', 'DescribeConfigs'], topic: ['t'] };
  expect(lines({ ...flags, denyPrincipal: ['User:c'], denyHost: ['10.0.0.1'] })).toEqual([
    'ALLOW User:a READ * LITERAL TOPIC t',
    'ALLOW User:b READ * LITERAL TOPIC t',
    'DENY User:c READ 10.0.0.1 LITERAL TOPIC t',
    'ALLOW User:a DESCRIBE_CONFIGS * LITERAL TOPIC t',
    'ALLOW User:b DESCRIBE_CONFIGS * LITERAL TOPIC t',
    'DENY User:c DESCRIBE_CONFIGS 10.0.0.1 LITERAL TOPIC t',
  ]);
});

test('a producer and a consumer get what they need', () => {
  const who = { allowPrincipal: ['a'], topic: ['t'], resourcePatternType: 'prefixed' };
  expect(lines({ ...who, producer: true, idempotent: true, transactionalId: ['x'] })).toEqual([
    'ALLOW User:a WRITE * PREFIXED TOPIC t',
    'ALLOW User:a DESCRIBE * PREFIXED TOPIC t',
    'ALLOW User:a CREATE * PREFIXED TOPIC t',
    'ALLOW User:a WRITE * PREFIXED TRANSACTIONAL_ID x',
    'ALLOW User:a DESCRIBE * PREFIXED TRANSACTIONAL_ID x',
    'ALLOW User:a IDEMPOTENT_WRITE * LITERAL CLUSTER kafka-cluster',
  ]);
  expect(lines({ ...who, consumer: true, group: ['g'] })).toEqual([
    'ALLOW User:a READ * PREFIXED TOPIC t',
    'ALLOW User:a DESCRIBE * PREFIXED TOPIC t',
    'ALLOW User:a READ * PREFIXED GROUP g',
  ]);
});

test.each<[string, Partial<GrantFlags>]>([
  ['say who', { topic: ['t'] }],
  ['--deny-host needs', { allowPrincipal: ['a'], denyHost: ['10.0.0.1'], topic: ['t'] }],
  ['--allow-host needs', { denyPrincipal: ['a'], allowHost: ['10.0.0.1'], topic: ['t'] }],
  ['say what for', { allowPrincipal: ['a'] }],
  ['--operation is one of', { allowPrincipal: ['a'], topic: ['t'], operation: ['Reed'] }],
  ['say which --group', { allowPrincipal: ['a'], topic: ['t'], consumer: true }],
  ['literal or prefixed here', { allowPrincipal: ['a'], topic: ['t'], resourcePatternType: 'match' }],
])('%s', (message, flags) => {
  expect(() => lines(flags)).toThrow(message);
});

test('what to look for', () => {
  expect(filtersOf(nothing)).toEqual([{}]);
  expect(filtersOf({ ...nothing, topic: ['t'], cluster: true, resourcePatternType: 'match' })).toEqual([
    { resourceType: 'TOPIC', resourceName: 't', patternType: 'MATCH' },
    { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', patternType: 'MATCH' },
  ]);
});
