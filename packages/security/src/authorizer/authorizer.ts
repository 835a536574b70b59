/**
 * The seam where permission is asked for, by brokers and controllers alike. A handler names what is about to be done to
 * what; an authorizer answers. Without one configured everything is allowed, as in Kafka. Names are Kafka's.
 */
import { authorizedBits, type AclOperation } from '@tidelog/protocol';

export type Operation = AclOperation;

export type ResourceType = 'TOPIC' | 'GROUP' | 'CLUSTER' | 'TRANSACTIONAL_ID' | 'DELEGATION_TOKEN' | 'USER';

export interface Resource {
  readonly type: ResourceType;
  readonly name: string;
}

/** What an authorizer may know of a request; net's RequestContext has all of it. */
export interface AuthorizationContext {
  /** Kafka's form: `User:alice`. */
  readonly principal: string;
  readonly remoteAddress: string;
  readonly listenerName: string;
}

/**
 * Why somebody asks: for `access` to what the request names, or to `filter` what is shown of many. Only a rejected
 * access is an attempt that an operator wants to hear of.
 */
export type Purpose = 'access' | 'filter';

export interface Authorizer {
  /** True when everything is allowed to everyone: lets a hot path skip the questions. */
  readonly allowsAll: boolean;
  /** The purpose is `access` where none is given. */
  authorize(context: AuthorizationContext, operation: Operation, resource: Resource, purpose?: Purpose): boolean;
  /** Whether there is any resource of the type, existing or not, on which the operation is allowed. */
  authorizeAny(context: AuthorizationContext, operation: Operation, type: ResourceType): boolean;
}

export const clusterResource = { type: 'CLUSTER', name: 'kafka-cluster' } as const;

/** What a node without `authorizer.class.name` uses. */
export const allowAll: Authorizer = { allowsAll: true, authorize: () => true, authorizeAny: () => true };

interface DescribedResource extends Resource {
  readonly type: 'TOPIC' | 'GROUP' | 'CLUSTER';
}

/** What the `authorizedOperations` of a description say: the operations that its reader may do, one bit for each. */
export function authorizedOperations(
  authorizer: Authorizer,
  context: AuthorizationContext,
  resource: DescribedResource,
): number {
  const may = (operation: Operation): boolean =>
    authorizer.allowsAll || authorizer.authorize(context, operation, resource, 'filter');
  // A cluster that may not be described tells nothing; topics and groups are not described at all then.
  return resource.type === 'CLUSTER' && !may('DESCRIBE') ? 0 : authorizedBits(resource.type, may);
}
