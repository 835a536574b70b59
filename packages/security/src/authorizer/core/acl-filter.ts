/**
 * ACL filter matching for DescribeAcls and DeleteAcls. A null resource name, principal or host matches any value.
 *
 * The pattern type determines how the resource name is matched. LITERAL and PREFIXED select ACLs with exactly that
 * pattern type and name, ANY selects both, and MATCH selects every ACL that applies to a resource with that name.
 */
import type { AclImage } from '@tidelog/metadata';
import {
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  aclCodeName,
  type DescribeAcls,
  type RequestOf,
} from '@tidelog/protocol';
import { wildcard } from './acl-patterns.ts';

export type AclFilter = RequestOf<typeof DescribeAcls>;

/** Returns a predicate that tests ACLs against the filter, or undefined if the filter has an unknown code. */
export function aclMatcher(filter: AclFilter): ((acl: AclImage) => boolean) | undefined {
  const { resourceTypeFilter: type, principalFilter: principal, hostFilter: host, operation, permissionType } = filter;
  const isKnown =
    aclCodeName(AclResourceType, type) !== undefined &&
    aclCodeName(AclPatternType, filter.patternTypeFilter) !== undefined &&
    aclCodeName(AclOperationCode, operation) !== undefined &&
    aclCodeName(AclPermissionType, permissionType) !== undefined;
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
