/** Converts DescribeQuorum v0-2 between the core and the wire format. Monotonic ages become wall-clock timestamps. */
import { metadataTopic } from '@tidelog/base';
import { ErrorCode, errorName, type DescribeQuorum, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { RejectedVote, RejectedVotes } from '../core/rejected-votes.ts';
import type { DescribedReplica, DescribeQuorumResponse } from '../core/messages.ts';
import { listenersOf, onlyPartition } from './common.ts';

export function isDescribeRequestFor(request: RequestOf<typeof DescribeQuorum>): boolean {
  return onlyPartition(request.topics) !== undefined;
}

export function writeDescribeResponse(
  response: DescribeQuorumResponse,
  wallNow: number,
): ResponseInputOf<typeof DescribeQuorum> {
  const { error, leaderId, leaderEpoch, highWatermark, voters, observers, nodes, rejectedVotes } = response;
  const timeOf = (ageMs: number): number => (ageMs === Infinity ? -1 : Math.floor(wallNow - ageMs));
  const replica = ({ id, directoryId, logEndOffset, lastFetchAgeMs, lastCaughtUpAgeMs }: DescribedReplica) => ({
    replicaId: id,
    replicaDirectoryId: directoryId,
    logEndOffset,
    lastFetchTimestamp: timeOf(lastFetchAgeMs),
    lastCaughtUpTimestamp: timeOf(lastCaughtUpAgeMs),
  });
  const partition = {
    partitionIndex: 0,
    errorCode: error,
    errorMessage: error === ErrorCode.NONE ? rejectionsText(rejectedVotes, wallNow) : errorName(error),
    leaderId,
    leaderEpoch,
    highWatermark,
    currentVoters: voters.map(replica),
    observers: observers.map(replica),
  };
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    topics: [{ topicName: metadataTopic, partitions: [partition] }],
    nodes: nodes.map(({ id, endpoints }) => ({ nodeId: id, listeners: listenersOf(endpoints) })),
  };
}

interface ReportedRejection extends RejectedVote {
  /** The time of the rejection, in milliseconds since the Unix epoch. */
  readonly time: number;
}

/**
 * Encodes rejected votes as JSON for the `errorMessage` field. DescribeQuorum has no field for them, and Kafka ignores
 * `errorMessage` in a successful response.
 */
function rejectionsText(rejected: ReturnType<RejectedVotes['asOf']>, wallNow: number): string | null {
  if (rejected.length === 0) return null;
  return JSON.stringify(
    rejected.map(({ ageMs, ...one }): ReportedRejection => ({ ...one, time: Math.floor(wallNow - ageMs) })),
  );
}

/** Parses the rejected votes from the `errorMessage` of a successful DescribeQuorum. Apache Kafka reports none. */
export function parseRejectedVotes(message: string | null): readonly ReportedRejection[] {
  return message?.startsWith('[') === true ? (JSON.parse(message) as readonly ReportedRejection[]) : [];
}
