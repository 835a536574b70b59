/**
 * How many connections a node takes (max.connections and its relatives): of all clients together, and of single
 * listeners. Both can be changed while it runs.
 */
import { effectiveBrokerConfig, limitsByAddress } from '@tidelog/config';
import { emptyMetadataImage, type MetadataImage } from '@tidelog/metadata';
import type { ConnectionLimits } from '@tidelog/net';
import type { NodeConfig } from './node-config.ts';

/** Without an image what server.properties says. */
export function connectionLimits(
  { reader, nodeId }: Pick<NodeConfig, 'reader' | 'nodeId'>,
  { configs }: MetadataImage = emptyMetadataImage,
): ConnectionLimits {
  const effective = effectiveBrokerConfig({ configs, brokerId: nodeId, staticConfig: reader.texts });
  const text = (key: string): string => effective.get(key)?.value ?? '';
  return {
    maxConnections: Number(text('max.connections')),
    maxConnectionsPerIp: Number(text('max.connections.per.ip')),
    maxConnectionsPerIpOverrides: limitsByAddress(text('max.connections.per.ip.overrides')),
    maxConnectionCreationRate: Number(text('max.connection.creation.rate')),
  };
}

/** What a listener allows by itself, where it shares the limits of all clients. */
export function ownConnectionLimits(
  { reader, nodeId }: Pick<NodeConfig, 'reader' | 'nodeId'>,
  listenerName: string,
  { configs }: MetadataImage = emptyMetadataImage,
): ConnectionLimits {
  const effective = effectiveBrokerConfig({ configs, brokerId: nodeId, staticConfig: reader.texts });
  const own = (key: string): number => {
    return Number(effective.get(`listener.name.${listenerName.toLowerCase()}.${key}`)?.value ?? Infinity);
  };
  return {
    maxConnections: own('max.connections'),
    maxConnectionsPerIp: Infinity,
    maxConnectionsPerIpOverrides: new Map(),
    maxConnectionCreationRate: own('max.connection.creation.rate'),
  };
}
