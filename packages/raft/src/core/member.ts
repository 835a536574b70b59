/**
 * The state of one quorum member, shared by all handlers in this directory, with the methods that change it and emit
 * effects. It guarantees that a changed quorum state is persisted before any effect that depends on it.
 */
import { SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { LogEffectFields, QuorumState, RaftEffect } from './events.ts';
import { InFlightRequests } from './in-flight-requests.ts';
import type { LogBatch } from './log-batch.ts';
import { LogView, type InitialLog } from './log-view.ts';
import type { LeaderInfo, OutboundResponse, SentRequest } from './messages.ts';
import { RejectedVotes, type RejectedVote } from './rejected-votes.ts';
import {
  addressOn,
  replicaName,
  sameReplica,
  type Endpoint,
  type PeerAddress,
  type ReplicaKey,
} from './voters/replica-key.ts';
import type { RoleState } from './states.ts';

const maxBackoffDoublings = 10;

/** The subset of RaftConfig that the core uses. */
export interface CoreConfig {
  /** controller.quorum.election.timeout.ms */
  readonly electionTimeoutMs: number;
  /** controller.quorum.election.backoff.max.ms */
  readonly electionBackoffMaxMs: number;
  /** controller.quorum.fetch.timeout.ms */
  readonly fetchTimeoutMs: number;
  /** controller.quorum.request.timeout.ms */
  readonly requestTimeoutMs: number;
  /** controller.quorum.retry.backoff.ms */
  readonly retryBackoffMs: number;
  /** controller.quorum.fetch.max.bytes */
  readonly fetchMaxBytes: number;
  /** controller.quorum.fetch.snapshot.max.bytes */
  readonly fetchSnapshotMaxBytes: number;
  /** The maximum time that the leader delays a Fetch when it has no new data. */
  readonly fetchMaxWaitMs: number;
  /** controller.quorum.auto.join.enable */
  readonly autoJoin: boolean;
  /** controller.quorum.majority.bootstrap.enable */
  readonly majorityBootstrap: boolean;
}

export interface CoreOptions {
  readonly local: ReplicaKey;
  /** The listener used to connect to controllers: the first entry of `controller.listener.names`. */
  readonly listenerName: string;
  /** This node's advertised controller listeners. */
  readonly endpoints: readonly Endpoint[];
  readonly canBeVoter: boolean;
  /** The addresses at which to discover the leader, in addition to the known voters. */
  readonly bootstrapServers: readonly PeerAddress[];
  /** The persisted election state, or undefined if there is no `quorum-state` file. */
  readonly quorumState: QuorumState | undefined;
  readonly log: InitialLog;
  readonly config: CoreConfig;
  /** The seed for all randomness in the core, which makes it deterministic. */
  readonly seed: number;
}

/**
 * The result of the last request to a peer. `text` follows the peer's name in a log message, for example "is
 * reachable".
 */
export interface PeerStatus {
  readonly kind: 'reachable' | 'unreachable' | 'fresh';
  readonly text: string;
}

export const noQuorumState: QuorumState = { leaderId: -1, leaderEpoch: 0, voted: undefined, isAuthoritative: false };

export class Member {
  readonly options: CoreOptions;
  readonly config: CoreConfig;
  readonly local: ReplicaKey;
  readonly log: LogView;
  readonly inFlight = new InFlightRequests();
  readonly random: SeededRandom;
  role: RoleState;
  now = 0;
  /** The number of consecutive lost elections, which determines the election backoff. */
  lostElections = 0;
  /**
   * The time at which a graceful shutdown completes regardless of acknowledgments. Undefined until one is requested.
   */
  shutdownDeadline: number | undefined;
  isShutDown = false;
  /** The recent resignations for a stalled disk. See disk-stall.ts. */
  readonly stallResignations = { count: 0, lastAt: -Infinity };
  /** True if the member has become eligible to vote, in this process or according to its `quorum-state` file. */
  hasParticipated: boolean;
  /** True if no other voter can have a committed record that this member lacks. See fresh-voter.ts. */
  isAuthoritative: boolean;
  /** Keyed by `host:port`. */
  readonly peerStatuses = new Map<string, PeerStatus>();
  /** The time of the next warning that there is no leader. Undefined while there is one. */
  quorumWarningAt: number | undefined;
  readonly rejectedVotes = new RejectedVotes();
  #out: RaftEffect[] = [];
  #persisted: QuorumState;
  #announced = { leaderId: -1, epoch: -1 };
  #nextPeer = 0;

  constructor(options: CoreOptions) {
    this.options = options;
    this.config = options.config;
    this.local = options.local;
    this.log = new LogView(options.log);
    this.random = new SeededRandom(options.seed);
    this.#persisted = options.quorumState ?? noQuorumState;
    this.hasParticipated = options.quorumState !== undefined && options.quorumState.isFresh !== true;
    this.isAuthoritative = this.#persisted.isAuthoritative && this.log.kraftVersion === 0 && this.log.endOffset > 0;
    const { leaderEpoch, voted } = this.#persisted;
    this.role = { role: 'unattached', epoch: leaderEpoch, leaderId: -1, voted, electionDeadline: Infinity };
  }

  get epoch(): number {
    return this.role.epoch;
  }

  get isVoter(): boolean {
    return this.options.canBeVoter && this.log.voters.has(this.local);
  }

  /** True if this voter may have lost its earlier votes with a replaced disk. See fresh-voter.ts. */
  get isFreshVoter(): boolean {
    return !this.hasParticipated && this.options.canBeVoter && !this.log.voters.isOnly(this.local);
  }

  /** The current leader's ID, or -1 if unknown. */
  get leaderId(): number {
    const { role } = this;
    if (role.role === 'leader') return this.local.id;
    if (role.role === 'follower') return role.leader.nodeId;
    if (role.role === 'unattached') return role.leaderId;
    return -1;
  }

  /** Returns the leader's address on the given listener, or undefined if it is unknown. */
  leaderAddressOn(listenerName: string): PeerAddress | undefined {
    const { role, log, local, options } = this;
    if (role.role === 'leader') return addressOn(listenerName, { id: local.id, endpoints: options.endpoints });
    if (role.role !== 'follower') return undefined;
    const { leader, leaderEndpoints } = role;
    if (listenerName === options.listenerName) return leader;
    const advertised = addressOn(listenerName, { id: leader.nodeId, endpoints: leaderEndpoints });
    return advertised ?? log.voters.addressOf(leader.nodeId, listenerName);
  }

  get leaderAddress(): PeerAddress | undefined {
    return this.leaderAddressOn(this.options.listenerName);
  }

  addressOf(voterId: number): PeerAddress | undefined {
    return this.log.voters.addressOf(voterId, this.options.listenerName);
  }

  /** The addresses of the other voters. */
  get peers(): PeerAddress[] {
    const { voters } = this.log.voters;
    return voters.flatMap(({ id }) => (id === this.local.id ? [] : (this.addressOf(id) ?? [])));
  }

  begin(now: number, out: RaftEffect[]): void {
    this.now = now;
    this.#out = out;
  }

  /** Called after each input is handled. Persists the quorum state if it changed, and announces any leader change. */
  end(): void {
    this.#persist();
    this.#announce();
  }

  emit(effect: RaftEffect): void {
    this.#persist();
    this.#out.push(effect);
  }

  respond(token: number, response: OutboundResponse): void {
    this.emit({ kind: 'respond', token, response });
  }

  /** Sends a request and returns true, unless one of the same kind is in flight to that peer or is backing off. */
  send(to: PeerAddress, request: SentRequest): boolean {
    if (!this.inFlight.isIdle(request.kind, to.nodeId, this.now)) return false;
    const call = this.inFlight.begin({ to, request, now: this.now, timeoutMs: this.config.requestTimeoutMs });
    this.emit({ kind: 'send', correlation: call.correlation, to, request });
    return true;
  }

  append(batch: LogBatch): void {
    this.log.append(batch);
    this.emit({ kind: 'append', batch });
  }

  /** Advances the high watermark. It never moves backward. */
  commitTo(highWatermark: number): void {
    if (highWatermark <= this.log.highWatermark) return;
    this.log.highWatermark = highWatermark;
    this.emit({ kind: 'commit', highWatermark });
  }

  logMessage(level: 'info' | 'warn', message: string, fields: LogEffectFields = {}): void {
    this.emit({ kind: 'log', level, message, fields: { epoch: this.epoch, ...fields } });
  }

  /** Records and logs a rejected vote, whether this member rejected a candidate or was itself rejected by a voter. */
  recordRejectedVote(rejected: Pick<RejectedVote, 'candidate' | 'voter' | 'reason'>): void {
    if (!this.rejectedVotes.add({ ...rejected, epoch: this.epoch }, this.now)) return;
    this.logMessage('info', 'vote request rejected', rejected);
  }

  /** Returns the current leader and epoch, which every response includes. */
  leaderInfo(error: ErrorCode = ErrorCode.NONE): LeaderInfo {
    return { error, leaderId: this.leaderId, leaderEpoch: this.epoch, leader: this.leaderAddress };
  }

  /** Returns a random deadline that is between `fromMs` (inclusive) and twice `fromMs` (exclusive) from now. */
  randomDeadline(fromMs: number): number {
    return this.now + fromMs + this.random.below(Math.max(1, fromMs));
  }

  /** Returns the next election time after `lost` losses: exponential backoff, with jitter to break split votes. */
  electionBackoff(lost: number): number {
    const { electionBackoffMaxMs, retryBackoffMs } = this.config;
    const maxMs = Math.min(electionBackoffMaxMs, retryBackoffMs * 2 ** Math.min(lost, maxBackoffDoublings));
    return this.now + 1 + this.random.below(Math.max(1, maxMs));
  }

  /** Picks the next peer for leader discovery, round-robin among the voters and bootstrap servers. */
  anyPeer(): PeerAddress | undefined {
    const candidates = [...this.peers, ...this.options.bootstrapServers];
    for (let i = 0; i < candidates.length; i++) {
      const peer = candidates[(this.#nextPeer + i) % candidates.length];
      if (peer === undefined || !this.inFlight.isIdle('fetch', peer.nodeId, this.now)) continue;
      this.#nextPeer = (this.#nextPeer + i + 1) % candidates.length;
      return peer;
    }
    return undefined;
  }

  describe(): string {
    return `${replicaName(this.local)} ${this.role.role} in epoch ${this.epoch}`;
  }

  #persist(): void {
    const { epoch: leaderEpoch, isAuthoritative, isFreshVoter } = this;
    const leaderId = persistedLeader(this);
    const voted = voteOf(this);
    const before = this.#persisted;
    const isSameVote = before.leaderEpoch === leaderEpoch && sameVote(before.voted, voted);
    const hasCaughtUp = before.isFresh === true && !isFreshVoter;
    const isOtherwiseSame = isSameVote && before.isAuthoritative === isAuthoritative && !hasCaughtUp;
    if (isOtherwiseSame && before.leaderId === leaderId) return;
    const state: QuorumState = {
      leaderId,
      leaderEpoch,
      voted,
      isAuthoritative,
      ...(isFreshVoter && { isFresh: true }),
    };
    this.#persisted = state;
    // The persisted vote already keeps a restarted member from voting or leading again in this epoch. Waiting for the
    // disk here, first on the leader and then on a follower, could take the new leader's whole check-quorum timeout.
    const isHint = isOtherwiseSame && voted !== undefined;
    this.#out.push({ kind: isHint ? 'saveLeaderHint' : 'persistQuorumState', state });
  }

  #announce(): void {
    const { role } = this;
    const leaderId = role.role === 'leader' || role.role === 'follower' ? this.leaderId : -1;
    if (leaderId === this.#announced.leaderId && this.epoch === this.#announced.epoch) return;
    this.#announced = { leaderId, epoch: this.epoch };
    const epochStartOffset = role.role === 'leader' ? role.epochStartOffset : -1;
    const isLeader = role.role === 'leader';
    this.#out.push({ kind: 'announceLeader', leaderId, epoch: this.epoch, isLeader, epochStartOffset });
  }
}

function persistedLeader({ role, local }: Member): number {
  if (role.role === 'leader' || role.role === 'resigned') return local.id;
  if (role.role === 'follower') return role.leader.nodeId;
  if (role.role === 'unattached') return role.leaderId;
  if (role.role === 'prospective') return role.leader?.leader.nodeId ?? -1;
  return -1;
}

export function voteOf({ role, local }: Member): ReplicaKey | undefined {
  if (role.role === 'candidate' || role.role === 'leader' || role.role === 'resigned') return local;
  return role.voted;
}

function sameVote(a: ReplicaKey | undefined, b: ReplicaKey | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && sameReplica(a, b));
}
