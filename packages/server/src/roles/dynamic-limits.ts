/** Keeps the connection and request limits of a node's listeners up to date with its dynamic configuration. */
import { PeakUsage, registerLimit } from '@tidelog/base';
import { ConnectionLimiter, NetworkBudgets, type ConnectionLimits } from '@tidelog/net';
import {
  connectionLimits,
  interBrokerConnectionLimits,
  listenerConnectionLimits,
} from '../config/connection-limits.ts';
import { networkLimits } from '../config/settings.ts';
import type { NodeOptions, NodeParts } from '../node-parts.ts';

/** Creates a connection limiter that follows dynamic configuration changes. */
export function createConnectionLimiter(
  { config }: NodeParts,
  limitsOf: () => ConnectionLimits,
  parent?: ConnectionLimiter,
): ConnectionLimiter {
  const limiter = new ConnectionLimiter(limitsOf(), parent);
  config.settings.onChange(() => {
    limiter.limits = limitsOf();
  });
  return limiter;
}

/** Returns a function that provides the connection limiter of each broker listener. */
export function createBrokerLimiters(parts: NodeParts): (listenerName: string) => ConnectionLimiter {
  const { settings, interBrokerListenerName } = parts.config;
  const brokers = createConnectionLimiter(parts, () => interBrokerConnectionLimits(settings, interBrokerListenerName));
  const clients = createConnectionLimiter(parts, () => connectionLimits(settings.current));
  const usageOf = ({ count, limits }: ConnectionLimiter): number => count / limits.maxConnections;
  const fullest = (): ConnectionLimiter => (usageOf(brokers) > usageOf(clients) ? brokers : clients);
  registerLimit(parts.metrics, {
    kind: 'connections',
    unit: 'entries',
    setting: 'max.connections',
    max: () => fullest().limits.maxConnections,
    measure: () => fullest().count,
  });
  return (listenerName) =>
    listenerName === interBrokerListenerName
      ? brokers
      : createConnectionLimiter(parts, () => listenerConnectionLimits(settings, listenerName), clients);
}

/** Creates the request limits that all listeners of a node share. */
export function createRequestLimits(
  parts: NodeOptions & Pick<NodeParts, 'config'>,
): Pick<NodeParts, 'budgets' | 'requestUsage'> {
  const { world, metrics, config, openFileLimit } = parts;
  const budgets = new NetworkBudgets(world, networkLimits(config, openFileLimit));
  budgets.registerMetrics(metrics);
  config.settings.onChange(() => budgets.resize(networkLimits(config, openFileLimit)));
  const limitOf = (setting: `socket.request.max.${'bytes' | 'elements'}`) => ({
    setting,
    max: () => config.settings.current[setting],
  });
  const requestUsage = {
    bytes: new PeakUsage(parts, { kind: 'request_size', unit: 'bytes', ...limitOf('socket.request.max.bytes') }),
    elements: new PeakUsage(parts, {
      kind: 'request_elements',
      unit: 'entries',
      ...limitOf('socket.request.max.elements'),
    }),
  };
  return { budgets, requestUsage };
}
