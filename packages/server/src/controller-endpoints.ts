/** Determines the addresses at which other nodes reach this node's controller. */
import type { Endpoint } from '@tidelog/raft';
import type { NodeConfig } from './config/node-config.ts';
import { localHostName } from './local-host-name.ts';

/**
 * Returns the advertised controller endpoints, or none for a broker-only node. If a listener has no host, the host
 * comes from `controller.quorum.voters` or else is the machine's host name.
 */
export function controllerEndpoints(config: NodeConfig): Endpoint[] {
  const { isController, advertised, controllerListenerNames, quorum, nodeId } = config;
  if (!isController) return [];
  const ownVoter = quorum.kind === 'static' ? quorum.voters.find((voter) => voter.nodeId === nodeId) : undefined;
  const ownHost = ownVoter?.host ?? localHostName();
  return advertised
    .filter(({ listenerName }) => controllerListenerNames.includes(listenerName))
    .map(({ listenerName, host, port }) => ({ name: listenerName, host: host === '' ? ownHost : host, port }));
}
