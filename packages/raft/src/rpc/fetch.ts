/** Converts Fetch v4-18 for the metadata partition between the wire format and the core. v13+ uses the topic ID. */
import { Chunks, metadataTopic, metadataTopicId, zeroUuid } from '@tidelog/base';
import {
  ErrorCode,
  type Fetch,
  type RequestInputOf,
  type RequestOf,
  type ResponseInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { OutboundResponse, FetchRequest, FetchResponse } from '../core/messages.ts';
import { decodeBatches } from '../storage/batch-codec.ts';
import { errorOf, isMetadataTopic, leaderInfoOf, nodeEndpoints } from './common.ts';

export type OutboundFetchResponse = Extract<OutboundResponse, { kind: 'fetch' }>;

/** The first version with the fields that detect a diverged log and that name the leader and the snapshot (KIP-595). */
const raftFieldsSince = 12;

/** Returns undefined unless the request is a Raft fetch of exactly the metadata partition. */
export function readFetchRequest(request: RequestOf<typeof Fetch>, apiVersion: number): FetchRequest | undefined {
  if (apiVersion < raftFieldsSince) return undefined;
  const topic = request.topics[0];
  const partition = topic?.partitions[0];
  if (topic === undefined || partition === undefined || request.topics.length !== 1) return undefined;
  if (topic.partitions.length !== 1 || partition.partition !== 0 || !isMetadataTopic(topic)) return undefined;
  const id = apiVersion >= 15 ? request.replicaState.replicaId : request.replicaId;
  return {
    kind: 'fetch',
    replica: { id, directoryId: apiVersion >= 17 ? partition.replicaDirectoryId : zeroUuid },
    currentLeaderEpoch: partition.currentLeaderEpoch,
    fetchOffset: partition.fetchOffset,
    lastFetchedEpoch: partition.lastFetchedEpoch,
    maxBytes: Math.min(request.maxBytes, partition.partitionMaxBytes),
    maxWaitMs: request.maxWaitMs,
    highWatermark: apiVersion >= 18 ? partition.highWatermark : Infinity,
  };
}

/** Builds the response to an invalid request. Versions before 7 have no top-level error, so the partitions carry it. */
export function rejectFetchRequest(
  { topics }: RequestOf<typeof Fetch>,
  errorCode: ErrorCode,
  apiVersion: number,
): ResponseInputOf<typeof Fetch> {
  if (apiVersion >= 7) return { errorCode, responses: [] };
  const failed = {
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    abortedTransactions: null,
    records: Chunks.empty,
  };
  const responses = topics.map(({ topic, partitions }) => {
    return {
      topic,
      topicId: zeroUuid,
      partitions: partitions.map(({ partition }) => ({ ...failed, partitionIndex: partition })),
    };
  });
  return { errorCode: ErrorCode.NONE, responses };
}

export function writeFetchRequest(request: FetchRequest, clusterId: string): RequestInputOf<typeof Fetch> {
  const { replica, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, maxBytes, maxWaitMs, highWatermark } = request;
  const partition = {
    partition: 0,
    currentLeaderEpoch,
    fetchOffset,
    lastFetchedEpoch,
    partitionMaxBytes: maxBytes,
    replicaDirectoryId: replica.directoryId,
    highWatermark,
  };
  return {
    clusterId,
    replicaState: { replicaId: replica.id },
    maxWaitMs,
    minBytes: 0,
    maxBytes,
    topics: [{ topicId: metadataTopicId, partitions: [partition] }],
  };
}

export function writeFetchResponse(
  response: OutboundFetchResponse,
  records: Chunks,
  apiVersion: number,
): ResponseInputOf<typeof Fetch> {
  const { error, highWatermark, logStartOffset, diverging, snapshotId, leaderId, leaderEpoch } = response;
  const partition = {
    partitionIndex: 0,
    errorCode: error,
    highWatermark,
    lastStableOffset: highWatermark,
    logStartOffset,
    ...(diverging && { divergingEpoch: { epoch: diverging.epoch, endOffset: diverging.offset } }),
    ...(snapshotId && { snapshotId: { epoch: snapshotId.epoch, endOffset: snapshotId.offset } }),
    currentLeader: { leaderId, leaderEpoch },
    abortedTransactions: null,
    records,
  };
  const topic = apiVersion >= 13 ? { topicId: metadataTopicId } : { topic: metadataTopic };
  return {
    errorCode: ErrorCode.NONE,
    responses: [{ topic: metadataTopic, topicId: metadataTopicId, ...topic, partitions: [partition] }],
    nodeEndpoints: apiVersion >= 16 ? nodeEndpoints(response) : [],
  };
}

/** Converts a Fetch response. Throws a ProtocolError if its records are corrupt. */
export function readFetchResponse(response: ResponseOf<typeof Fetch>): FetchResponse {
  const partition = response.responses[0]?.partitions[0];
  const error = partition === undefined ? response.errorCode : partition.errorCode;
  const leader = partition && { ...partition.currentLeader, errorCode: partition.errorCode };
  const failed = errorOf(error) !== ErrorCode.NONE;
  const diverging = partition?.divergingEpoch;
  const snapshot = partition?.snapshotId;
  return {
    ...leaderInfoOf(response, leader),
    kind: 'fetch',
    highWatermark: partition?.highWatermark ?? -1,
    logStartOffset: partition?.logStartOffset ?? -1,
    diverging: diverging && diverging.epoch >= 0 ? { epoch: diverging.epoch, offset: diverging.endOffset } : undefined,
    snapshotId: snapshot && snapshot.endOffset >= 0 ? { epoch: snapshot.epoch, offset: snapshot.endOffset } : undefined,
    batches: failed ? [] : decodeBatches(partition?.records ?? Chunks.empty),
  };
}
