/**
 * The listener for clients in containers. It is separate from the loopback listener that the nodes and the test use,
 * because a name such as `host.docker.internal` usually cannot be resolved on the host.
 */
import type { NodeSettings } from '@tidelog/config';
import type { BrokerAddress, ClusterOptions } from './cluster-options.ts';

/** Returns the ports that the `port` option fixes, one for each broker. Throws if an address option is invalid. */
export function fixedPorts({ brokers = 1, port, advertisedHost }: ClusterOptions): number[] {
  if (advertisedHost !== undefined && (!/^[\w.-]+$/.test(advertisedHost) || advertisedHost === '0.0.0.0')) {
    throw new Error(
      `invalid advertised host "${advertisedHost}": expected the host name or IPv4 address that clients connect to, ` +
        'such as host.docker.internal',
    );
  }
  if (port === undefined) return [];
  const highest = 65_536 - brokers;
  if (!Number.isInteger(port) || port < 1 || port > highest) {
    throw new Error(`invalid port ${port}: expected an integer from 1 to ${highest}`);
  }
  return Array.from({ length: brokers }, (_, i) => port + i);
}

/** Adds the listener EXTERNAL on all interfaces, with the same security settings as the listener PLAINTEXT. */
export function withAdvertisedListener(
  settings: NodeSettings,
  local: BrokerAddress,
  advertised: BrokerAddress,
): NodeSettings {
  const protocols = String(settings['listener.security.protocol.map'] ?? 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT');
  const protocol = /\bPLAINTEXT:(\w+)/.exec(protocols)?.[1] ?? 'PLAINTEXT';
  const copies = Object.entries(settings).map(
    ([key, value]) => [key.replace('listener.name.plaintext.', 'listener.name.external.'), value] as const,
  );
  return {
    ...Object.fromEntries(copies),
    ...settings,
    listeners: `${String(settings['listeners'])},EXTERNAL://0.0.0.0:${advertised.port}`,
    'advertised.listeners': `PLAINTEXT://${local.host}:${local.port},EXTERNAL://${advertised.host}:${advertised.port}`,
    'listener.security.protocol.map': `${protocols},EXTERNAL:${protocol}`,
  };
}
