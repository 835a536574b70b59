/** The ACL operations on topics. A cluster-level CREATE or DELETE permission covers all topics. */
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import type { ControllerDeps } from './controller-deps.ts';

export type TopicOperation = 'CREATE' | 'DELETE' | 'ALTER' | 'DESCRIBE' | 'DESCRIBE_CONFIGS';

/** Returns true if the client is authorized for the operation on the named topic. */
export type TopicAccess = (operation: TopicOperation, topic: string) => boolean;

export function topicAccess({ authorizer }: ControllerDeps, context: RequestContext): TopicAccess {
  const onCluster: Partial<Record<TopicOperation, boolean>> = {};
  return (operation, name) => {
    const isForAll = operation === 'CREATE' || operation === 'DELETE';
    if (isForAll && (onCluster[operation] ??= authorizer.authorize(context, operation, clusterResource, 'filter')))
      return true;
    const purpose = operation.startsWith('DESCRIBE') ? 'filter' : 'access';
    return authorizer.authorize(context, operation, { type: 'TOPIC', name }, purpose);
  };
}

export const topicForbidden = {
  errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: 'Authorization failed.',
} as const;
