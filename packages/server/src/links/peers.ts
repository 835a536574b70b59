/** Connects this broker to the other brokers, on the inter-broker listener. */
import { Peers } from '@tidelog/broker';
import { Connection } from '@tidelog/net';
import type { NodeParts } from '../node-parts.ts';

/**
 * The response size limit between nodes, set to the largest possible frame. With a lower limit, a node could reject a
 * large response and request it again forever.
 */
export const maxResponseBytes = 0x7fffffff;

/** Call it before the broker starts, so that `Peers` receives metadata first and is closed last. */
export function startPeers(parts: NodeParts): Peers {
  const { world, logger, config, loader } = parts;
  const listenerName = config.interBrokerListenerName;
  const security = parts.security.outbound(listenerName);
  const peers = new Peers({
    listenerName,
    connect: ({ host, port }, purpose) => {
      const clientId = `broker-${config.nodeId}-${purpose}`;
      return new Connection({ world, logger, host, port, clientId, security, maxResponseBytes });
    },
  });
  loader.addPublisher(peers);
  parts.onStop(() => peers.close());
  return peers;
}
