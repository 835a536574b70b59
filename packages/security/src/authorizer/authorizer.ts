/**
 * The authorization interface used by brokers and controllers. A request handler passes the operation and the resource,
 * and the authorizer allows or denies it. As in Kafka, everything is allowed if no authorizer is configured. Operations
 * and resource types have Kafka's names.
 */
import { authorizedBits, type AclOperation } from '@tidelog/protocol';

export type Operation = AclOperation;

export type ResourceType = 'TOPIC' | 'GROUP' | 'CLUSTER' | 'TRANSACTIONAL_ID' | 'DELEGATION_TOKEN' | 'USER';

export interface Resource {
  readonly type: ResourceType;
  readonly name: string;
}

/** The request properties that an authorizer needs. `RequestContext` in @tidelog/net satisfies this interface. */
export interface AuthorizationContext {
  /** The authenticated principal, for example `User:alice`. */
  readonly principal: string;
  readonly remoteAddress: string;
  readonly listenerName: string;
}

/**
 * The reason for an authorization check: `access` to a resource that the request names, or to `filter` a list of
 * resources down to the visible ones. Only `access` checks are written to the audit log.
 */
export type Purpose = 'access' | 'filter';

export interface Authorizer {
  /** True if authorization is disabled, so that hot paths can skip their checks. */
  readonly allowsAll: boolean;
  /** Returns whether the principal may perform the operation on the resource. `purpose` defaults to `access`. */
  authorize(context: AuthorizationContext, operation: Operation, resource: Resource, purpose?: Purpose): boolean;
  /** Returns whether the operation is allowed on at least one resource of this type, whether or not it exists. */
  authorizeAny(context: AuthorizationContext, operation: Operation, type: ResourceType): boolean;
}

export const clusterResource = { type: 'CLUSTER', name: 'kafka-cluster' } as const;

/** The authorizer of a node that does not set `authorizer.class.name`. */
export const allowAll: Authorizer = { allowsAll: true, authorize: () => true, authorizeAny: () => true };

interface DescribedResource extends Resource {
  readonly type: 'TOPIC' | 'GROUP' | 'CLUSTER';
}

/** Returns the `authorizedOperations` bit field of a describe response: one bit per operation that is allowed. */
export function authorizedOperations(
  authorizer: Authorizer,
  context: AuthorizationContext,
  resource: DescribedResource,
): number {
  const may = (operation: Operation): boolean =>
    authorizer.allowsAll || authorizer.authorize(context, operation, resource, 'filter');
  // Report no cluster operations to a client without DESCRIBE on the cluster. For topics and groups, the caller has
  // already checked DESCRIBE.
  return resource.type === 'CLUSTER' && !may('DESCRIBE') ? 0 : authorizedBits(resource.type, may);
}
