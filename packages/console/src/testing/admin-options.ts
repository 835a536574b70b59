/** Admin API options for tests: a free loopback port, no token, no ACLs and no findings. */
import { createNodeWorld, silentLogger } from '@tidelog/core';
import { allowAll } from '@tidelog/security';
import type { AdminOptions } from '../admin/admin-endpoint.ts';
import { EventHistory } from '../events/event-history.ts';

export function adminOptions(): AdminOptions {
  return {
    world: createNodeWorld(),
    logger: silentLogger,
    listener: { host: '127.0.0.1', port: 0 },
    token: undefined,
    identity: { authorizer: allowAll, principal: 'User:ANONYMOUS' },
    history: new EventHistory(),
    findings: () => [],
    drained: () => new Set(),
    security: {},
  };
}
