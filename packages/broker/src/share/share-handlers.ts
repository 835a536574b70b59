/** Binds the handlers that share consumers call on partition leaders. */
import type { Metrics } from '@tidelog/core';
import { bind, type BoundHandler } from '@tidelog/net';
import { shareAcknowledge } from './share-acknowledge.ts';
import { shareFetch } from './share-fetch.ts';
import type { ShareRequestDeps } from './share-request.ts';
import { ShareSessions } from './share-sessions.ts';

export interface ShareHandlerDeps extends Omit<ShareRequestDeps, 'sessions'> {
  readonly metrics: Metrics;
}

export function shareHandlers(parts: ShareHandlerDeps): BoundHandler[] {
  const { metrics, settings, shares } = parts;
  const sessions = new ShareSessions({
    metrics,
    maxSessions: settings.current['group.share.max.share.sessions'],
    onClosed: ({ groupId, memberId }) => shares.releaseMember(groupId, memberId),
  });
  const deps = { ...parts, sessions };
  return [bind(shareFetch, deps), bind(shareAcknowledge, deps)];
}
