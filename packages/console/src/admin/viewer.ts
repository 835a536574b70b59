/**
 * Who looks at the console, and what they may. The broker asks the cluster on their behalf, as the node that it is; so
 * what they may do is decided here first, by the authorizer that decides for every client.
 */
import {
  clusterResource,
  type AuthorizationContext,
  type Authorizer,
  type Operation,
  type Resource,
} from '@tidelog/security';
import type { Sight } from '../../../operations/src/cluster/visibility.ts';
import type { ClusterEvent } from '../api/events.ts';
import type { Problem } from '../api/problem.ts';

export interface AdminIdentity {
  readonly authorizer: Authorizer;
  /** `User:alice` */
  readonly principal: string;
}

/** What a route of the API does, and to what: the topic or group that its address or its body names, or the cluster. */
export interface Need {
  readonly operation: Operation;
  readonly on: 'TOPIC' | 'GROUP' | 'CLUSTER';
}

export class Viewer implements Sight {
  readonly #authorizer: Authorizer;
  readonly #context: AuthorizationContext;

  constructor({ authorizer, principal }: AdminIdentity, remoteAddress: string) {
    this.#authorizer = authorizer;
    this.#context = { principal, remoteAddress, listenerName: 'admin.listeners' };
  }

  sees(type: 'TOPIC' | 'GROUP', name: string): boolean {
    return this.may('DESCRIBE', { type, name });
  }

  /** The event as far as it may be seen. What names no topic or group is about the cluster. */
  shown(event: ClusterEvent): ClusterEvent | undefined {
    const { topic, group, kind } = event;
    const other: Resource = group === undefined ? clusterResource : { type: 'GROUP', name: group };
    const resource: Resource = topic === undefined ? other : { type: 'TOPIC', name: topic };
    if (!this.may('DESCRIBE', resource)) return undefined;
    return kind !== 'config' || this.may('DESCRIBE_CONFIGS', resource) ? event : { ...event, details: [] };
  }

  may(operation: Operation, resource: Resource): boolean {
    return this.#authorizer.authorize(this.#context, operation, resource, 'filter');
  }

  /** Why a request is rejected; undefined when it is not. */
  reject({ operation, on }: Need, name = ''): Problem | undefined {
    const resource: Resource = on === 'CLUSTER' ? clusterResource : { type: on, name };
    const countsOnCluster = operation === 'CREATE' || (operation === 'DELETE' && on === 'TOPIC');
    if (countsOnCluster && this.may(operation, clusterResource)) return undefined;
    if (this.#authorizer.authorize(this.#context, operation, resource)) return undefined;
    const option = on === 'CLUSTER' ? '--cluster' : `--${on.toLowerCase()} ${name}`;
    const { principal } = this.#context;
    const todo = `tidelog acls create --allow-principal ${principal} --operation ${operation} ${option}`;
    const detail = `The console is ${principal} here, which is not allowed to do that. To allow it: ${todo}`;
    return { title: `${on}_AUTHORIZATION_FAILED`, status: 403, detail };
  }
}
