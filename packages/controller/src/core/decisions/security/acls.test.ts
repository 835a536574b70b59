import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../../testing/core-harness.ts';
import { decideCreateAcls, type CreateAclsRequest } from './create-acls.ts';
import { decideDeleteAcls } from './delete-acls.ts';
import { decideUpdateFeatures } from '../update-features.ts';

type Creation = CreateAclsRequest['creations'][number];

const valid: Creation = {
  resourceType: 2,
  resourceName: 'orders',
  resourcePatternType: 3,
  principal: 'User:alice',
  host: '*',
  operation: 3,
  permissionType: 3,
};

const filter = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'orders',
  patternTypeFilter: 3,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

function create(harness: CoreHarness, creations: readonly Partial<Creation>[]): number[] {
  const request = { creations: creations.map((creation) => ({ ...valid, ...creation })) };
  return harness.decide((context) => decideCreateAcls(context, request)).results.map(({ errorCode }) => errorCode);
}

test('CreateAcls does not add a duplicate ACL, within one request or across requests', () => {
  const harness = new CoreHarness();
  expect(create(harness, [{}, {}, { operation: 4 }])).toEqual([0, 0, 0]);
  expect(create(harness, [{}])).toEqual([0]);
  expect(harness.state.image.acls.size).toBe(2);
});

test.each<[string, Partial<Creation>, ErrorCode]>([
  ['resource type ANY', { resourceType: 1 }, ErrorCode.INVALID_REQUEST],
  ['pattern type MATCH', { resourcePatternType: 2 }, ErrorCode.INVALID_REQUEST],
  ['operation ANY', { operation: 1 }, ErrorCode.INVALID_REQUEST],
  ['an unknown operation', { operation: 77 }, ErrorCode.INVALID_REQUEST],
  ['permission type ANY', { permissionType: 1 }, ErrorCode.INVALID_REQUEST],
  ['an empty resource name', { resourceName: '' }, ErrorCode.INVALID_REQUEST],
  ['an invalid cluster resource name', { resourceType: 4, resourceName: 'mine' }, ErrorCode.INVALID_REQUEST],
  ['a principal without a type', { principal: 'alice' }, ErrorCode.INVALID_REQUEST],
  ['a malformed CIDR host range', { host: 'ten/8' }, ErrorCode.INVALID_REQUEST],
])('CreateAcls rejects %s', (_, creation, error) => {
  const harness = new CoreHarness();
  expect(create(harness, [creation, {}])).toEqual([error, 0]);
  expect(harness.state.image.acls.size).toBe(1);
});

test('a CIDR host range requires metadata.version 4.4-IV1, and then prevents a downgrade', () => {
  const harness = new CoreHarness();
  const update = (maxVersionLevel: number, upgradeType: number, voterIds: number[] = []): number | undefined => {
    const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel, upgradeType, allowDowngrade: false }];
    const request = { timeoutMs: 0, validateOnly: false, featureUpdates };
    return harness.decide((context) => decideUpdateFeatures({ ...context, voterIds }, request, 2)).errorCode;
  };
  expect(update(30, 2)).toBe(ErrorCode.NONE);
  expect(create(harness, [{ host: '10.0.0.0/8' }])).toEqual([ErrorCode.UNSUPPORTED_VERSION]);
  expect(update(32, 1, [7]), 'voter 7 has not registered').toBe(ErrorCode.INVALID_UPDATE_VERSION);
  expect(update(32, 1)).toBe(ErrorCode.NONE);
  expect(create(harness, [{ host: '10.0.0.0/8' }])).toEqual([ErrorCode.NONE]);
  expect(update(31, 2)).toBe(ErrorCode.INVALID_UPDATE_VERSION);
});

test('an ACL that matches two filters is deleted once and reported for both', () => {
  const harness = new CoreHarness();
  create(harness, [{}, { resourceName: 'other' }]);
  const filters = [filter, { ...filter, patternTypeFilter: 2 }, { ...filter, operation: 99 }];
  const { filterResults } = harness.decide((context) => decideDeleteAcls(context, { filters }));
  expect(filterResults.map(({ errorCode, matchingAcls }) => [errorCode, matchingAcls.length])).toEqual([
    [0, 1],
    [0, 1],
    [ErrorCode.INVALID_REQUEST, 0],
  ]);
  expect([...harness.state.image.acls.values()].map(({ resourceName }) => resourceName)).toEqual(['other']);
});

const ofUsers = (length: number): Partial<Creation>[] => Array.from({ length }, (_, i) => ({ principal: `User:${i}` }));

test('CreateAcls rejects the whole request if it would add more than 10,000 ACLs', () => {
  const harness = new CoreHarness();
  expect(new Set(create(harness, ofUsers(10_001)))).toEqual(new Set([ErrorCode.POLICY_VIOLATION]));
  expect(harness.state.image.acls.size).toBe(0);
  create(harness, ofUsers(10_000));
  create(harness, ofUsers(10_001));
  expect(harness.state.image.acls.size).toBe(10_001);
});

test('DeleteAcls rejects the whole request if it has too many filters or matches', () => {
  const harness = new CoreHarness();
  create(harness, ofUsers(10_000));
  const remove = (length: number, resourceNameFilter: string): number[] => {
    const filters = Array.from({ length }, () => ({ ...filter, resourceNameFilter }));
    const { filterResults } = harness.decide((context) => decideDeleteAcls(context, { filters }));
    return [...new Set(filterResults.map(({ errorCode }) => errorCode))];
  };
  expect(remove(1001, 'absent')).toEqual([ErrorCode.POLICY_VIOLATION]);
  expect(remove(2, 'orders')).toEqual([ErrorCode.POLICY_VIOLATION]);
  expect(harness.state.image.acls.size).toBe(10_000);
  expect(remove(1, 'orders')).toEqual([ErrorCode.NONE]);
  expect(harness.state.image.acls.size).toBe(0);
});
