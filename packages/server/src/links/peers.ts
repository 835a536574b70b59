/** Connects this broker to the other brokers and to itself, on the inter-broker listener. */
import { Peers } from '@tidelog/broker';
import type { Network } from '@tidelog/base';
import { Connection, type ConnectionSecurity, type Endpoint } from '@tidelog/net';
import type { NodeConfig } from '../config/node-config.ts';
import { controllerEndpoints } from '../controller-endpoints.ts';
import type { NodeParts } from '../node-parts.ts';

/**
 * The response size limit between nodes, set to the largest possible frame. With a lower limit, a node could reject a
 * large response and request it again forever.
 */
export const maxResponseBytes = 0x7fffffff;

const loopbackOfWildcard = new Map([
  ['', '127.0.0.1'],
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

/**
 * Call it before the broker starts, so that `Peers` receives metadata first and is closed last. `bound` must have the
 * address of each listener, by name, before the broker sends a request.
 */
export function startPeers(parts: NodeParts, bound: ReadonlyMap<string, Endpoint>): Peers {
  const { world, logger, config, loader } = parts;
  const listenerName = config.interBrokerListenerName;
  const security = parts.security.outbound(listenerName);
  const peers = new Peers({
    listenerName,
    connect: ({ host, port }, purpose, brokerId) => {
      const clientId = `broker-${config.nodeId}-${purpose}`;
      const own = brokerId === config.nodeId ? bound.get(listenerName) : undefined;
      const target = own === undefined ? { host, port, security } : ownListener(own, security);
      return new Connection({ world, logger, clientId, maxResponseBytes, ...target });
    },
  });
  loader.addPublisher(peers);
  parts.onStop(() => peers.close());
  return peers;
}

/**
 * A broker connects to itself at its bound address, because it cannot reach its advertised address behind a mapped
 * port. It verifies the certificate chain but not the host name, because the certificate names the advertised host.
 */
function ownListener({ host, port }: Endpoint, { tls, sasl }: ConnectionSecurity) {
  const security = { sasl, tls: tls && (() => ({ ...tls(), checkServerIdentity: () => undefined })) };
  return { host: loopbackOfWildcard.get(host) ?? host, port, security };
}

/** Returns a network on which a client reaches this broker's advertised address in the same way. */
export function viaOwnListener(network: Network, advertised: Endpoint, bound: Endpoint): Network {
  return {
    listen: (options, onConnection) => network.listen(options, onConnection),
    connect: (options) => {
      if (options.host !== advertised.host || options.port !== advertised.port) return network.connect(options);
      const { tls } = options;
      const { host, port, security } = ownListener(bound, { tls: tls && (() => tls) });
      return network.connect({ ...options, host, port, tls: security.tls?.() });
    },
  };
}

/**
 * Returns a network on which a node reaches its own controller through the loopback address, if that listens on all
 * interfaces. The node's name may resolve only once the node is ready, as under Docker Swarm.
 */
export function viaOwnController(network: Network, config: NodeConfig): Network {
  const [name] = config.controllerListenerNames;
  const bound = config.controllerListeners.find(({ listenerName }) => listenerName === name);
  const advertised = controllerEndpoints(config).find((endpoint) => endpoint.name === name);
  if (bound === undefined || advertised === undefined || !loopbackOfWildcard.has(bound.host)) return network;
  return viaOwnListener(network, advertised, bound);
}
