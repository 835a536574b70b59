import { AclOperationCode, AclPatternType, AclPermissionType, AclResourceType } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { aclMatcher, type AclFilter } from './acl-filter.ts';

const any = { principalFilter: null, hostFilter: null, operation: 1, permissionType: 1 };
const acl = { id: '', principal: 'User:alice', host: '*', operation: 3, permissionType: 3 };
const patterns = [
  ['LITERAL', 'orders'],
  ['LITERAL', '*'],
  ['PREFIXED', 'ord'],
  ['PREFIXED', 'orders'],
  ['LITERAL', 'other'],
] as const;

function found(patternType: keyof typeof AclPatternType, name: string | null, rest: Partial<AclFilter> = {}): string[] {
  const matches = aclMatcher({
    ...any,
    resourceTypeFilter: AclResourceType.TOPIC,
    resourceNameFilter: name,
    patternTypeFilter: AclPatternType[patternType],
    ...rest,
  });
  return patterns
    .filter(([type, resourceName]) =>
      matches?.({ ...acl, resourceType: AclResourceType.TOPIC, patternType: AclPatternType[type], resourceName }),
    )
    .map(([type, resourceName]) => `${type} ${resourceName}`);
}

test('the pattern type of a filter determines how its resource name is matched', () => {
  expect(found('LITERAL', 'orders')).toEqual(['LITERAL orders']);
  expect(found('PREFIXED', 'orders')).toEqual(['PREFIXED orders']);
  expect(found('ANY', 'orders')).toEqual(['LITERAL orders', 'PREFIXED orders']);
  expect(found('MATCH', 'orders')).toEqual(['LITERAL orders', 'LITERAL *', 'PREFIXED ord', 'PREFIXED orders']);
  expect(found('LITERAL', null)).toEqual(['LITERAL orders', 'LITERAL *', 'LITERAL other']);
  expect(found('MATCH', null)).toHaveLength(patterns.length);
});

test('principal, host, resource type and permission type must match exactly unless they are wildcards', () => {
  expect(found('LITERAL', 'orders', { principalFilter: 'User:alice', operation: 3 })).toHaveLength(1);
  expect(found('LITERAL', 'orders', { principalFilter: 'User:bob' })).toEqual([]);
  expect(found('LITERAL', 'orders', { hostFilter: '10.0.0.1' })).toEqual([]);
  expect(found('LITERAL', 'orders', { resourceTypeFilter: AclResourceType.GROUP })).toEqual([]);
  expect(found('LITERAL', 'orders', { permissionType: 2 })).toEqual([]);
});

test('an ACL filter with an unknown enum value is reported as invalid instead of matching nothing', () => {
  expect(
    aclMatcher({ ...any, resourceTypeFilter: 99, resourceNameFilter: null, patternTypeFilter: 1 }),
  ).toBeUndefined();
});

test.each([
  [{ operation: AclOperationCode.WRITE }, 0],
  [{ resourceTypeFilter: AclResourceType.ANY }, 1],
  [{ hostFilter: '*' }, 1],
  [{ permissionType: AclPermissionType.ALLOW }, 1],
])('the filter %j matches %i ACLs that allow READ', (filter, count) => {
  expect(found('LITERAL', 'orders', filter)).toHaveLength(count);
});

test.each(['patternTypeFilter', 'operation', 'permissionType'])('a filter with an unknown %s is invalid', (field) => {
  const filter = {
    ...any,
    resourceTypeFilter: AclResourceType.ANY,
    resourceNameFilter: null,
    patternTypeFilter: AclPatternType.ANY,
  };
  expect(aclMatcher({ ...filter, [field]: 99 })).toBeUndefined();
});
