/**
 * Handles ListOffsets v1-11. It looks up offsets by timestamp or by a special value: -1 latest, -2 earliest, -3 max
 * timestamp, -4 earliest local, -5 latest tiered, -6 earliest pending upload. Timestamps are searched in both tiers.
 * Consumers see offsets up to the high watermark or last stable offset, and replicas up to the log end offset.
 */
import { DiskError, earliest, latest } from '@tidelog/base';
import type { PartitionLog } from '@tidelog/log';
import { handler, type RequestContext } from '@tidelog/net';
import {
  ErrorCode,
  IsolationLevel,
  ListOffsets,
  ProtocolError,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import type { Authorizer } from '@tidelog/security';
import { distinctPartitions } from '../requests/duplicate-items.ts';
import type { ReadBound } from '../replication/replica.ts';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';
import { mapInSteps } from '../requests/map-in-steps.ts';
import type { RemoteReads } from './remote-reads.ts';

export interface ListOffsetsDeps {
  readonly replicas: Replicas;
  readonly remoteReads: RemoteReads;
  readonly authorizer: Authorizer;
}

type ListOffsetsRequest = RequestOf<typeof ListOffsets>;
type ListOffsetsResponse = ResponseInputOf<typeof ListOffsets>;
type RequestPartition = ListOffsetsRequest['topics'][number]['partitions'][number];
type PartitionResult = ListOffsetsResponse['topics'][number]['partitions'][number];

export const listOffsets = handler(ListOffsets, [1, 11], handleListOffsets);

const maxTimestamp = -3;
const earliestLocal = -4;
const latestTiered = -5;
const earliestPendingUpload = -6;

/** The first API version that supports each special timestamp. */
const specialTimestampSince = new Map([
  [latest, 1],
  [earliest, 1],
  [maxTimestamp, 7],
  [earliestLocal, 8],
  [latestTiered, 9],
  [earliestPendingUpload, 11],
]);
const offsetNotAvailableSince = 5;
/** The replica IDs of clients that are not brokers. */
const regularConsumer = -1;
const debugConsumer = -2;

async function handleListOffsets(
  deps: ListOffsetsDeps,
  request: ListOffsetsRequest,
  context: RequestContext,
): Promise<ListOffsetsResponse> {
  const distinct = distinctPartitions(request.topics, ({ partitionIndex }) => partitionIndex);
  const topics = await mapInSteps(context, distinct, async ({ name, partitions, repeated }) => {
    const results = await mapInSteps(context, partitions, async (requested) => {
      // As in Kafka, a duplicate partition is invalid, because its entries may have different timestamps.
      if (repeated.has(requested)) return failed(requested, ErrorCode.INVALID_REQUEST);
      return listPartition(deps, { topic: name, requested, request, context });
    });
    return { name, partitions: results };
  });
  return { topics };
}

interface OffsetQuery {
  readonly topic: string;
  readonly requested: RequestPartition;
  readonly request: ListOffsetsRequest;
  readonly context: RequestContext;
}

async function listPartition(deps: ListOffsetsDeps, query: OffsetQuery): Promise<PartitionResult> {
  const { topic, requested, request, context } = query;
  const { replicas, authorizer } = deps;
  if (!authorizer.authorize(context, 'DESCRIBE', { type: 'TOPIC', name: topic })) {
    return failed(requested, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }
  if (requested.timestamp < 0 && context.apiVersion < (specialTimestampSince.get(requested.timestamp) ?? Infinity)) {
    return failed(requested, ErrorCode.UNSUPPORTED_VERSION);
  }
  const replica = replicas.get(topic, requested.partitionIndex);
  if (replica === undefined) return failed(requested, replicas.errorOf(topic, requested.partitionIndex));
  const leaderOnly = request.replicaId !== debugConsumer;
  const error = replica.checkEpoch(requested.currentLeaderEpoch, { leaderOnly });
  if (error !== ErrorCode.NONE) return failed(requested, error);
  const { leaderEpoch } = replica;
  const result = await lookUp(deps, replica, query).catch((cause: unknown) => {
    // An unreadable batch is a storage error, not a client error.
    if (!(cause instanceof DiskError || cause instanceof ProtocolError)) throw cause;
    const isTimeout = cause.code === ErrorCode.REQUEST_TIMED_OUT;
    return failed(requested, isTimeout ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.KAFKA_STORAGE_ERROR);
  });
  // Discard the result if the replica was closed or its epoch changed, as the log may have been truncated or deleted.
  const isStale = replica.isClosed || replica.leaderEpoch !== leaderEpoch;
  return isStale ? failed(requested, ErrorCode.NOT_LEADER_OR_FOLLOWER) : result;
}

async function lookUp(
  { remoteReads }: ListOffsetsDeps,
  replica: Replica,
  { requested, request, context }: OffsetQuery,
): Promise<PartitionResult> {
  const { log } = replica;
  if (log === undefined) return failed(requested, ErrorCode.KAFKA_STORAGE_ERROR);
  const isConsumer = request.replicaId === regularConsumer;
  const consumerBound = request.isolationLevel === IsolationLevel.READ_COMMITTED ? 'lastStableOffset' : 'highWatermark';
  const bound: ReadBound = isConsumer ? consumerBound : 'logEnd';
  const isUnknown = isConsumer && !replica.core.isHighWatermarkCurrent;
  const version = context.apiVersion;
  const unknown = version >= offsetNotAvailableSince ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.LEADER_NOT_AVAILABLE;
  const upTo = replica.endOf(bound);
  const timeoutMs = Math.min(request.timeoutMs > 0 ? request.timeoutMs : Infinity, remoteReads.lookupTimeoutMs);
  const wait = { timeoutMs, context };
  const isCanceled = (): boolean => context.closed;
  // The lookups search the disk before the bucket, so they still find a segment that is deleted from disk in between.
  switch (requested.timestamp) {
    case latest:
      if (isUnknown) return failed(requested, unknown);
      return found(requested, { offset: upTo, timestamp: -1, leaderEpoch: replica.leaderEpoch });
    case earliest:
      return found(requested, { offset: replica.logStartOffset, timestamp: -1, leaderEpoch: epochAtStart(replica) });
    case earliestLocal:
      return found(requested, offsetWithEpoch(replica, log, log.localLogStartOffset));
    case latestTiered: {
      const { remote } = log.tier;
      if (remote === undefined || remote.endOffset === remote.startOffset) return found(requested);
      return found(requested, { offset: remote.endOffset - 1, timestamp: -1, leaderEpoch: remote.lastEpoch });
    }
    case earliestPendingUpload: {
      const offset = Math.max(log.tier.remote?.endOffset ?? 0, log.logStartOffset);
      return found(requested, log.config.remoteStorageEnable ? offsetWithEpoch(replica, log, offset) : undefined);
    }
    case maxTimestamp: {
      const local = await log.maxTimestamp({ isCanceled });
      const newest = (await remoteReads.maxTimestamp(replica, local?.timestamp ?? 0, wait)) ?? local;
      if (newest !== undefined && newest.offset >= upTo && isUnknown) return failed(requested, unknown);
      return found(requested, newest !== undefined && newest.offset < upTo ? newest : undefined);
    }
    default: {
      if (replica.recoverableLoss !== undefined) return failed(requested, ErrorCode.KAFKA_STORAGE_ERROR);
      const local = await log.offsetForTimestamp(requested.timestamp, { upTo: replica.logEndOffset, isCanceled });
      const first = (await remoteReads.offsetForTimestamp(replica, requested.timestamp, wait)) ?? local;
      if (first !== undefined && first.offset >= upTo && isUnknown) return failed(requested, unknown);
      return found(requested, first !== undefined && first.offset < upTo ? first : undefined);
    }
  }
}

/** Returns the leader epoch of the first record in the log, or the current epoch if the log is empty. */
function epochAtStart({ log, leaderEpoch }: Replica): number {
  const isEmpty = log === undefined || log.logStartOffset >= log.logEndOffset;
  return isEmpty || log.earliestEpoch < 0 ? leaderEpoch : log.earliestEpoch;
}

function offsetWithEpoch(replica: Replica, log: PartitionLog, offset: number): Found {
  const leaderEpoch = offset > log.logStartOffset ? log.epochAt(offset) : epochAtStart(replica);
  return { offset, timestamp: -1, leaderEpoch };
}

interface Found {
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

function found(
  { partitionIndex }: RequestPartition,
  { offset, timestamp, leaderEpoch }: Found = nothing,
): PartitionResult {
  return { partitionIndex, errorCode: ErrorCode.NONE, timestamp, offset, leaderEpoch };
}

const nothing: Found = { offset: -1, timestamp: -1, leaderEpoch: -1 };

function failed({ partitionIndex }: RequestPartition, errorCode: ErrorCode): PartitionResult {
  return { partitionIndex, errorCode, timestamp: -1, offset: -1, leaderEpoch: -1 };
}
