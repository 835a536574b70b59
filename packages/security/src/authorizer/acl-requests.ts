/**
 * ACL request handling shared by brokers and controllers: DescribeAcls, and the checks that precede every ACL request.
 * Without an authorizer the response is SECURITY_DISABLED, which tools that copy ACLs expect.
 */
import type { AclImage } from '@tidelog/metadata';
import { ErrorCode, lazyList, type DescribeAcls, type Rejection, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource, type AuthorizationContext, type Authorizer, type Operation } from './authorizer.ts';
import { aclMatcher, type AclFilter } from './core/acl-filter.ts';

/** Returns the error for an ACL request if authorization is disabled or the principal is denied, else undefined. */
export function rejectAclRequest(
  authorizer: Authorizer,
  context: AuthorizationContext,
  operation: Operation,
): Rejection | undefined {
  if (authorizer.allowsAll) {
    const errorMessage = 'No Authorizer is configured: set authorizer.class.name on brokers and controllers.';
    return { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage };
  }
  if (authorizer.authorize(context, operation, clusterResource)) return undefined;
  const errorMessage = `${context.principal} is not authorized to perform ${operation} on the cluster.`;
  return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage };
}

export interface DescribeAclsDeps {
  readonly authorizer: Authorizer;
  readonly acls: () => Iterable<AclImage>;
}

type Response = ResponseInputOf<typeof DescribeAcls>;

export function describeAclsResponse(
  { authorizer, acls }: DescribeAclsDeps,
  filter: AclFilter,
  context: AuthorizationContext,
): Response {
  const rejected = rejectAclRequest(authorizer, context, 'DESCRIBE');
  if (rejected !== undefined) return { ...rejected, resources: [] };
  const matches = aclMatcher(filter);
  if (matches === undefined) return { ...unknownFilter, resources: [] };
  const matching = [...acls()].filter(matches);
  const byPattern = Map.groupBy(matching, (acl) => `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`);
  const resources = lazyList([...byPattern.values()], (entries) => {
    const { resourceType = 0, resourceName = '', patternType = 0 } = entries[0] ?? {};
    return { resourceType, resourceName, patternType, acls: entries };
  });
  return { errorCode: ErrorCode.NONE, errorMessage: null, resources };
}

export const unknownFilter: Rejection = {
  errorCode: ErrorCode.INVALID_REQUEST,
  errorMessage: 'The ACL filter has an unknown resource type, pattern type, operation or permission type.',
};
