/** Admin API options for tests: a free loopback port, no token and no ACLs. */
import { createNodeWorld, noMetrics, silentLogger } from '@tidelog/base';
import { emptyMetadataImage } from '@tidelog/metadata';
import { ClientQuotas, UnreadResponses } from '@tidelog/security';
import type { AdminOptions } from '../admin/admin-endpoint.ts';
import type { BrokerState } from '../admin/route.ts';
import { EventHistory } from '../events/event-history.ts';

export function adminOptions(): AdminOptions {
  const world = createNodeWorld();
  const windows = { windows: 11, windowMs: 1000 };
  return {
    world,
    logger: silentLogger,
    listener: { host: '127.0.0.1', port: 0 },
    authentication: { token: undefined, users: undefined, failedDelayMs: 0 },
    authorizer: undefined,
    acls: () => emptyMetadataImage.acls,
    quotas: new ClientQuotas({ clock: world.clock, metrics: noMetrics, windows, controllerWindows: windows }),
    allowedHosts: [],
    unreadResponses: new UnreadResponses({ world, logger: silentLogger, metrics: noMetrics, maxBytes: Infinity }),
    history: new EventHistory(),
    drained: () => new Set(),
    remoteLogsOf: () => new Map(),
    configuredUsers: () => [],
    maxMemoryBytes: () => 384 * 1024 * 1024,
    security: {},
  };
}

/** The state of a broker without drains or tiered storage, for routes that run in the test's own thread. */
export function brokerState(history: EventHistory = new EventHistory()): BrokerState {
  return {
    history: () => Promise.resolve(history),
    brokerChanges: () => Promise.resolve({ drained: new Set(), changedAt: history.changedAt }),
    configuredUsers: () => Promise.resolve([]),
    remoteLogsOf: () => Promise.resolve(new Map()),
  };
}
