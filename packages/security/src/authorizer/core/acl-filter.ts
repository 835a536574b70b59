/**
 * Which access control entries a filter is about, as DescribeAcls and DeleteAcls have it. A name that is null means
 * any. The pattern type says how a name is meant: LITERAL and PREFIXED find patterns that are written so, ANY both,
 * and MATCH all that apply to a resource of that name.
 */
import type { AclImage } from '@tidelog/metadata';
import {
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  aclWord,
  type DescribeAcls,
  type RequestOf,
} from '@tidelog/protocol';
import { wildcard } from './acl-patterns.ts';

export type AclFilter = RequestOf<typeof DescribeAcls>;

/** Says whether an entry matches; undefined where the filter has a code that nobody knows. */
export function aclMatcher(filter: AclFilter): ((acl: AclImage) => boolean) | undefined {
  const { resourceTypeFilter: type, principalFilter: principal, hostFilter: host, operation, permissionType } = filter;
  const isKnown =
    aclWord(AclResourceType, type) !== undefined &&
    aclWord(AclPatternType, filter.patternTypeFilter) !== undefined &&
    aclWord(AclOperationCode, operation) !== undefined &&
    aclWord(AclPermissionType, permissionType) !== undefined;
  if (!isKnown) return undefined;
  return (acl) =>
    (type === AclResourceType.ANY || type === acl.resourceType) &&
    (principal === null || principal === acl.principal) &&
    (host === null || host === acl.host) &&
    (operation === AclOperationCode.ANY || operation === acl.operation) &&
    (permissionType === AclPermissionType.ANY || permissionType === acl.permissionType) &&
    matchesPattern(filter, acl);
}

function matchesPattern({ patternTypeFilter: wanted, resourceNameFilter: name }: AclFilter, acl: AclImage): boolean {
  const { patternType, resourceName } = acl;
  const isAnyType = wanted === AclPatternType.ANY || wanted === AclPatternType.MATCH;
  if (!isAnyType && wanted !== patternType) return false;
  if (name === null || name === resourceName) return true;
  if (wanted !== AclPatternType.MATCH) return false;
  return patternType === AclPatternType.PREFIXED ? name.startsWith(resourceName) : resourceName === wildcard;
}
