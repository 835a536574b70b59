/**
 * Handles Fetch v4-18 for consumers and followers, with or without a fetch session (KIP-227). A request that finds less
 * than min bytes waits without polling. Requests are pipelined, so the next request of a session can arrive during that
 * wait. The handler then completes the waiting request before the new one changes the session.
 */
import type { Settings } from '@tidelog/config';
import { must, Scheduler, type Millis, type World } from '@tidelog/core';
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, Fetch, SessionEpoch, type RequestOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer, type ClientQuotas } from '@tidelog/security';
import { isLeaderChange } from '../leader-hints.ts';
import type { Replicas } from '../replication/replicas.ts';
import type { TopicMetrics } from '../topic-metrics.ts';
import { DelayedFetch } from './delayed-fetch.ts';
import { buildFetchResponse, type FetchResponse } from './fetch-response.ts';
import { partitionsPerSlice, type RoundResult } from './fetch-round.ts';
import type { FetchPartitionId, RequestedPartition } from './fetch-session.ts';
import type { FollowerConnections } from './follower-connections.ts';
import { openFetch, type FetchParams, type OpenedFetch } from './open-fetch.ts';
import { PartitionReader, type FetchReader } from './partition-reader.ts';
import type { RemoteReads } from './remote-reads.ts';
import type { SessionCache } from './session-cache.ts';

export interface FetchDeps {
  readonly world: World;
  readonly replicas: Replicas;
  readonly remoteReads: RemoteReads;
  readonly sessions: SessionCache;
  readonly followers: FollowerConnections;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  readonly metrics: TopicMetrics;
  readonly settings: Settings;
  /** True if replica.selector.class is the rack-aware selector (KIP-392). */
  readonly rackAwareReads: boolean;
}

type FetchRequest = RequestOf<typeof Fetch>;

export const fetch = handler(Fetch, [4, 18], handleFetch, { pipelined: true });

/** A consumer with a quota gets at most this fraction (1/n) of its per-second byte rate in one response. */
const fetchesPerSecond = 4;
/** A consumer's session is closed if more of its partitions are not on this broker, because any name can fill it. */
const maxUnknownPartitionsPerSession = 100;
const topicIdsSince = 13;
const followerReadsSince = 11;
const replicaStateSince = 15;

function handleFetch(
  deps: FetchDeps,
  request: FetchRequest,
  context: RequestContext,
): FetchResponse | Promise<FetchResponse> {
  // Complete the waiting fetch even if this request closes the session, because a consumer that is shutting down waits
  // for both responses.
  const waiting = deps.sessions.get(request.sessionId)?.waiting;
  waiting?.forceComplete();
  if (waiting === undefined || waiting.isFinished) return serve(deps, request, context);
  // The previous request is still reading from disk. It must complete before this request changes the session.
  return new Promise<void>((resolve) => waiting.onFinished(resolve)).then(() => handleFetch(deps, request, context));
}

function serve(
  deps: FetchDeps,
  request: FetchRequest,
  context: RequestContext,
): FetchResponse | Promise<FetchResponse> {
  const reader = readerOf(deps, request, context);
  const isFollower = reader.replicaId >= 0;
  // A client that claims to be a follower without CLUSTER_ACTION gets no data and no quota exemption.
  const isUnauthorizedFollower =
    isFollower && !deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource, 'filter');
  if (isFollower && !isUnauthorizedFollower) {
    admitFollower(deps, reader, context);
    deps.replicas.followerSpace.onReported(reader.replicaId, request.spareSpace);
  }
  const delayMs = isFollower ? 0 : deps.quotas.admissionDelayMs('consumer_byte_rate', context);
  if (delayMs > 0) return throttledResponse(deps, request, context, delayMs);
  const fetchMaxBytes = deps.settings.current['fetch.max.bytes'];
  const maxBytes = Math.min(request.maxBytes, fetchMaxBytes, isFollower ? Infinity : quotaMaxBytes(deps, context));
  const params = paramsOf(request, { version: context.apiVersion, reader, deps, isUnauthorizedFollower });
  const opened = openFetch(deps.sessions, params, deps.world.clock.monotonic(), () => delayed.wake());
  if (opened.kind === 'rejected') return { errorCode: opened.errorCode, responses: [] };
  let response: FetchResponse | undefined;
  let resolve: ((value: FetchResponse) => void) | undefined;
  let reject: ((cause: unknown) => void) | undefined;
  const delayed = new DelayedFetch({
    world: deps.world,
    deadlines: deps.replicas.deadlines,
    reader: new PartitionReader(deps, reader),
    candidates: () => (opened.kind === 'full' ? opened.partitions : opened.session.candidates()),
    // Cap minBytes at half of maxBytes. Reads end on a batch boundary, so a response may never reach a higher minimum,
    // and the fetch would wait until it expires.
    minBytes: Math.min(request.minBytes, maxBytes / 2),
    maxBytes,
    reserve: (bytes) => context.reserveResponse(bytes),
    maxWaitMs: isEmpty(opened) ? 0 : request.maxWaitMs,
    // Complete the fetch on a high watermark change only if it has a session. Without a session, the broker does not
    // know which high watermark it last sent, so every fetch would complete immediately.
    completesOnHighWatermark: params.wakesForHighWatermark && opened.session !== undefined,
    onDone: (result) => {
      response = finish(deps, opened, result, context);
      // Building and encoding a very large response are both slow, so do them in separate event loop iterations.
      if (result.results.length <= partitionsPerSlice) resolve?.(response);
      else
        void Scheduler.of(deps.world)
          .yield()
          .then(() => resolve?.(must(response)));
    },
    onFailed: (cause) => {
      release(opened);
      reject?.(cause);
    },
  });
  if (opened.session !== undefined) opened.session.waiting = delayed;
  const read = delayed.start();
  if (response !== undefined) return response;
  // Later requests wait for the disk read, so that one connection cannot fill the disk's queue.
  if (read !== undefined) void context.inSteps([read].values());
  const pending = new Promise<FetchResponse>((onResponse, onError) => {
    resolve = onResponse;
    reject = onError;
  });
  // The callback runs immediately if the connection is already closed.
  context.onClose(() => delayed.forceComplete());
  return pending;
}

/** Returns the empty response that Kafka sends to a throttled consumer. An incremental fetch keeps its session. */
function throttledResponse(
  deps: FetchDeps,
  request: FetchRequest,
  context: RequestContext,
  delayMs: Millis,
): FetchResponse {
  context.throttle(delayMs);
  const reader = readerOf(deps, request, context);
  const isFull = request.sessionEpoch === SessionEpoch.BEGIN || request.sessionEpoch === SessionEpoch.NONE;
  const params = paramsOf(request, { version: context.apiVersion, reader, deps, isUnauthorizedFollower: false });
  // A throttled full fetch may close a session but must not open one, because clients ignore the empty response and
  // would never learn the session ID.
  const sessionEpoch = isFull ? SessionEpoch.NONE : request.sessionEpoch;
  const opened = openFetch(deps.sessions, { ...params, sessionEpoch }, deps.world.clock.monotonic(), () => {});
  if (opened.kind === 'rejected') return { errorCode: opened.errorCode, responses: [] };
  return finish(deps, opened, { results: [] }, context);
}

function admitFollower({ replicas, followers }: FetchDeps, { replicaId }: FetchReader, context: RequestContext): void {
  context.exemptFromQuotas();
  // Track only registered brokers, so that arbitrary replica IDs cannot grow the map.
  if (replicas.image.cluster.broker(replicaId) === undefined) return;
  replicas.isolation.onFollowerFetch(replicaId);
  followers.admit({ replicaId, connectionId: context.connectionId });
}

/** Returns the response size limit under the consumer's quota. Small responses avoid long throttle pauses. */
export function quotaMaxBytes({ quotas }: Pick<FetchDeps, 'quotas'>, context: RequestContext): number {
  return Math.ceil(quotas.quotaOf('consumer_byte_rate', context) / fetchesPerSecond);
}

function isEmpty(opened: Exclude<OpenedFetch, { kind: 'rejected' }>): boolean {
  return opened.kind === 'full' ? opened.partitions.length === 0 : opened.session.size === 0;
}

function finish(
  deps: FetchDeps,
  opened: Exclude<OpenedFetch, { kind: 'rejected' }>,
  { results }: Pick<RoundResult, 'results'>,
  context: RequestContext,
): FetchResponse {
  const { replicas, sessions, metrics, quotas } = deps;
  let readBytes = 0;
  let unknownPartitions = 0;
  const response = buildFetchResponse(results, {
    version: context.apiVersion,
    listenerName: context.listenerName,
    image: replicas.image,
    session: opened.session,
    isIncremental: opened.kind === 'incremental',
  });
  for (const { partition, records, errorCode, release } of results) {
    if (release !== undefined) context.onSent(release);
    if (partition.replica === undefined && !partition.isFollowerFetch) unknownPartitions++;
    if (partition.topic === '' || partition.replica === undefined) continue;
    const counts = metrics.of(partition.topic);
    if (partition.isFollowerFetch && records.byteLength > 0) {
      counts.replicationBytesOut += records.byteLength;
      replicas.quotas.record('leader', partition, records.byteLength);
    } else counts.bytesOut += records.byteLength;
    if (!partition.isFollowerFetch) readBytes += records.byteLength;
    if (errorCode !== ErrorCode.NONE && !isLeaderChange(errorCode)) counts.failedFetchRequests++;
    if (!partition.isFollowerFetch) counts.totalFetchRequests++;
  }
  if (readBytes > 0) context.throttle(quotas.charge('consumer_byte_rate', context, readBytes));
  release(opened);
  const { session } = opened;
  if (session === undefined || (session.size > 0 && unknownPartitions <= maxUnknownPartitionsPerSession))
    return response;
  sessions.remove(session);
  return { ...response, sessionId: 0 };
}

function release(opened: Exclude<OpenedFetch, { kind: 'rejected' }>): void {
  if (opened.session !== undefined) opened.session.waiting = undefined;
  else if (opened.kind === 'full') for (const partition of opened.partitions) partition.attach(undefined);
}

function readerOf({ authorizer }: FetchDeps, request: FetchRequest, context: RequestContext): FetchReader {
  const hasState = context.apiVersion >= replicaStateSince;
  const replicaId = hasState ? request.replicaState.replicaId : request.replicaId;
  const mayFollow = (): boolean => authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource);
  const mayRead = (topic: string): boolean => {
    return replicaId >= 0 ? mayFollow() : authorizer.authorize(context, 'READ', { type: 'TOPIC', name: topic });
  };
  return {
    replicaId,
    replicaEpoch: hasState ? request.replicaState.replicaEpoch : -1,
    isReadCommitted: request.isolationLevel === 1,
    mayReadFollowers: context.apiVersion >= followerReadsSince,
    clientRack: request.rackId,
    isClosed: () => context.closed,
    authorize: authorizer.allowsAll
      ? () => ErrorCode.NONE
      : (topic) => (mayRead(topic) ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED),
  };
}

function paramsOf(
  request: FetchRequest,
  {
    version,
    reader,
    deps,
    isUnauthorizedFollower,
  }: {
    readonly version: number;
    readonly reader: FetchReader;
    readonly deps: FetchDeps;
    readonly isUnauthorizedFollower: boolean;
  },
): FetchParams {
  const usesTopicIds = version >= topicIdsSince;
  const partitions: RequestedPartition[] = [];
  for (const topic of request.topics) {
    const { topic: name, topicId } = nameOf(topic, 0);
    for (const position of topic.partitions)
      partitions.push({ topic: name, topicId, partition: position.partition, position });
  }
  const forgotten: FetchPartitionId[] = [];
  for (const topic of request.forgottenTopicsData) {
    for (const partition of topic.partitions) forgotten.push(nameOf(topic, partition));
  }
  function nameOf(topic: { readonly topic: string; readonly topicId: string }, partition: number): FetchPartitionId {
    return usesTopicIds
      ? { topic: '', topicId: topic.topicId, partition }
      : { topic: topic.topic, topicId: '', partition };
  }
  const isFollower = reader.replicaId >= 0;
  const { sessionId } = request;
  // An unauthorized follower gets no session, because follower sessions can evict consumer sessions.
  const sessionEpoch =
    isUnauthorizedFollower && request.sessionEpoch === SessionEpoch.BEGIN ? SessionEpoch.NONE : request.sessionEpoch;
  const wakesForHighWatermark = isFollower && deps.rackAwareReads;
  return { sessionId, sessionEpoch, usesTopicIds, isFollower, wakesForHighWatermark, partitions, forgotten };
}
