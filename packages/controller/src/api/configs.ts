/** Handles the requests that change configs. Each resource is authorized separately. */
import { ConfigResourceType } from '@tidelog/config';
import { handler, type RequestContext } from '@tidelog/net';
import { AlterConfigs, ErrorCode, IncrementalAlterConfigs } from '@tidelog/protocol';
import { checkDeadLetterAccess, clusterResource, type Resource } from '@tidelog/security';
import { ConfigOperation, type ConfigResource } from '../core/config-changes.ts';
import type { DecisionContext, SteppedDecision } from '../core/decision.ts';
import {
  decideAlterConfigs,
  decideIncrementalAlterConfigs,
  rejectedResources,
  type AlterConfigsResponse,
} from '../core/decisions/alter-configs.ts';
import { rejection, type MaybeRejection } from '../core/rejection.ts';
import { pipelined, writeEach, type ControllerDeps } from './controller-deps.ts';

/** Handles IncrementalAlterConfigs v0-1. */
export const incrementalAlterConfigs = handler(
  IncrementalAlterConfigs,
  [0, 1],
  (deps: ControllerDeps, request, context) =>
    writeEach(
      { deps, context, count: request.resources.length },
      alterAllowed({ deps, context, request }, decideIncrementalAlterConfigs),
      (errorCode, errorMessage) => rejectedResources(request.resources, { errorCode, errorMessage }),
    ),
  pipelined,
);

/** Handles AlterConfigs v0-2, the legacy API that replaces all configs of a resource. */
export const alterConfigs = handler(
  AlterConfigs,
  [0, 2],
  (deps: ControllerDeps, request, context) =>
    writeEach(
      { deps, context, count: request.resources.length },
      alterAllowed({ deps, context, request }, decideAlterConfigs),
      (errorCode, errorMessage) => rejectedResources(request.resources, { errorCode, errorMessage }),
    ),
  pipelined,
);

interface AlteredResource extends ConfigResource {
  /** Legacy AlterConfigs has no operation, because it sets every key. */
  readonly configs: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly configOperation?: number;
  }[];
}

interface AlterRequest<R> {
  readonly resources: R[];
  readonly validateOnly: boolean;
}

/**
 * Applies `decide` to the resources that the client may alter, and adds an authorization error for each of the others.
 * Topics and groups need ALTER_CONFIGS on the resource, all others on the cluster.
 */
function alterAllowed<R extends AlteredResource>(
  { deps, context, request }: { deps: ControllerDeps; context: RequestContext; request: AlterRequest<R> },
  decide: (state: DecisionContext, request: AlterRequest<R>) => SteppedDecision<AlterConfigsResponse>,
): (state: DecisionContext) => SteppedDecision<AlterConfigsResponse> {
  return function* (state) {
    const resources: R[] = [];
    const rejected: AlterConfigsResponse['responses'][number][] = [];
    for (const resource of request.resources) {
      yield;
      const [aclResource, errorCode] = protectedBy(resource);
      const denial = deps.authorizer.authorize(context, 'ALTER_CONFIGS', aclResource)
        ? checkDeadLetterChange({ deps, context, state }, resource)
        : rejection(errorCode, 'Authorization failed.');
      if (denial === undefined) resources.push(resource);
      else rejected.push(...rejectedResources([resource], denial).responses);
    }
    const { response, ...decision } = yield* decide(state, { ...request, resources });
    return { ...decision, response: { ...response, responses: [...response.responses, ...rejected] } };
  };
}

const deadLetterTopicKey = 'errors.deadletterqueue.topic.name';

/** A change to the destination or the contents of a group's dead letters requires access to the dead-letter topic. */
function checkDeadLetterChange(
  { deps, context, state }: { deps: ControllerDeps; context: RequestContext; state: DecisionContext },
  { resourceType, resourceName, configs }: AlteredResource,
): MaybeRejection {
  const changes = configs.filter(({ name }) => name.startsWith('errors.deadletterqueue.'));
  if (resourceType !== ConfigResourceType.GROUP || changes.length === 0) return undefined;
  const { image, settings } = state;
  const change = changes.find(({ name }) => name === deadLetterTopicKey);
  if (change?.configOperation === ConfigOperation.DELETE) return undefined;
  const text =
    change === undefined ? image.configs.get(resourceType, resourceName).get(deadLetterTopicKey) : change.value;
  const denial = checkDeadLetterAccess(deps.authorizer, context, { topic: text?.trim() ?? '', image, settings });
  return denial === undefined ? undefined : rejection(ErrorCode.TOPIC_AUTHORIZATION_FAILED, denial);
}

function protectedBy({ resourceType, resourceName: name }: ConfigResource): readonly [Resource, ErrorCode] {
  if (resourceType === ConfigResourceType.TOPIC) return [{ type: 'TOPIC', name }, ErrorCode.TOPIC_AUTHORIZATION_FAILED];
  if (resourceType === ConfigResourceType.GROUP) return [{ type: 'GROUP', name }, ErrorCode.GROUP_AUTHORIZATION_FAILED];
  return [clusterResource, ErrorCode.CLUSTER_AUTHORIZATION_FAILED];
}
