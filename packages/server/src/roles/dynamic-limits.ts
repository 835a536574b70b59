/** Keeps the connection limits of a node's listeners up to date with its dynamic configuration. */
import { ConnectionLimiter, type ConnectionLimits } from '@tidelog/net';
import type { NodeParts } from '../node-parts.ts';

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
