/** Binds the handlers that share consumers call on partition leaders. */
import type { Metrics } from '@tidelog/core';
import { bind, type BoundHandler } from '@tidelog/net';
import type { BrokerConfig } from '../broker-config.ts';
import { shareAcknowledge } from './share-acknowledge.ts';
import { shareFetch } from './share-fetch.ts';
import type { ShareRequestDeps } from './share-request.ts';
import { ShareSessions } from './share-sessions.ts';

export interface ShareHandlerDeps extends Omit<ShareRequestDeps, 'sessions' | 'fetchMaxBytes'> {
  readonly metrics: Metrics;
  readonly config: Pick<BrokerConfig, 'maxShareSessions' | 'fetchMaxBytes'>;
}

export function shareHandlers(parts: ShareHandlerDeps): BoundHandler[] {
  const { metrics, config, shares } = parts;
  const sessions = new ShareSessions({
    metrics,
    maxSessions: config.maxShareSessions,
    onClosed: ({ groupId, memberId }) => shares.releaseMember(groupId, memberId),
  });
  const deps = { ...parts, sessions, fetchMaxBytes: config.fetchMaxBytes };
  return [bind(shareFetch, deps), bind(shareAcknowledge, deps)];
}
