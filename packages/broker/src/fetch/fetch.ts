/**
 * Fetch v4-18: reads for consumers and followers, in full or through sessions (KIP-227). A request that finds too
 * little waits without polling; the next request of its session, which may come while it waits, hurries it.
 */
import type { World } from '@tidelog/core';
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, Fetch, SessionEpoch, type RequestOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer, type ClientQuotas } from '@tidelog/security';
import { checkRequestItemLimit } from '../api/request-limits.ts';
import type { Replicas } from '../replication/replicas.ts';
import type { TopicMetrics } from '../topic-metrics.ts';
import { DelayedFetch } from './delayed-fetch.ts';
import { buildFetchResponse, type FetchResponse } from './fetch-response.ts';
import type { RoundResult } from './fetch-round.ts';
import type { FetchName, RequestedPartition } from './fetch-session.ts';
import type { FollowerConnections } from './follower-connections.ts';
import { openFetch, type FetchDemand, type OpenedFetch } from './open-fetch.ts';
import { PartitionReader, type FetchReader } from './partition-reader.ts';
import type { SessionCache } from './session-cache.ts';

export interface FetchDeps {
  readonly world: World;
  readonly replicas: Replicas;
  readonly sessions: SessionCache;
  readonly followers: FollowerConnections;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  readonly metrics: TopicMetrics;
  /** fetch.max.bytes */
  readonly fetchMaxBytes: number;
  /** replica.selector.class is the rack-aware one (KIP-392). */
  readonly rackAwareReads: boolean;
}

type FetchRequest = RequestOf<typeof Fetch>;

export const fetch = handler(Fetch, [4, 18], handleFetch, { pipelined: true });

/** At the least, of who has a quota. */
const fetchesPerSecond = 4;
const topicIdsSince = 13;
const followerReadsSince = 11;
const replicaStateSince = 15;

function handleFetch(
  deps: FetchDeps,
  request: FetchRequest,
  context: RequestContext,
): FetchResponse | Promise<FetchResponse> {
  checkRequestItemLimit(partitionsIn(request), 'partitions to fetch or forget');
  // Also of one that ends the session: a consumer that closes waits for the answer to both.
  const waiting = deps.sessions.get(request.sessionId)?.waiting;
  waiting?.hurry();
  if (waiting === undefined || waiting.isFinished) return serve(deps, request, context);
  // A read of the request before is on the disk; its answer belongs before this one's changes.
  return new Promise<void>((resolve) => waiting.onFinished(resolve)).then(() => handleFetch(deps, request, context));
}

function partitionsIn({ topics, forgottenTopicsData }: FetchRequest): number {
  let count = 0;
  for (const { partitions } of topics) count += partitions.length;
  for (const { partitions } of forgottenTopicsData) count += partitions.length;
  return count;
}

function serve(
  deps: FetchDeps,
  request: FetchRequest,
  context: RequestContext,
): FetchResponse | Promise<FetchResponse> {
  const reader = readerOf(deps, request, context);
  const isFollower = reader.replicaId >= 0;
  // Whoever only says that it is one gets nothing, and that at its own expense.
  const isImpostor = isFollower && !deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource, 'filter');
  if (isFollower && !isImpostor) admitFollower(deps, reader, context);
  const maxBytes = Math.min(request.maxBytes, deps.fetchMaxBytes, isFollower ? Infinity : bytesAtOnce(deps, context));
  const demand = demandOf(request, { version: context.apiVersion, reader, deps, isImpostor });
  const opened = openFetch(deps.sessions, demand, deps.world.clock.monotonic(), () => delayed.wake());
  if (opened.kind === 'rejected') return { errorCode: opened.errorCode, responses: [] };
  let response: FetchResponse | undefined;
  let resolve: ((value: FetchResponse) => void) | undefined;
  let reject: ((cause: unknown) => void) | undefined;
  const delayed = new DelayedFetch({
    world: deps.world,
    deadlines: deps.replicas.deadlines,
    reader: new PartitionReader(deps, reader),
    candidates: () => (opened.kind === 'full' ? opened.partitions : opened.session.candidates()),
    // What is read ends with a whole batch, so that it may be half of what it could be.
    minBytes: Math.min(request.minBytes, maxBytes / 2),
    maxBytes,
    reserve: (bytes) => context.reserveResponse(bytes),
    maxWaitMs: isEmpty(opened) ? 0 : request.maxWaitMs,
    // Without a session nobody remembers what the follower was told: it would be told again and again.
    answersForHighWatermark: demand.wakesForHighWatermark && opened.session !== undefined,
    onDone: (result) => {
      response = finish(deps, opened, result, context);
      resolve?.(response);
    },
    onFailed: (cause) => {
      release(opened);
      reject?.(cause);
    },
  });
  if (opened.session !== undefined) opened.session.waiting = delayed;
  delayed.start();
  if (response !== undefined) return response;
  const answer = new Promise<FetchResponse>((onResponse, onError) => {
    resolve = onResponse;
    reject = onError;
  });
  // Called at once when the connection has closed already.
  context.onClose(() => delayed.hurry());
  return answer;
}

function admitFollower({ replicas, followers }: FetchDeps, { replicaId }: FetchReader, context: RequestContext): void {
  context.exemptFromQuotas();
  // Ids that are made up are not remembered.
  if (replicas.image.cluster.broker(replicaId) === undefined) return;
  followers.admit({ replicaId, connectionId: context.connectionId });
}

/** A consumer with a quota reads little by little, rather than much and then nothing for long. */
function bytesAtOnce({ quotas }: FetchDeps, context: RequestContext): number {
  return Math.ceil(quotas.quotaOf('consumer_byte_rate', context) / fetchesPerSecond);
}

function isEmpty(opened: Exclude<OpenedFetch, { kind: 'rejected' }>): boolean {
  return opened.kind === 'full' ? opened.partitions.length === 0 : opened.session.size === 0;
}

function finish(
  deps: FetchDeps,
  opened: Exclude<OpenedFetch, { kind: 'rejected' }>,
  { results }: RoundResult,
  context: RequestContext,
): FetchResponse {
  const { replicas, sessions, metrics, quotas } = deps;
  let readBytes = 0;
  const response = buildFetchResponse(results, {
    version: context.apiVersion,
    listenerName: context.listenerName,
    image: replicas.image,
    session: opened.session,
    isIncremental: opened.kind === 'incremental',
  });
  for (const { partition, records, errorCode, release } of results) {
    if (release !== undefined) context.onSent(release);
    if (partition.topic === '' || partition.replica === undefined) continue;
    const counts = metrics.of(partition.topic);
    if (partition.isFollowers && records.byteLength > 0) {
      counts.replicationBytesOut += records.byteLength;
      replicas.quotas.record('leader', partition, records.byteLength);
    } else counts.bytesOut += records.byteLength;
    if (!partition.isFollowers) readBytes += records.byteLength;
    if (errorCode !== ErrorCode.NONE) counts.failedFetchRequests++;
    if (!partition.isFollowers) counts.totalFetchRequests++;
  }
  if (readBytes > 0) context.throttle(quotas.charge('consumer_byte_rate', context, readBytes));
  release(opened);
  if (opened.kind !== 'incremental' || opened.session.size > 0) return response;
  sessions.remove(opened.session);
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
    authorize: authorizer.allowsAll
      ? () => ErrorCode.NONE
      : (topic) => (mayRead(topic) ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED),
  };
}

function demandOf(
  request: FetchRequest,
  {
    version,
    reader,
    deps,
    isImpostor,
  }: { readonly version: number; readonly reader: FetchReader; readonly deps: FetchDeps; readonly isImpostor: boolean },
): FetchDemand {
  const usesTopicIds = version >= topicIdsSince;
  const partitions: RequestedPartition[] = [];
  for (const topic of request.topics) {
    for (const position of topic.partitions) partitions.push({ ...nameOf(topic, position.partition), position });
  }
  const forgotten: FetchName[] = [];
  for (const topic of request.forgottenTopicsData) {
    for (const partition of topic.partitions) forgotten.push(nameOf(topic, partition));
  }
  function nameOf(topic: { readonly topic: string; readonly topicId: string }, partition: number): FetchName {
    return usesTopicIds
      ? { topic: '', topicId: topic.topicId, partition }
      : { topic: topic.topic, topicId: '', partition };
  }
  const isFollower = reader.replicaId >= 0;
  const { sessionId } = request;
  // No session for it: those of consumers would have to yield to that.
  const sessionEpoch =
    isImpostor && request.sessionEpoch === SessionEpoch.BEGIN ? SessionEpoch.NONE : request.sessionEpoch;
  const wakesForHighWatermark = isFollower && deps.rackAwareReads;
  return { sessionId, sessionEpoch, usesTopicIds, isFollower, wakesForHighWatermark, partitions, forgotten };
}
