/**
 * The state transitions of a quorum member. All role changes after startup go through this file.
 *
 *   Unattached  ── election timeout ───────────────▶ Prospective
 *   Unattached  ── leader discovered ──────────────▶ Follower
 *   Follower    ── fetch timeout ──────────────────▶ Prospective
 *   Prospective ── majority of pre-votes ──────────▶ Candidate
 *   Prospective ── rejected, or election timeout ──▶ Follower (if it had a leader) or Unattached
 *   Candidate   ── majority of votes ──────────────▶ Leader
 *   Candidate   ── election timeout ───────────────▶ Prospective
 *   Leader      ── quorum lost, disk, or shutdown ─▶ Resigned
 *   Resigned    ── election timeout ───────────────▶ Prospective
 *   any state   ── higher epoch ───────────────────▶ Unattached, or Follower if the leader is known
 *
 * An observer is normally Unattached or Follower. A leader that becomes an observer by being removed from the voter set
 * passes through Resigned first.
 */
import { assert } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { canRunForElection } from './eligibility.ts';
import { addProgress, checkQuorumFactor } from './leader-progress.ts';
import type { ControlRecord } from './log-batch.ts';
import { voteOf, type Member } from './member.ts';
import { onQuorumReached } from './quorum-wait.ts';
import type { Endpoint, PeerAddress, ReplicaKey } from './voters/replica-key.ts';
import type { Follower, Leader, RoleState } from './states.ts';

export function becomeUnattached(
  member: Member,
  { epoch, leaderId = -1, deadline }: { epoch: number; leaderId?: number; deadline?: number },
): void {
  const { role } = member;
  assert(epoch >= role.epoch, () => `${member.describe()} cannot transition to the older epoch ${epoch}`);
  const voted = epoch === role.epoch ? voteOf(member) : undefined;
  const known = leaderId === member.local.id ? -1 : leaderId;
  const electionDeadline = canRunForElection(member)
    ? (deadline ?? member.randomDeadline(member.config.electionTimeoutMs))
    : Infinity;
  become(member, { role: 'unattached', epoch, leaderId: known, voted, electionDeadline });
}

export function becomeFollower(
  member: Member,
  { epoch, leader, endpoints = [] }: { epoch: number; leader: PeerAddress; endpoints?: readonly Endpoint[] },
): void {
  const { role, now, config } = member;
  assert(leader.nodeId !== member.local.id, () => `${member.describe()} cannot follow itself`);
  assert(epoch >= role.epoch, () => `${member.describe()} cannot transition to the older epoch ${epoch}`);
  const voted = epoch === role.epoch ? voteOf(member) : undefined;
  member.lostElections = 0;
  become(member, {
    role: 'follower',
    epoch,
    leader,
    leaderEndpoints: endpoints,
    voted,
    fetchDeadline: now + config.fetchTimeoutMs,
    hasFetched: false,
    failures: 0,
    isLeaderLost: false,
    leaderHighWatermark: -1,
    leaderHighWatermarkAt: -Infinity,
    snapshot: undefined,
    voterUpdateDeadline: now,
    hasUpdatedVoter: false,
  });
}

/** Returns to following the previous leader after a failed pre-vote. */
export function becomeFollowerAgain(member: Member, follower: Follower): void {
  const { now, config } = member;
  // If the leader is known to be lost, wait only for an election backoff instead of a full fetch timeout.
  const fetchDeadline = follower.isLeaderLost
    ? member.electionBackoff(member.lostElections)
    : now + config.fetchTimeoutMs;
  become(member, { ...follower, fetchDeadline, hasFetched: false, snapshot: undefined });
}

export function becomeProspective(member: Member): void {
  const { role, local } = member;
  assert(canRunForElection(member), () => `${member.describe()} cannot become prospective: it is not a voter`);
  become(member, {
    role: 'prospective',
    epoch: role.epoch,
    leader: role.role === 'follower' ? role : undefined,
    voted: voteOf(member),
    votes: { granted: new Map([[local.id, local]]), rejected: new Set() },
    electionDeadline: member.randomDeadline(member.config.electionTimeoutMs),
  });
}

export function becomeCandidate(member: Member): void {
  const { role, local } = member;
  assert(role.role === 'prospective', () => `${member.describe()} cannot become a candidate: it is not prospective`);
  member.hasParticipated = true;
  become(member, {
    role: 'candidate',
    epoch: role.epoch + 1,
    isBackingOff: false,
    votesDueAt: new Map(),
    votes: { granted: new Map([[local.id, local]]), rejected: new Set() },
    electionDeadline: member.randomDeadline(member.config.electionTimeoutMs),
  });
}

/** Becomes the leader and appends a LeaderChange record, plus the bootstrap voter set if it is not in the log yet. */
export function becomeLeader(member: Member): void {
  const { role, log, now, config } = member;
  assert(role.role === 'candidate', () => `${member.describe()} cannot become the leader: it is not a candidate`);
  const { voters } = log;
  const epochStartOffset = log.endOffset;
  const leader: Leader = {
    role: 'leader',
    epoch: role.epoch,
    epochStartOffset,
    replicas: new Map(),
    acknowledged: new Set(),
    beginQuorumDeadline: now,
    fetchedVoters: new Set(),
    checkQuorumDeadline: now + config.fetchTimeoutMs * checkQuorumFactor,
    caughtUpVoters: new Set(),
    outpacedFromMs: Infinity,
    delayedFetches: [],
    voterChange: undefined,
    voterUpdates: new Map(),
  };
  for (const voter of voters.voters) addProgress(leader, voter);
  const controls: ControlRecord[] = [
    {
      kind: 'leaderChange',
      offset: epochStartOffset,
      leaderId: member.local.id,
      voters: voters.voters,
      grantingVoters: [...role.votes.granted.values()],
    },
  ];
  if (log.kraftVersion > 0 && log.voterSets.latest.offset < 0) {
    controls.push({ kind: 'kraftVersion', offset: epochStartOffset + 1, version: log.kraftVersion });
    controls.push({ kind: 'voters', offset: epochStartOffset + 2, voters });
  }
  member.lostElections = 0;
  onQuorumReached(member);
  become(member, leader);
  const lastOffset = epochStartOffset + controls.length - 1;
  const payload = { kind: 'controls' } as const;
  member.append({ baseOffset: epochStartOffset, lastOffset, epoch: leader.epoch, controls, payload });
}

/** Resigns leadership and ranks the other voters as successors by their log end offsets. */
export function becomeResigned(member: Member, reason: string, level: 'info' | 'warn' = 'warn'): void {
  const { role, log, local } = member;
  assert(role.role === 'leader', () => `${member.describe()} cannot resign: it is not the leader`);
  const successors = [...role.replicas.values()]
    .filter(({ key }) => key.id !== local.id && log.voters.has(key))
    .sort((a, b) => b.endOffset - a.endOffset)
    .map(({ key }): ReplicaKey => key);
  member.logMessage(level, 'resigned as quorum leader', { reason });
  become(member, {
    role: 'resigned',
    epoch: role.epoch,
    preferredCandidates: successors,
    unacknowledged: new Set(member.peers.map((peer) => peer.nodeId)),
    electionDeadline: member.randomDeadline(member.config.electionTimeoutMs),
  });
}

/** Starts a former leader as Resigned. It must not resume its epoch, because it may have lost unsynced records. */
export function becomeResignedAfterRestart(member: Member, epoch: number): void {
  become(member, {
    role: 'resigned',
    epoch,
    preferredCandidates: [],
    unacknowledged: new Set(),
    electionDeadline: member.electionBackoff(member.lostElections),
  });
}

function become(member: Member, next: RoleState): void {
  const before = member.role;
  member.role = next;
  member.inFlight.clear();
  if (before.role !== 'leader') return;
  // Fail the pending requests now, so that their senders can look for the new leader.
  const info = member.leaderInfo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  for (const { token, request } of before.delayedFetches) {
    const logStartOffset = member.log.startOffset;
    const none = { diverging: undefined, snapshotId: undefined, read: undefined };
    const highWatermark = request.replica.id < 0 ? -1 : member.log.highWatermark;
    member.respond(token, { ...info, ...none, kind: 'fetch', highWatermark, logStartOffset });
  }
  const change = before.voterChange;
  if (change !== undefined && change.token >= 0) {
    const detail = 'the leader resigned before the voter change was committed; the change may still take effect';
    member.respond(change.token, { ...info, kind: change.kind, detail });
  }
}
