/**
 * Handles Fetch and FetchSnapshot requests on the leader. Both voters and observers fetch, but only voters advance the
 * high watermark. A Fetch with nothing to return is delayed until new records arrive, the leader's high watermark
 * passes the replica's (KIP-1166), or the request's maximum wait time elapses.
 */
import { ErrorCode } from '@tidelog/protocol';
import type { OffsetAndEpoch } from './epoch-cache.ts';
import { onVoterFetch } from './voters/fresh-voter.ts';
import { recordContact, recordFetch, advanceHighWatermark } from './leader-progress.ts';
import type { Member } from './member.ts';
import type { FetchRequest, FetchSnapshotRequest } from './messages.ts';
import type { Leader } from './states.ts';

export function handleFetch(member: Member, token: number, request: FetchRequest): void {
  const error = checkLeaderRequest(member, request.currentLeaderEpoch);
  const { role, log, config } = member;
  if (error !== ErrorCode.NONE || role.role !== 'leader') {
    respondToFetch(member, token, { error: error === ErrorCode.NONE ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error });
    return;
  }
  if (request.fetchOffset < 0 || request.lastFetchedEpoch < 0 || request.lastFetchedEpoch > role.epoch) {
    respondToFetch(member, token, { error: ErrorCode.INVALID_REQUEST });
    return;
  }
  const position = log.positionOf({ offset: request.fetchOffset, epoch: request.lastFetchedEpoch });
  if (position.kind === 'diverging') {
    respondToFetch(member, token, { diverging: position.end });
    return;
  }
  if (position.kind === 'snapshot') {
    recordContact(member, role, request.replica);
    respondToFetch(member, token, { snapshotId: position.id });
    return;
  }
  if (request.replica.id >= 0 && request.replica.id !== member.local.id) {
    recordFetch(member, role, request.replica, request.fetchOffset);
    advanceHighWatermark(member, role);
    onVoterFetch(member, role, request);
  }
  if (tryCompleteFetch(member, token, request)) return;
  const maxWaitMs = Math.min(request.maxWaitMs, config.fetchMaxWaitMs);
  if (maxWaitMs <= 0) respondWithRecords(member, token, request);
  else role.delayedFetches.push({ token, request, deadline: member.now + maxWaitMs });
}

/** Completes the delayed fetches that now have new data or have timed out. */
export function completeDelayedFetches(member: Member, role: Leader): void {
  if (role.delayedFetches.length === 0) return;
  const delayedFetches = role.delayedFetches.splice(0);
  for (const fetch of delayedFetches) {
    if (tryCompleteFetch(member, fetch.token, fetch.request)) continue;
    if (fetch.deadline <= member.now) respondWithRecords(member, fetch.token, fetch.request);
    else role.delayedFetches.push(fetch);
  }
}

function tryCompleteFetch(member: Member, token: number, request: FetchRequest): boolean {
  const { log } = member;
  const hasNewData = log.readableOffset > request.fetchOffset || log.highWatermark > request.highWatermark;
  if (hasNewData) respondWithRecords(member, token, request);
  return hasNewData;
}

function respondWithRecords(member: Member, token: number, request: FetchRequest): void {
  const { fetchOffset, replica } = request;
  const maxBytes = Math.min(request.maxBytes, member.config.fetchMaxBytes);
  // A client that is not a replica, such as a tool that reads the log, may read only committed records.
  const upTo = replica.id < 0 ? Math.max(member.log.highWatermark, 0) : member.log.readableOffset;
  const read = upTo > fetchOffset && maxBytes > 0 ? { offset: fetchOffset, upTo, maxBytes } : undefined;
  respondToFetch(member, token, { read });
}

function respondToFetch(
  member: Member,
  token: number,
  {
    error = ErrorCode.NONE,
    diverging,
    snapshotId,
    read,
  }: {
    error?: ErrorCode;
    diverging?: OffsetAndEpoch;
    snapshotId?: OffsetAndEpoch;
    read?: { offset: number; upTo: number; maxBytes: number } | undefined;
  },
): void {
  const { log } = member;
  member.respond(token, {
    ...member.leaderInfo(error),
    kind: 'fetch',
    highWatermark: log.highWatermark,
    logStartOffset: log.startOffset,
    diverging,
    snapshotId,
    read,
  });
}

/** Checks that this node is the leader of the request's epoch. Returns the error code, or NONE if it is. */
export function checkLeaderRequest(member: Member, epoch: number): ErrorCode {
  if (epoch >= 0 && epoch < member.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (epoch > member.epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  if (member.role.role !== 'leader') {
    return member.shutdownDeadline === undefined ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.BROKER_NOT_AVAILABLE;
  }
  return ErrorCode.NONE;
}

export function handleFetchSnapshot(member: Member, token: number, request: FetchSnapshotRequest): void {
  const { id, position } = request;
  const { role, log } = member;
  let error = checkLeaderRequest(member, request.currentLeaderEpoch);
  if (error === ErrorCode.NONE && (id.offset === 0 || !log.hasSnapshot(id))) error = ErrorCode.SNAPSHOT_NOT_FOUND;
  if (error === ErrorCode.NONE && position < 0) error = ErrorCode.POSITION_OUT_OF_RANGE;
  // FetchSnapshot also counts as contact for the leader's check-quorum timer, because a voter sends no Fetch during a
  // snapshot transfer.
  if (error === ErrorCode.NONE && role.role === 'leader') recordContact(member, role, request.replica);
  const maxBytes = Math.min(request.maxBytes, member.config.fetchSnapshotMaxBytes);
  member.respond(token, { ...member.leaderInfo(error), kind: 'fetchSnapshot', id, position, maxBytes });
}
