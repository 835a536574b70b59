/** Admin API options for tests: a free loopback port, no token and no ACLs. */
import { createNodeWorld, noMetrics, silentLogger } from '@tidelog/core';
import { allowAll, ClientQuotas, UnreadResponses } from '@tidelog/security';
import type { AdminOptions } from '../admin/admin-endpoint.ts';
import { EventHistory } from '../events/event-history.ts';

export function adminOptions(): AdminOptions {
  const world = createNodeWorld();
  const windows = { windows: 11, windowMs: 1000 };
  return {
    world,
    logger: silentLogger,
    listener: { host: '127.0.0.1', port: 0 },
    authentication: { token: undefined, users: undefined, failedDelayMs: 0 },
    authorizer: allowAll,
    quotas: new ClientQuotas({ clock: world.clock, metrics: noMetrics, windows, controllerWindows: windows }),
    allowedHosts: [],
    unreadResponses: new UnreadResponses({ world, logger: silentLogger, metrics: noMetrics, maxBytes: Infinity }),
    history: new EventHistory(),
    drained: () => new Set(),
    remoteLogOf: () => undefined,
    security: {},
  };
}
