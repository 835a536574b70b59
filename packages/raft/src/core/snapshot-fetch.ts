/**
 * Fetches a snapshot from the leader in chunks into a partial file (KIP-630). An interrupted transfer resumes where it
 * stopped. The snapshot takes effect only after the whole file has been verified, and the log then restarts at the
 * snapshot's end offset.
 */
import { assert } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { learnLeader } from './election.ts';
import type { OffsetAndEpoch } from './epoch-cache.ts';
import type { InFlightRequest } from './in-flight-requests.ts';
import { stopIfSnapshotConflicts } from './log-conflict.ts';
import type { Member } from './member.ts';
import type { FetchSnapshotResponse } from './messages.ts';
import { onQuorumReached } from './quorum-wait.ts';
import type { Follower, SnapshotTransfer } from './states.ts';
import type { VoterSet } from './voters/voter-set.ts';

export function beginTransfer(member: Member, role: Follower, id: OffsetAndEpoch): void {
  if (id.offset < 0 || id.epoch < 0 || id.epoch > role.epoch) {
    member.logMessage('warn', "ignoring the leader's snapshot because its offset or epoch is invalid", {
      offset: id.offset,
      ofEpoch: id.epoch,
    });
    return;
  }
  if (stopIfSnapshotConflicts(member, id)) return;
  role.snapshot = { id, position: undefined, installing: false };
  member.emit({ kind: 'openSnapshotPart', id });
}

export function pollTransfer(member: Member, role: Follower, transfer: SnapshotTransfer): void {
  if (transfer.installing) return;
  if (transfer.position === undefined) return;
  member.send(role.leader, {
    kind: 'fetchSnapshot',
    replica: member.local,
    currentLeaderEpoch: role.epoch,
    id: transfer.id,
    position: transfer.position,
    maxBytes: member.config.fetchSnapshotMaxBytes,
  });
}

export function onSnapshotPartOpened(member: Member, id: OffsetAndEpoch, position: number): void {
  const transfer = transferOf(member, id);
  if (transfer !== undefined && transfer.position === undefined) transfer.position = position;
}

export function onFetchSnapshotResponse(member: Member, call: InFlightRequest, response: FetchSnapshotResponse): void {
  if (learnLeader(member, response)) return;
  const { role, now, config } = member;
  if (role.role !== 'follower' || call.request.kind !== 'fetchSnapshot') return;
  const transfer = transferOf(member, call.request.id);
  if (transfer === undefined || transfer.position !== call.request.position) return;
  const { error, size, bytes } = response;
  if (error !== ErrorCode.NONE) {
    member.inFlight.pause(call, now + config.retryBackoffMs);
    // The leader has a newer snapshot, or the partial file is too long. Send a Fetch to learn which snapshot to get.
    if (error === ErrorCode.POSITION_OUT_OF_RANGE) member.emit({ kind: 'discardSnapshotPart', id: transfer.id });
    role.snapshot = undefined;
    return;
  }
  onLeaderSeen(member, role);
  if (response.position !== transfer.position || bytes.length === 0 || transfer.position + bytes.length > size) {
    member.logMessage(
      'warn',
      'discarding the partial snapshot: the leader sent a chunk with an unexpected position or size',
      {
        position: response.position,
      },
    );
    member.emit({ kind: 'discardSnapshotPart', id: transfer.id });
    role.snapshot = undefined;
    return;
  }
  member.emit({ kind: 'writeSnapshotPart', id: transfer.id, position: transfer.position, bytes });
  transfer.position += bytes.length;
  if (transfer.position < size) return;
  transfer.installing = true;
  // Suspend the fetch timeout while the file is verified, because a slow verification does not mean that the leader has
  // failed.
  role.fetchDeadline = Infinity;
  member.emit({ kind: 'installSnapshot', id: transfer.id, size });
}

export function onSnapshotInstalled(
  member: Member,
  { id, voters, kraftVersion }: { id: OffsetAndEpoch; voters: VoterSet | undefined; kraftVersion: number },
): void {
  const { log, role } = member;
  const alreadyHeld = log.endOffset >= id.offset && log.epochs.epochAt(id.offset - 1) === id.epoch;
  // Install the snapshot even if the leader has changed, because it holds committed state. If the local log does not
  // contain that state, the log is behind or has diverged, so restart it at the snapshot.
  if (alreadyHeld || role.role === 'leader') log.addSnapshot(id);
  else restartLog(member, { id, voters, kraftVersion });
  if (role.role !== 'follower') return;
  role.snapshot = undefined;
  onLeaderSeen(member, role);
}

function restartLog(
  member: Member,
  { id, voters, kraftVersion }: { id: OffsetAndEpoch; voters: VoterSet | undefined; kraftVersion: number },
): void {
  const { log } = member;
  assert(
    id.offset >= log.highWatermark,
    () => `snapshot end offset ${id.offset} is below the high watermark ${log.highWatermark}`,
  );
  log.restartAt(id, { voters: voters ?? log.voters, kraftVersion });
  member.emit({ kind: 'restartLog', id });
  member.emit({ kind: 'commit', highWatermark: log.highWatermark });
}

export function onSnapshotRejected(member: Member, id: OffsetAndEpoch, detail: string): void {
  member.logMessage('warn', 'a fetched snapshot failed verification and will be fetched again', {
    offset: id.offset,
    detail,
  });
  const { role, now, config } = member;
  if (transferOf(member, id) === undefined || role.role !== 'follower') return;
  role.snapshot = undefined;
  role.fetchDeadline = now + config.fetchTimeoutMs;
}

function transferOf({ role }: Member, id: OffsetAndEpoch): SnapshotTransfer | undefined {
  if (role.role !== 'follower' || role.snapshot === undefined) return undefined;
  const { snapshot } = role;
  return snapshot.id.offset === id.offset && snapshot.id.epoch === id.epoch ? snapshot : undefined;
}

/** Resets the fetch timeout and the failure count after a successful response from the leader. */
export function onLeaderSeen(member: Member, role: Follower): void {
  role.fetchDeadline = member.now + member.config.fetchTimeoutMs;
  role.hasFetched = true;
  role.isLeaderLost = false;
  role.failures = 0;
  onQuorumReached(member);
}
