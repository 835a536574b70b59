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

test('an ACL is created for every combination of principal, host, operation and resource', () => {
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

test('--producer and --consumer expand to the ACLs that those clients need', () => {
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
  ['specify a principal', { topic: ['t'] }],
  ['--deny-host requires', { allowPrincipal: ['a'], denyHost: ['10.0.0.1'], topic: ['t'] }],
  ['--allow-host requires', { denyPrincipal: ['a'], allowHost: ['10.0.0.1'], topic: ['t'] }],
  ['specify a resource', { allowPrincipal: ['a'] }],
  ['invalid --operation "Reed"', { allowPrincipal: ['a'], topic: ['t'], operation: ['Reed'] }],
  ['--consumer requires --group', { allowPrincipal: ['a'], topic: ['t'], consumer: true }],
  ['must be literal or prefixed', { allowPrincipal: ['a'], topic: ['t'], resourcePatternType: 'match' }],
])('%s', (message, flags) => {
  expect(() => lines(flags)).toThrow(message);
});

test('resource options become ACL filters, and omitting them matches all ACLs', () => {
  expect(filtersOf(nothing)).toEqual([{}]);
  expect(filtersOf({ ...nothing, topic: ['t'], cluster: true, resourcePatternType: 'match' })).toEqual([
    { resourceType: 'TOPIC', resourceName: 't', patternType: 'MATCH' },
    { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', patternType: 'MATCH' },
  ]);
});
