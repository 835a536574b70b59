/**
 * Handles DescribeCluster v0-2 on a controller (KIP-919). Any controller responds, and it lists only controllers, not
 * brokers. Unlike on a broker, the request requires ALTER on the cluster.
 */
import { handler, type RequestContext } from '@tidelog/net';
import { DescribeCluster, ErrorCode } from '@tidelog/protocol';
import { authorizedOperations, clusterResource } from '@tidelog/security';
import { authorizationFailure, pipelined, type ControllerDeps } from './controller-deps.ts';

const EndpointType = { BROKER: 1, CONTROLLER: 2 } as const;

interface DescribedNode {
  readonly brokerId: number;
  readonly host: string;
  readonly port: number;
}

export const describeCluster = handler(
  DescribeCluster,
  [0, 2],
  (deps: ControllerDeps, { endpointType, includeClusterAuthorizedOperations }, context) => {
    const { clusterId, authorizer } = deps;
    if (endpointType !== EndpointType.CONTROLLER) {
      const errorCode =
        endpointType === EndpointType.BROKER ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE;
      const errorMessage = `A controller supports only endpoint type 2 (controller), but got ${endpointType}.`;
      return { errorCode, errorMessage, endpointType, clusterId, controllerId: -1, brokers: [] };
    }
    if (!authorizer.authorize(context, 'ALTER', clusterResource)) {
      const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
      const errorMessage = authorizationFailure(context, 'ALTER');
      return { errorCode, errorMessage, endpointType, clusterId, controllerId: -1, brokers: [] };
    }
    const brokers = controllersOf(deps, context).map((node) => ({ ...node, rack: null, isFenced: false }));
    const controllerId = deps.quorum()?.leaderId ?? -1;
    const clusterAuthorizedOperations = includeClusterAuthorizedOperations
      ? authorizedOperations(authorizer, context, clusterResource)
      : undefined;
    const response = { errorCode: ErrorCode.NONE, endpointType, clusterId, controllerId, brokers };
    return { ...response, clusterAuthorizedOperations };
  },
  pipelined,
);

/** Returns the registered controllers, plus the quorum voters that have not registered. */
function controllersOf({ controller, quorum }: ControllerDeps, { listenerName }: RequestContext): DescribedNode[] {
  const nodes = new Map<number, DescribedNode>();
  for (const { id, endpoints } of quorum()?.voters ?? []) {
    const endpoint = endpoints.find(({ name }) => name === listenerName) ?? endpoints[0];
    if (endpoint !== undefined) nodes.set(id, { brokerId: id, host: endpoint.host, port: endpoint.port });
  }
  for (const { id, endpoints } of controller.image.cluster.controllers.values()) {
    const endpoint = endpoints.get(listenerName);
    if (endpoint !== undefined) nodes.set(id, { brokerId: id, host: endpoint.host, port: endpoint.port });
  }
  return [...nodes.values()];
}
