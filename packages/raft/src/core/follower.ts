/**
 * The follower role. A follower sends its next Fetch once the previously fetched records are synced, and truncates its
 * log where it has diverged from the leader's (KIP-595, KIP-320).
 *
 * The follower considers the leader lost as soon as the leader reports that it no longer leads, a few fetches in a row
 * fail, or no fetch makes progress within `controller.quorum.fetch.timeout.ms`.
 */
import { ErrorCode } from '@tidelog/protocol';
import { learnLeader } from './election.ts';
import { canRunForElection } from './eligibility.ts';
import { participateOnceCaughtUp } from './voters/fresh-voter.ts';
import type { InFlightRequest } from './in-flight-requests.ts';
import { stopIfTruncationConflicts } from './log-conflict.ts';
import type { Member } from './member.ts';
import type { FetchRequest, FetchResponse, SentRequest } from './messages.ts';
import { isUnreachable, onPeerFailed } from './quorum-wait.ts';
import { beginTransfer, onLeaderSeen, pollTransfer } from './snapshot-fetch.ts';
import type { Follower, Unattached } from './states.ts';
import { becomeProspective, becomeUnattached } from './transitions.ts';
import { pollVoterUpdate } from './voters/voter-update.ts';

/**
 * Consecutive failed fetches after which the leader is considered lost. One failure may be just a closed connection.
 */
const maxFetchFailures = 3;

export function pollUnattached(member: Member, role: Unattached): void {
  if (canRunForElection(member) && member.now >= role.electionDeadline) {
    becomeProspective(member);
    return;
  }
  // Fetch only when the log is fully synced, because the peer may be the leader and would treat the fetch offset as
  // durable.
  if (member.inFlight.has('fetch') || member.log.syncedOffset < member.log.endOffset) return;
  const peer = member.anyPeer();
  if (peer !== undefined) member.send(peer, fetchRequest(member));
}

export function pollFollower(member: Member, role: Follower): void {
  // Do not commit past the written records. A pending write can still fail on a full disk.
  member.commitTo(Math.min(role.leaderHighWatermark, member.log.readableOffset));
  if (member.now >= role.fetchDeadline) {
    // Record the timeout, so that a split vote does not wait for the vote of a leader that has stopped responding.
    if (!role.isLeaderLost && !isUnreachable(member, role.leader))
      onPeerFailed(member, role.leader, 'the request timed out');
    if (canRunForElection(member)) becomeProspective(member);
    else becomeUnattached(member, { epoch: role.epoch });
    return;
  }
  if (role.snapshot !== undefined) {
    pollTransfer(member, role, role.snapshot);
    return;
  }
  // A Fetch acknowledges all records before its offset as durable, so wait until they are synced.
  if (member.log.syncedOffset < member.log.endOffset) return;
  participateOnceCaughtUp(member, role);
  pollVoterUpdate(member, role);
  member.send(role.leader, fetchRequest(member));
}

export function fetchRequest({ local, log, role, config }: Member): FetchRequest {
  return {
    kind: 'fetch',
    replica: local,
    currentLeaderEpoch: role.epoch,
    fetchOffset: log.endOffset,
    lastFetchedEpoch: log.lastEpoch,
    maxBytes: config.fetchMaxBytes,
    // A Fetch that only serves to discover the leader must not wait for data.
    maxWaitMs: role.role === 'follower' ? config.fetchMaxWaitMs : 0,
    highWatermark: log.highWatermark,
  };
}

/** Restarts the timeouts while a large response is arriving. */
export function onFetchProgress({ inFlight, role, now, config }: Member, correlation: number): void {
  const call = inFlight.extend(correlation, now + config.requestTimeoutMs);
  if (role.role !== 'follower' || role.isLeaderLost || call?.to.nodeId !== role.leader.nodeId) return;
  role.fetchDeadline = Math.max(role.fetchDeadline, now + config.fetchTimeoutMs);
}

export function onFetchResponse(member: Member, call: InFlightRequest, response: FetchResponse): void {
  if (call.request.kind !== 'fetch') return;
  const changed = learnLeader(member, response);
  const { role } = member;
  if (changed || role.role !== 'follower' || call.to.nodeId !== role.leader.nodeId) {
    if (response.error !== ErrorCode.NONE && !changed) pause(member, call);
    return;
  }
  if (response.error !== ErrorCode.NONE) {
    pause(member, call);
    // The leader reports that it no longer leads this epoch, and it can never regain leadership in the same epoch.
    if (response.error === ErrorCode.NOT_LEADER_OR_FOLLOWER && response.leaderEpoch === role.epoch)
      markLeaderLost(member, role);
    return;
  }
  onLeaderSeen(member, role);
  if (call.request.fetchOffset !== member.log.endOffset) return;
  if (response.diverging !== undefined) truncate(member, response);
  else if (response.snapshotId !== undefined) beginTransfer(member, role, response.snapshotId);
  else {
    appendBatches(member, response);
    role.leaderHighWatermark = response.highWatermark;
    role.leaderHighWatermarkAt = call.sentAt;
  }
}

function truncate(member: Member, { diverging }: FetchResponse): void {
  if (diverging === undefined) return;
  const { log } = member;
  const point = log.truncationPoint(diverging);
  if (stopIfTruncationConflicts(member, point)) return;
  member.logMessage('info', 'truncating the metadata log because it diverged from the leader', {
    endOffset: log.endOffset,
    truncateTo: point,
  });
  log.truncateTo(point);
  member.emit({ kind: 'truncate', endOffset: point });
}

function appendBatches(member: Member, { batches, leaderEpoch }: FetchResponse): void {
  const { log } = member;
  for (const batch of batches) {
    // A batch with a higher epoch than the response was appended by a later leader and must not be accepted.
    const fits = batch.baseOffset === log.endOffset && batch.epoch <= leaderEpoch && batch.epoch >= log.lastEpoch;
    if (!fits) {
      const { baseOffset, epoch } = batch;
      member.logMessage(
        'warn',
        'ignoring a fetched batch because its offset or epoch does not continue the local log',
        {
          baseOffset,
          batchEpoch: epoch,
        },
      );
      break;
    }
    member.append(batch);
  }
}

/** Backs off after fetched records could not be written, so that a full disk does not cause a tight fetch loop. */
export function pauseFetching(member: Member, role: Follower): void {
  const fetch = { to: role.leader, request: { kind: 'fetch' } } as const;
  member.inFlight.pause(fetch, member.now + member.config.fetchMaxWaitMs);
}

/** Handles a request that failed or timed out: backs off, and counts failed fetches to the leader. */
export function onLeaderUnreachable(member: Member, call: InFlightRequest): void {
  pause(member, call);
  const { role } = member;
  if (role.role !== 'follower' || call.to.nodeId !== role.leader.nodeId || call.request.kind !== 'fetch') return;
  role.failures++;
  if (role.failures >= maxFetchFailures && !role.isLeaderLost) markLeaderLost(member, role);
}

function markLeaderLost(member: Member, role: Follower): void {
  role.isLeaderLost = true;
  const { now, config } = member;
  // A voter starts an election after a backoff. An observer starts leader discovery instead, and repeats it once per
  // retry backoff until a new leader exists.
  const soon = member.isVoter ? member.electionBackoff(member.lostElections) : now + config.retryBackoffMs;
  role.fetchDeadline = Math.min(role.fetchDeadline, soon);
}

function pause(member: Member, call: { readonly request: SentRequest } & InFlightRequest): void {
  member.inFlight.pause(call, member.now + member.config.retryBackoffMs);
}
