/**
 * Resolves a fetch request to the partitions to read, according to its session epoch (KIP-227):
 *
 *    epoch -1   full fetch without a session; closes the given session, if any
 *    epoch  0   full fetch that creates a session if the cache has space; closes the given session, if any
 *    epoch  n   incremental fetch with the changes since request n-1 of the session
 */
import type { Millis } from '@tidelog/base';
import { ErrorCode, SessionEpoch } from '@tidelog/protocol';
import { FetchPartition, type FetchOwner } from './fetch-partition.ts';
import type { FetchPartitionId, FetchSession, RequestedPartition } from './fetch-session.ts';
import type { SessionCache } from './session-cache.ts';

export interface FetchParams {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly usesTopicIds: boolean;
  readonly isFollower: boolean;
  readonly wakesForHighWatermark: boolean;
  readonly partitions: readonly RequestedPartition[];
  readonly forgotten: readonly FetchPartitionId[];
}

export type OpenedFetch =
  | { readonly kind: 'rejected'; readonly errorCode: ErrorCode }
  | {
      readonly kind: 'full';
      readonly partitions: readonly FetchPartition[];
      readonly session: FetchSession | undefined;
    }
  | { readonly kind: 'incremental'; readonly session: FetchSession };

const topicNameMaxLength = 249;

/**
 * Returns true if the topic name exceeds the maximum length. A session keeps its topic names, and the limits of the
 * session cache count partitions rather than bytes.
 */
function isOverlong({ topic }: FetchPartitionId): boolean {
  return topic.length > topicNameMaxLength;
}

/** Creates, continues or closes the request's session. `wake` is called on partition changes if there is no session. */
export function openFetch(cache: SessionCache, params: FetchParams, now: Millis, wake: () => void): OpenedFetch {
  if (params.partitions.some(isOverlong) || params.forgotten.some(isOverlong)) {
    return { kind: 'rejected', errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION };
  }
  const { sessionId, sessionEpoch } = params;
  if (sessionEpoch !== SessionEpoch.NONE && sessionEpoch !== SessionEpoch.BEGIN)
    return continueSession(cache, params, now);
  const ended = sessionId === 0 ? undefined : cache.get(sessionId);
  if (ended !== undefined) cache.remove(ended);
  const { isFollower, wakesForHighWatermark, usesTopicIds, partitions } = params;
  const session =
    sessionEpoch === SessionEpoch.BEGIN && partitions.length > 0
      ? cache.create(partitions.length, { usesTopicIds, isFollower, wakesForHighWatermark, now })
      : undefined;
  if (session !== undefined) {
    for (const requested of partitions) session.update(requested);
    return { kind: 'full', partitions: session.all(), session };
  }
  const owner: FetchOwner = { isFollower, wakesForHighWatermark: false, onDirty: () => undefined, wake };
  const single = distinct(partitions).map((requested) => new FetchPartition(requested, requested.position, owner));
  return { kind: 'full', partitions: single, session: undefined };
}

/** Keeps the last entry of each partition, in the position of its first. It builds no string key per partition. */
function distinct(partitions: readonly RequestedPartition[]): RequestedPartition[] {
  const kept: RequestedPartition[] = [];
  const indexesByTopic = new Map<string, Map<number, number>>();
  for (const requested of partitions) {
    const topic = requested.topicId === '' ? requested.topic : requested.topicId;
    let indexes = indexesByTopic.get(topic);
    if (indexes === undefined) {
      indexes = new Map<number, number>();
      indexesByTopic.set(topic, indexes);
    }
    const index = indexes.get(requested.partition) ?? kept.length;
    indexes.set(requested.partition, index);
    kept[index] = requested;
  }
  return kept;
}

function continueSession(cache: SessionCache, params: FetchParams, now: Millis): OpenedFetch {
  const session = cache.get(params.sessionId);
  // A consumer must not use a follower's session, because reads in that session are exempt from client quotas.
  if (session === undefined || session.isFollower !== params.isFollower) {
    return { kind: 'rejected', errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND };
  }
  if (session.nextEpoch !== params.sessionEpoch) {
    return { kind: 'rejected', errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH };
  }
  if (session.usesTopicIds !== params.usesTopicIds) {
    return { kind: 'rejected', errorCode: ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR };
  }
  session.advanceEpoch();
  session.lastUsedMs = now;
  const { size } = session;
  for (const requested of params.partitions) session.update(requested);
  for (const name of params.forgotten) session.forget(name);
  if (session.size > size && cache.isOverfull(session)) {
    cache.remove(session);
    return { kind: 'rejected', errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND };
  }
  return { kind: 'incremental', session };
}
