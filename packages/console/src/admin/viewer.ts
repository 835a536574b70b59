/**
 * Authorizes admin API requests. The console sends Kafka requests with the broker's own credentials, which would bypass
 * the user's ACLs. It therefore first checks the user's permissions with the authorizer that applies to Kafka clients.
 */
import { shellWord } from '@tidelog/base/shell-word';
import type { Visibility } from '@tidelog/operations';
import {
  clusterResource,
  type AuthorizationContext,
  type Authorizer,
  type Operation,
  type Resource,
} from '@tidelog/security';
import type { ClusterEvent } from '../api/events.ts';
import type { Problem } from '../api/problem.ts';

export interface AdminIdentity {
  readonly authorizer: Authorizer;
  /** The principal, such as `User:alice`. */
  readonly principal: string;
}

/**
 * The permission that a route requires: an operation on the cluster, or on the resource that the request names.
 */
export interface Permission {
  readonly operation: Operation;
  readonly on: 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID' | 'CLUSTER';
  /** True if the same operation on the cluster suffices, as it does for CreateTopics and DeleteTopics. */
  readonly isGrantedOnCluster?: boolean | undefined;
}

export class Viewer implements Visibility {
  readonly #authorizer: Authorizer;
  readonly #context: AuthorizationContext;

  constructor({ authorizer, principal }: AdminIdentity, remoteAddress: string) {
    this.#authorizer = authorizer;
    this.#context = { principal, remoteAddress, listenerName: 'admin.listeners' };
  }

  get context(): AuthorizationContext {
    return this.#context;
  }

  canDescribe(type: 'TOPIC' | 'GROUP', name: string): boolean {
    return this.may('DESCRIBE', { type, name });
  }

  /**
   * Returns the event if the user has DESCRIBE permission on its topic and its group, or on the cluster if it has
   * neither. The details of a configuration change also require DESCRIBE_CONFIGS. Administrative changes and
   * transactions can name any resource, so they require the same permissions as the health report.
   */
  redact(event: ClusterEvent): ClusterEvent | undefined {
    const { topic, group, kind } = event;
    const isRestricted = kind === 'admin' || kind === 'transaction';
    const resources: Resource[] = [];
    if (topic !== undefined) resources.push({ type: 'TOPIC', name: topic });
    if (group !== undefined) resources.push({ type: 'GROUP', name: group });
    if (isRestricted || resources.length === 0) resources.push(clusterResource);
    const mayAll = (operation: Operation): boolean => resources.every((resource) => this.may(operation, resource));
    if (!mayAll('DESCRIBE') || (isRestricted && !this.may('DESCRIBE_CONFIGS', clusterResource))) return undefined;
    return kind !== 'config' || mayAll('DESCRIBE_CONFIGS') ? event : { ...event, details: [] };
  }

  may(operation: Operation, resource: Resource): boolean {
    return this.#authorizer.authorize(this.#context, operation, resource, 'filter');
  }

  /** Returns a 403 problem details object (RFC 9457) if the principal lacks the permission, and undefined otherwise. */
  reject({ operation, on, isGrantedOnCluster }: Permission, name = ''): Problem | undefined {
    const resource: Resource = on === 'CLUSTER' ? clusterResource : { type: on, name };
    if (isGrantedOnCluster === true && this.may(operation, clusterResource)) return undefined;
    if (this.#authorizer.authorize(this.#context, operation, resource)) return undefined;
    const option = on === 'CLUSTER' ? '--cluster' : `--${on.toLowerCase().replace('_', '-')} ${shellWord(name)}`;
    const { principal } = this.#context;
    const acl = `--allow-principal ${shellWord(principal)} --operation ${operation} ${option}`;
    const command = `tidelog security acls create ${acl}`;
    const detail = `${principal} is not authorized. To allow this, run: ${command}`;
    return { title: `${on}_AUTHORIZATION_FAILED`, status: 403, detail };
  }
}
