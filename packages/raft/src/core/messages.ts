/**
 * The Raft requests and responses as the state machine sees them, for a single partition and without wire versions. The
 * I/O layer validates the cluster ID and topic, and converts to and from the wire format (see ../rpc).
 */
import type { ErrorCode } from '@tidelog/protocol';
import type { OffsetAndEpoch } from './epoch-cache.ts';
import type { LogBatch } from './log-batch.ts';
import type { RejectedVotes } from './rejected-votes.ts';
import type { Endpoint, PeerAddress, ReplicaKey } from './voters/replica-key.ts';
import type { VersionRange } from './voters/voter-set.ts';

/** The error code and current leader, which every response includes. The ID and epoch are -1 if unknown. */
export interface LeaderInfo {
  readonly error: ErrorCode;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly leader: PeerAddress | undefined;
}

export interface VoteRequest {
  readonly kind: 'vote';
  readonly epoch: number;
  readonly candidate: ReplicaKey;
  /** The voter that the candidate intends to reach. Undefined before version 1. */
  readonly voter: ReplicaKey | undefined;
  readonly lastEpoch: number;
  readonly lastOffset: number;
  readonly preVote: boolean;
}

export interface VoteResponse extends LeaderInfo {
  readonly kind: 'vote';
  readonly granted: boolean;
}

export interface BeginQuorumEpochRequest {
  readonly kind: 'beginQuorumEpoch';
  readonly voter: ReplicaKey | undefined;
  readonly leaderId: number;
  readonly epoch: number;
  readonly endpoints: readonly Endpoint[];
}

export interface BeginQuorumEpochResponse extends LeaderInfo {
  readonly kind: 'beginQuorumEpoch';
}

export interface EndQuorumEpochRequest {
  readonly kind: 'endQuorumEpoch';
  readonly leaderId: number;
  readonly epoch: number;
  /** The successors in order of preference, most up-to-date first. */
  readonly preferredCandidates: readonly ReplicaKey[];
  readonly endpoints: readonly Endpoint[];
}

export interface EndQuorumEpochResponse extends LeaderInfo {
  readonly kind: 'endQuorumEpoch';
}

export interface FetchRequest {
  readonly kind: 'fetch';
  /** The fetching replica. A negative ID denotes a client whose progress the leader does not track. */
  readonly replica: ReplicaKey;
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  readonly maxBytes: number;
  readonly maxWaitMs: number;
  /** The high watermark that the replica knows, or Infinity before version 18, which does not report it. */
  readonly highWatermark: number;
}

export interface FetchResponse extends LeaderInfo {
  readonly kind: 'fetch';
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly diverging: OffsetAndEpoch | undefined;
  readonly snapshotId: OffsetAndEpoch | undefined;
  readonly batches: readonly LogBatch[];
}

export interface FetchSnapshotRequest {
  readonly kind: 'fetchSnapshot';
  readonly replica: ReplicaKey;
  readonly currentLeaderEpoch: number;
  readonly id: OffsetAndEpoch;
  readonly position: number;
  readonly maxBytes: number;
}

export interface FetchSnapshotResponse extends LeaderInfo {
  readonly kind: 'fetchSnapshot';
  readonly id: OffsetAndEpoch;
  readonly size: number;
  readonly position: number;
  readonly bytes: Buffer;
}

export interface AddVoterRequest {
  readonly kind: 'addVoter';
  readonly voter: ReplicaKey;
  readonly endpoints: readonly Endpoint[];
  readonly timeoutMs: number;
  readonly ackWhenCommitted: boolean;
}

export interface RemoveVoterRequest {
  readonly kind: 'removeVoter';
  readonly voter: ReplicaKey;
}

export interface UpdateVoterRequest {
  readonly kind: 'updateVoter';
  readonly currentLeaderEpoch: number;
  readonly voter: ReplicaKey;
  readonly endpoints: readonly Endpoint[];
  readonly kraftVersions: VersionRange;
}

export interface VoterChangeResponse extends LeaderInfo {
  readonly kind: 'addVoter' | 'removeVoter' | 'updateVoter';
  readonly detail: string | undefined;
}

interface DescribeQuorumRequest {
  readonly kind: 'describeQuorum';
}

export interface DescribedReplica extends ReplicaKey {
  readonly logEndOffset: number;
  /** Milliseconds since the last fetch, or Infinity if the replica has never fetched. */
  readonly lastFetchAgeMs: number;
  readonly lastCaughtUpAgeMs: number;
}

export interface DescribeQuorumResponse extends LeaderInfo {
  readonly kind: 'describeQuorum';
  readonly highWatermark: number;
  readonly voters: readonly DescribedReplica[];
  readonly observers: readonly DescribedReplica[];
  readonly nodes: readonly { readonly id: number; readonly endpoints: readonly Endpoint[] }[];
  readonly rejectedVotes: ReturnType<RejectedVotes['asOf']>;
}

/** Sent by the leader to learn which kraft.version levels a new voter supports. */
interface ApiVersionsRequest {
  readonly kind: 'apiVersions';
}

export interface ApiVersionsResponse {
  readonly kind: 'apiVersions';
  readonly error: ErrorCode;
  readonly kraftVersions: VersionRange;
}

/** The requests that a node handles. */
export type ServedRequest =
  | VoteRequest
  | BeginQuorumEpochRequest
  | EndQuorumEpochRequest
  | FetchRequest
  | FetchSnapshotRequest
  | AddVoterRequest
  | RemoveVoterRequest
  | UpdateVoterRequest
  | DescribeQuorumRequest;

/** The requests that a node sends. */
export type SentRequest = Exclude<ServedRequest, DescribeQuorumRequest> | ApiVersionsRequest;

export type SentResponse =
  | VoteResponse
  | BeginQuorumEpochResponse
  | EndQuorumEpochResponse
  | FetchResponse
  | FetchSnapshotResponse
  | VoterChangeResponse
  | ApiVersionsResponse;

/**
 * A response that the state machine emits for the I/O layer to send. It refers to data by position, and the I/O layer
 * reads that data when it sends the response:
 *
 * - For Fetch, the records in the `read` range. They were readable when the response was built.
 * - For FetchSnapshot, up to `maxBytes` of the snapshot, starting at `position`.
 */
export type OutboundResponse =
  | VoteResponse
  | BeginQuorumEpochResponse
  | EndQuorumEpochResponse
  | VoterChangeResponse
  | DescribeQuorumResponse
  | (Omit<FetchResponse, 'batches'> & { readonly read: ReadRange | undefined })
  | (Omit<FetchSnapshotResponse, 'size' | 'bytes'> & { readonly maxBytes: number });

export interface ReadRange {
  readonly offset: number;
  readonly upTo: number;
  readonly maxBytes: number;
}
