/** Logs each administrative request with its principal and outcome, on the node that the client is connected to. */
import { logEvent, PerClientLog, type LogFields, type Millis } from '@tidelog/base';
import type { BoundHandler, RequestContext } from '@tidelog/net';
import { OffsetCommit } from '@tidelog/protocol';
import { canonicalHost } from '@tidelog/security';
import { LRUCache } from 'lru-cache';
import type { NodeParts } from '../node-parts.ts';
import { changeFilterOf, describeRequest, isRetried, namesIn, outcomeOf } from './core/admin-requests.ts';

/**
 * An offset reset is the same request as the commit of a consumer with manually assigned partitions. Only the first
 * commits with the same connection, group and outcome are therefore logged. The count restarts after a pause.
 */
const maxLoggedCommits = 10;
const commitPauseMs: Millis = 60_000;

export function withAudit({ world, logger, loader }: NodeParts, handlers: readonly BoundHandler[]): BoundHandler[] {
  const commits = new LRUCache<string, { at: Millis; count: number }>({
    maxSize: 1_000_000,
    sizeCalculation: (_, key) => key.length + 50,
  });
  const retries = new PerClientLog(world, logger);
  const isRepeatedCommit = (key: string): boolean => {
    const previous = commits.get(key);
    const now = world.clock.monotonic();
    const count = previous !== undefined && now - previous.at < commitPauseMs ? previous.count + 1 : 1;
    commits.set(key, { at: now, count });
    return count > maxLoggedCommits;
  };
  const audit = async ({ api, handle }: BoundHandler, request: LogFields, context: RequestContext) => {
    // A later image lacks the name of a topic that this request deletes.
    const { image } = loader;
    const { principal, remoteAddress, clientId, connectionId } = context;
    const response = (await handle(request as never, context)) as LogFields;
    const outcome = outcomeOf(response);
    const { errors, isApplied } = outcome;
    if (api === OffsetCommit && isRepeatedCommit([connectionId, isApplied, request['groupId']].join())) return response;
    const change = describeRequest(request, image, outcome);
    const names = namesIn(change);
    const subject = `${api.name}${names && ` for ${names}`} by ${principal}`;
    const reason = errors.join(', ') || undefined;
    const fields = { reason, principal, host: canonicalHost(remoteAddress), clientId, api: api.name, change };
    if (isRetried(api.name, outcome)) {
      // The retry has the event. This attempt is still logged, because one that timed out may take effect.
      const message = `${subject} had a temporary error`;
      retries.write({ level: 'info', client: `${principal} ${fields.host}`, key: subject, fields, message });
    } else if (isApplied) {
      logEvent(logger, { event: 'admin-change', message: subject, ...fields });
    } else {
      logEvent(logger, { event: 'admin-change-failed', message: `${subject} failed`, ...fields });
    }
    return response;
  };
  return handlers.map((bound) => {
    const isChange = changeFilterOf(bound.api.name);
    if (isChange === undefined) return bound;
    const handle: BoundHandler['handle'] = (request, context) =>
      isChange(request, context) ? audit(bound, request, context) : bound.handle(request, context);
    return { ...bound, handle };
  });
}
