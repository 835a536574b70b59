/**
 * The pure state machine of KRaft: pull-based Raft (KIP-595) with snapshots (KIP-630), pre-votes (KIP-996) and dynamic
 * voters (KIP-853). This class only dispatches inputs to the handlers in this directory. The states are defined in
 * states.ts and transitions.ts, and the inputs and effects in events.ts.
 *
 * Timeouts are checked before each input is handled. A leader that was paused past its check-quorum deadline therefore
 * resigns before it serves any request.
 */
import { assert, unreachable, zeroUuid, type Core } from '@tidelog/base';
import { handleDescribeQuorum, laggingVoters, type LaggingVoter } from './describe.ts';
import { onDiskStalled, onQuorumStatePersisted } from './disk-stall.ts';
import { handleVote, onVoteResponse, pollElection } from './election.ts';
import {
  handleEndQuorumEpoch,
  isShutdownDone,
  onEndQuorumEpochFailed,
  onEndQuorumEpochResponse,
  pollResigned,
  requestShutdown,
} from './end-quorum.ts';
import type { RaftEffect, RaftInput } from './events.ts';
import { handleFetch, handleFetchSnapshot } from './fetch.ts';
import {
  onFetchProgress,
  onFetchResponse,
  onLeaderUnreachable,
  pauseFetching,
  pollFollower,
  pollUnattached,
} from './follower.ts';
import type { InFlightRequest } from './in-flight-requests.ts';
import { isHighWatermarkKnown } from './leader-progress.ts';
import { append, handleBeginQuorumEpoch, onBeginQuorumEpochResponse, pollLeader } from './leader.ts';
import type { LogBatch } from './log-batch.ts';
import type { LogView } from './log-view.ts';
import { Member, noQuorumState, type CoreOptions } from './member.ts';
import type { SentResponse, ServedRequest } from './messages.ts';
import { onPeerFailed, onPeerResponded, pollQuorumWait } from './quorum-wait.ts';
import type { PeerAddress } from './voters/replica-key.ts';
import {
  onFetchSnapshotResponse,
  onSnapshotInstalled,
  onSnapshotPartOpened,
  onSnapshotRejected,
} from './snapshot-fetch.ts';
import type { Leader, RoleState } from './states.ts';
import {
  becomeFollower,
  becomeProspective,
  becomeResigned,
  becomeResignedAfterRestart,
  becomeUnattached,
} from './transitions.ts';
import {
  handleAddVoter,
  handleRemoveVoter,
  handleUpdateVoter,
  onApiVersionsResponse,
  planKraftVersion,
  upgradeKraftVersion,
} from './voters/voter-change.ts';
import { onVoterChangeResponse } from './voters/voter-update.ts';

/** The maximum number of state transitions that one input may cause. Exceeding it indicates a transition loop. */
const maxTransitions = 10;

export class RaftCore implements Core<RaftInput, RaftEffect> {
  readonly #member: Member;

  constructor(options: CoreOptions) {
    this.#member = new Member(options);
  }

  get role(): RoleState {
    return this.#member.role;
  }

  get log(): Readonly<LogView> {
    return this.#member.log;
  }

  get isFreshVoter(): boolean {
    return this.#member.isVoter && this.#member.isFreshVoter;
  }

  get isVoter(): boolean {
    return this.#member.isVoter;
  }

  get laggingVoters(): LaggingVoter[] {
    return laggingVoters(this.#member);
  }

  /** See `RaftNode.highWatermarkSince`. */
  highWatermarkSince(time: number): number | undefined {
    const { role, log } = this.#member;
    if (role.role === 'leader') return isHighWatermarkKnown(this.#member, role) ? log.highWatermark : undefined;
    if (role.role !== 'follower' || role.leaderHighWatermarkAt < time) return undefined;
    // A new leader's high watermark can be outdated until it has committed a record of its own epoch.
    const { leaderHighWatermark: offset, epoch } = role;
    return offset > 0 && offset <= log.endOffset && log.epochs.epochAt(offset - 1) === epoch ? offset : undefined;
  }

  get leaderId(): number {
    return this.#member.leaderId;
  }

  get leaderAddress(): PeerAddress | undefined {
    return this.#member.leaderAddress;
  }

  leaderAddressOn(listenerName: string): PeerAddress | undefined {
    return this.#member.leaderAddressOn(listenerName);
  }

  step(input: RaftInput, now: number, out: RaftEffect[]): void {
    const member = this.#member;
    if (member.isShutDown) return;
    member.begin(now, out);
    if (input.kind === 'started') restore(member);
    else this.#expire();
    this.#take(input);
    this.#poll();
    this.#finish();
  }

  /** Appends the values as one batch. Returns undefined if this member is not the leader of that epoch. */
  propose(
    { values, epoch }: { values: readonly Buffer[]; epoch: number },
    now: number,
    out: RaftEffect[],
  ): LogBatch | undefined {
    const member = this.#member;
    if (member.isShutDown) return undefined;
    member.begin(now, out);
    this.#expire();
    const leader = this.#leaderOf(epoch);
    const batch = leader && append(member, leader, values);
    this.#poll();
    this.#finish();
    return batch;
  }

  /**
   * Returns the reason why kraft.version cannot be upgraded to `version`. Returns undefined if the upgrade is possible,
   * or if kraft.version already equals `version`.
   */
  rejectKraftVersion({ epoch, version }: { readonly epoch: number; readonly version: number }): string | undefined {
    const leader = this.#leaderOf(epoch);
    if (leader === undefined) return `this node is not the quorum leader in epoch ${epoch}`;
    const plan = planKraftVersion(this.#member, leader, version);
    return typeof plan === 'string' ? plan : undefined;
  }

  nextDeadline(): number {
    const member = this.#member;
    if (member.isShutDown) return Infinity;
    const deadlines = [...roleDeadlines(member), member.shutdownDeadline ?? Infinity, member.inFlight.nextDeadline()];
    // Ignore deadlines in the past. They were already checked while handling the last input, so another tick would
    // change nothing and would cause a busy loop.
    return Math.min(...deadlines.map((deadline) => (deadline > member.now ? deadline : Infinity)));
  }

  #take(input: RaftInput): void {
    const member = this.#member;
    switch (input.kind) {
      case 'started':
      case 'tick':
        return;
      case 'shutdownRequested':
        return requestShutdown(member);
      case 'resigned':
        if (this.#leaderOf(input.epoch) !== undefined) becomeResigned(member, input.reason);
        return;
      case 'kraftVersionProposed': {
        const leader = this.#leaderOf(input.epoch);
        if (leader !== undefined) upgradeKraftVersion(member, leader, input.version);
        return;
      }
      case 'written':
        member.log.readableOffset = Math.min(
          Math.max(member.log.readableOffset, input.endOffset),
          member.log.endOffset,
        );
        return;
      case 'appended':
        member.log.syncedOffset = Math.min(Math.max(member.log.syncedOffset, input.endOffset), member.log.endOffset);
        member.log.readableOffset = Math.max(member.log.readableOffset, member.log.syncedOffset);
        return;
      case 'appendFailed':
        return this.#onAppendFailed(input.endOffset, input.detail);
      case 'quorumStatePersisted':
        return onQuorumStatePersisted(member, input.tookMs);
      case 'diskStalled':
        return onDiskStalled(member, input.stalledMs);
      case 'requestReceived':
        return this.#serve(input.token, input.request);
      case 'responseReceived': {
        const call = member.inFlight.finish(input.correlation);
        if (call !== undefined) this.#onResponse(call, input.response);
        return;
      }
      case 'responseProgressed':
        return onFetchProgress(member, input.correlation);
      case 'requestFailed': {
        const call = member.inFlight.finish(input.correlation);
        if (call !== undefined) this.#onFailure(call, input.detail);
        return;
      }
      case 'snapshotCreated':
        return member.log.addSnapshot(input.id);
      case 'logCleaned':
        return member.log.cleanedTo(input.startOffset);
      case 'snapshotPartOpened':
        return onSnapshotPartOpened(member, input.id, input.position);
      case 'snapshotInstalled':
        return onSnapshotInstalled(member, input);
      case 'snapshotRejected':
        return onSnapshotRejected(member, input.id, input.detail);
      default:
        return unreachable(input);
    }
  }

  #serve(token: number, request: ServedRequest): void {
    const member = this.#member;
    switch (request.kind) {
      case 'vote':
        return handleVote(member, token, request);
      case 'beginQuorumEpoch':
        return handleBeginQuorumEpoch(member, token, request);
      case 'endQuorumEpoch':
        return handleEndQuorumEpoch(member, token, request);
      case 'fetch':
        return handleFetch(member, token, request);
      case 'fetchSnapshot':
        return handleFetchSnapshot(member, token, request);
      case 'addVoter':
        return handleAddVoter(member, token, request);
      case 'removeVoter':
        return handleRemoveVoter(member, token, request);
      case 'updateVoter':
        return handleUpdateVoter(member, token, request);
      case 'describeQuorum':
        return handleDescribeQuorum(member, token);
      default:
        return unreachable(request);
    }
  }

  #onResponse(call: InFlightRequest, response: SentResponse): void {
    const member = this.#member;
    onPeerResponded(member, call.to, response);
    switch (response.kind) {
      case 'vote':
        return onVoteResponse(member, call, response);
      case 'beginQuorumEpoch':
        return onBeginQuorumEpochResponse(member, call, response);
      case 'endQuorumEpoch':
        return onEndQuorumEpochResponse(member, call, response);
      case 'fetch':
        return onFetchResponse(member, call, response);
      case 'fetchSnapshot':
        return onFetchSnapshotResponse(member, call, response);
      case 'addVoter':
      case 'removeVoter':
      case 'updateVoter':
        return onVoterChangeResponse(member, response);
      case 'apiVersions':
        return onApiVersionsResponse(member, call, response);
      default:
        return unreachable(response);
    }
  }

  #onFailure(call: InFlightRequest, detail: string): void {
    onPeerFailed(this.#member, call.to, detail);
    onLeaderUnreachable(this.#member, call);
    if (call.request.kind === 'endQuorumEpoch') onEndQuorumEpochFailed(this.#member, call);
  }

  #onAppendFailed(endOffset: number, detail: string): void {
    const member = this.#member;
    if (endOffset < member.log.highWatermark) {
      member.emit({ kind: 'fail', detail: `committed records were lost: ${detail}` });
      return;
    }
    member.logMessage('warn', 'failed to append to the metadata log', { endOffset, detail });
    // Followers may already have fetched the lost records, so the leader must not reuse their offsets in this epoch.
    if (member.role.role === 'leader') becomeResigned(member, `failed to write to the metadata log: ${detail}`);
    if (endOffset < member.log.endOffset) member.log.truncateTo(endOffset);
    if (member.role.role === 'follower') pauseFetching(member, member.role);
  }

  #leaderOf(epoch: number): Leader | undefined {
    const { role } = this.#member;
    return role.role === 'leader' && role.epoch === epoch ? role : undefined;
  }

  #expire(): void {
    const member = this.#member;
    for (const call of member.inFlight.takeExpired(member.now)) this.#onFailure(call, 'the request timed out');
    const { role, log, local, now } = member;
    if (role.role === 'leader' && now >= role.checkQuorumDeadline && !log.voters.isOnly(local)) this.#poll();
  }

  /** Polls the current role repeatedly until the state stops changing. */
  #poll(): void {
    const member = this.#member;
    member.inFlight.dropEndedPauses(member.now);
    for (let n = 0; n < maxTransitions; n++) {
      const before = member.role;
      pollRole(member);
      if (member.role === before) return;
    }
    assert(false, () => `${member.describe()} exceeded ${maxTransitions} state transitions in one step`);
  }

  #finish(): void {
    const member = this.#member;
    pollQuorumWait(member);
    if (isShutdownDone(member)) {
      member.isShutDown = true;
      member.emit({ kind: 'finishShutdown' });
    }
    member.end();
  }
}

function pollRole(member: Member): void {
  const { role } = member;
  if (member.shutdownDeadline !== undefined && role.role !== 'resigned') return;
  switch (role.role) {
    case 'unattached':
      return pollUnattached(member, role);
    case 'follower':
      return pollFollower(member, role);
    case 'prospective':
    case 'candidate':
      return pollElection(member, role);
    case 'leader':
      return pollLeader(member, role);
    case 'resigned':
      return pollResigned(member, role);
    default:
      return unreachable(role);
  }
}

function roleDeadlines({ role, log, local }: Member): number[] {
  switch (role.role) {
    case 'unattached':
    case 'prospective':
    case 'candidate':
    case 'resigned':
      return [role.electionDeadline];
    case 'follower':
      return [role.fetchDeadline, role.voterUpdateDeadline];
    case 'leader': {
      const delayedFetches = role.delayedFetches.map(({ deadline }) => deadline);
      const checkQuorum = log.voters.isOnly(local) ? Infinity : role.checkQuorumDeadline;
      return [role.beginQuorumDeadline, checkQuorum, role.voterChange?.deadline ?? Infinity, ...delayedFetches];
    }
    default:
      return unreachable(role);
  }
}

/**
 * Chooses the initial state after startup from the `quorum-state` file and the log.
 *
 * A former leader must not resume its epoch, because it may have lost unsynced records that its followers have. The
 * only voter of a quorum becomes the leader of a new epoch immediately.
 */
function restore(member: Member): void {
  const { options, log, local } = member;
  const quorumState = options.quorumState ?? noQuorumState;
  if (log.lastEpoch > quorumState.leaderEpoch) {
    // The quorum-state file is missing or older than the log. This node's vote in the log's last epoch is unknown, so
    // it records a vote for itself to avoid voting twice.
    member.logMessage('warn', 'quorum-state has an older epoch than the metadata log; using the epoch of the log', {
      logEpoch: log.lastEpoch,
    });
    member.role = {
      role: 'unattached',
      epoch: log.lastEpoch,
      leaderId: -1,
      voted: local.id >= 0 ? { id: local.id, directoryId: local.directoryId || zeroUuid } : undefined,
      electionDeadline: Infinity,
    };
  }
  const { epoch } = member;
  if (log.voters.isOnly(local) && options.canBeVoter) {
    becomeProspective(member);
    return;
  }
  const leaderId = epoch === quorumState.leaderEpoch ? quorumState.leaderId : -1;
  if (leaderId === local.id) {
    becomeResignedAfterRestart(member, epoch);
    return;
  }
  const leader = leaderId >= 0 ? member.addressOf(leaderId) : undefined;
  if (leader !== undefined) becomeFollower(member, { epoch, leader });
  else becomeUnattached(member, { epoch, leaderId, deadline: firstElection(member) });
}

/** Staggers the first election by voter rank, so that voters that start together do not split the vote. */
function firstElection({ log, local, now, config }: Member): number {
  const rank = log.voters.voters.findIndex(({ id }) => id === local.id);
  return now + 1 + Math.max(0, rank) * 2 * config.retryBackoffMs;
}
