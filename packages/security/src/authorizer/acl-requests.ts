/**
 * What brokers and controllers answer alike to requests about access control lists: all of it where there is no
 * authorizer (tools that copy ACLs know SECURITY_DISABLED), and the descriptions.
 */
import type { AclImage } from '@tidelog/metadata';
import { ErrorCode, lazyList, type DescribeAcls, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource, type AuthorizationContext, type Authorizer, type Operation } from './authorizer.ts';
import { aclMatcher, type AclFilter } from './core/acl-filter.ts';

export interface AclRejection {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
}

/** Why a request about ACLs is not served at all; undefined when it is. */
export function rejectAclRequest(
  authorizer: Authorizer,
  context: AuthorizationContext,
  operation: Operation,
): AclRejection | undefined {
  if (authorizer.allowsAll) {
    const errorMessage = 'No Authorizer is configured: set authorizer.class.name on brokers and controllers.';
    return { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage };
  }
  if (authorizer.authorize(context, operation, clusterResource)) return undefined;
  const errorMessage = `${context.principal} is not allowed ${operation} on the cluster.`;
  return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage };
}

export interface DescribeAclsDeps {
  readonly authorizer: Authorizer;
  readonly acls: () => Iterable<AclImage>;
}

type Response = ResponseInputOf<typeof DescribeAcls>;

export function answerDescribeAcls(
  { authorizer, acls }: DescribeAclsDeps,
  filter: AclFilter,
  context: AuthorizationContext,
): Response {
  const rejected = rejectAclRequest(authorizer, context, 'DESCRIBE');
  if (rejected !== undefined) return { ...rejected, resources: [] };
  const isWanted = aclMatcher(filter);
  if (isWanted === undefined) return { ...unknownFilter, resources: [] };
  const byPattern = new Map<string, AclImage[]>();
  for (const acl of acls()) {
    if (!isWanted(acl)) continue;
    const pattern = `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`;
    const known = byPattern.get(pattern);
    if (known === undefined) byPattern.set(pattern, [acl]);
    else known.push(acl);
  }
  const resources = lazyList([...byPattern.values()], (entries) => {
    const { resourceType = 0, resourceName = '', patternType = 0 } = entries[0] ?? {};
    return { resourceType, resourceName, patternType, acls: entries };
  });
  return { errorCode: ErrorCode.NONE, errorMessage: null, resources };
}

export const unknownFilter: AclRejection = {
  errorCode: ErrorCode.INVALID_REQUEST,
  errorMessage: 'The filter has a resource type, pattern type, operation or permission type that is not known here.',
};
