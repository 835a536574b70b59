/**
 * The states of a quorum member (KIP-595, KIP-996). Each has the current epoch and, where applicable, the vote cast in
 * it. Only the functions in transitions.ts change the state; that file has the state diagram.
 */
import type { FetchRequest } from './messages.ts';
import type { OffsetAndEpoch } from './epoch-cache.ts';
import type { PeerAddress, ReplicaKey, Endpoint } from './voters/replica-key.ts';
import type { VersionRange } from './voters/voter-set.ts';

/** The member knows the current epoch but has no leader to fetch from. */
export interface Unattached {
  readonly role: 'unattached';
  readonly epoch: number;
  /** The leader of the epoch if its ID is known but its address is not; otherwise -1. */
  readonly leaderId: number;
  voted: ReplicaKey | undefined;
  /** The time at which to start an election. Infinity for an observer. */
  electionDeadline: number;
}

export interface Follower {
  readonly role: 'follower';
  readonly epoch: number;
  readonly leader: PeerAddress;
  readonly leaderEndpoints: readonly Endpoint[];
  readonly voted: ReplicaKey | undefined;
  /** The time at which the leader is considered lost unless a fetch succeeds first. */
  fetchDeadline: number;
  /** True once a fetch from this leader has succeeded. The follower then rejects pre-votes. */
  hasFetched: boolean;
  /** The number of consecutive failed fetches. */
  failures: number;
  /** True if the leader resigned or is unreachable. The follower then grants pre-votes and starts an election early. */
  isLeaderLost: boolean;
  /** The leader's high watermark from the last fetch in which the logs matched, or -1 before the first such fetch. */
  leaderHighWatermark: number;
  /** The time at which that fetch was sent, so the leader had `leaderHighWatermark` no earlier than this. */
  leaderHighWatermarkAt: number;
  snapshot: SnapshotTransfer | undefined;
  /** The earliest time for the next UpdateRaftVoter request or auto-join (AddRaftVoter) request. */
  voterUpdateDeadline: number;
  hasUpdatedVoter: boolean;
}

export interface SnapshotTransfer {
  readonly id: OffsetAndEpoch;
  /** The next byte position to fetch, or undefined until the partial file is open. */
  position: number | undefined;
  /** True while the completely fetched file is being verified. */
  installing: boolean;
}

/** The member is requesting pre-votes, without having bumped its epoch (KIP-996). */
export interface Prospective {
  readonly role: 'prospective';
  readonly epoch: number;
  /** The previous follower state, to which the member returns if the pre-vote fails. */
  readonly leader: Follower | undefined;
  voted: ReplicaKey | undefined;
  readonly votes: Votes;
  electionDeadline: number;
}

/** The member has bumped the epoch, voted for itself and is requesting votes. */
export interface Candidate {
  readonly role: 'candidate';
  readonly epoch: number;
  readonly votes: Votes;
  electionDeadline: number;
  /** True once the candidate no longer expects to win and has shortened `electionDeadline` to an election backoff. */
  isBackingOff: boolean;
  /** By voter ID, the time until which a voter whose requests fail may only be busy persisting its vote. */
  readonly votesDueAt: Map<number, number>;
}

interface Votes {
  readonly granted: Map<number, ReplicaKey>;
  readonly rejected: Set<number>;
}

export interface Leader {
  readonly role: 'leader';
  readonly epoch: number;
  /** The offset of this epoch's LeaderChange record. The high watermark advances only once a majority has it. */
  readonly epochStartOffset: number;
  /** The progress of voters and observers, keyed by `replicaName`. */
  readonly replicas: Map<string, ReplicaProgress>;
  /** The voters that have acknowledged this leader, by responding to BeginQuorumEpoch or by fetching. */
  readonly acknowledged: Set<number>;
  beginQuorumDeadline: number;
  /** The voters that have fetched since `checkQuorumDeadline` was last reset. */
  readonly fetchedVoters: Set<number>;
  checkQuorumDeadline: number;
  /**
   * The voters that have reported the current high watermark. Tracked only while the leader is authoritative (see
   * fresh-voter.ts).
   */
  readonly caughtUpVoters: Set<number>;
  /**
   * The duration that the current disk stall had when the other voters began to keep up without interruption, or
   * Infinity if they do not (see disk-stall.ts).
   */
  outpacedFromMs: number;
  readonly delayedFetches: DelayedFetch[];
  voterChange: VoterChange | undefined;
  /** The UpdateRaftVoter data of each voter at kraft.version 0, which is kept only in memory. */
  readonly voterUpdates: Map<number, VoterUpdate>;
}

interface VoterUpdate extends ReplicaKey {
  readonly endpoints: readonly Endpoint[];
  readonly kraftVersions: VersionRange;
}

export interface ReplicaProgress {
  readonly key: ReplicaKey;
  /** The offset up to which the replica has synced its log, or -1 if unknown. */
  endOffset: number;
  lastFetchAt: number;
  lastCaughtUpAt: number;
  /** The leader's log end offset at the time of the replica's last fetch. */
  leaderEndAtLastFetch: number;
}

interface DelayedFetch {
  readonly token: number;
  readonly request: FetchRequest;
  readonly deadline: number;
}

/** An AddRaftVoter or RemoveRaftVoter request in progress. The leader handles only one at a time. */
export interface VoterChange {
  readonly kind: 'addVoter' | 'removeVoter';
  readonly token: number;
  readonly voter: ReplicaKey;
  readonly endpoints: readonly Endpoint[];
  readonly ackWhenCommitted: boolean;
  readonly deadline: number;
  /** The kraft.version range that the new voter supports. Undefined until its ApiVersions response arrives. */
  kraftVersions: VersionRange | undefined;
  /** The offset of the VotersRecord, or undefined until it is appended. */
  offset: number | undefined;
}

/** The member has resigned as the leader of this epoch and is waiting for a new election. */
export interface Resigned {
  readonly role: 'resigned';
  readonly epoch: number;
  readonly preferredCandidates: readonly ReplicaKey[];
  /** Voters that have not acknowledged EndQuorumEpoch. */
  readonly unacknowledged: Set<number>;
  electionDeadline: number;
}

export type RoleState = Unattached | Follower | Prospective | Candidate | Leader | Resigned;
export type RoleName = RoleState['role'];
