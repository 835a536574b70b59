/**
 * The leader's view of each replica's progress, as reported by its fetches. The high watermark, check-quorum and
 * DescribeQuorum are derived from it.
 *
 * A record is committed once a majority of the voters has synced it and that majority also has a record from the
 * leader's own epoch (Raft 5.3 and 5.4.2).
 */
import type { Member } from './member.ts';
import { replicaName, type ReplicaKey } from './voters/replica-key.ts';
import type { Leader, ReplicaProgress } from './states.ts';

/** The leader stops tracking an observer that has not fetched for this long. */
const observerSessionMs = 300_000;
/** The check-quorum timeout as a multiple of the fetch timeout. */
export const checkQuorumFactor = 1.5;

export function addProgress(leader: Leader, { id, directoryId }: ReplicaKey): ReplicaProgress {
  const key = { id, directoryId };
  const name = replicaName(key);
  const known = leader.replicas.get(name);
  if (known !== undefined) return known;
  const progress = { key, endOffset: -1, lastFetchAt: -Infinity, lastCaughtUpAt: -Infinity, leaderEndAtLastFetch: -1 };
  leader.replicas.set(name, progress);
  return progress;
}

/** Updates a replica's progress from a Fetch. The replica has synced all records before `fetchOffset`. */
export function recordFetch(member: Member, leader: Leader, replica: ReplicaKey, fetchOffset: number): void {
  const { now, log } = member;
  const progress = addProgress(leader, progressKey(member, leader, replica));
  const leaderEnd = log.endOffset;
  if (fetchOffset >= leaderEnd) progress.lastCaughtUpAt = now;
  else if (progress.leaderEndAtLastFetch >= 0 && fetchOffset >= progress.leaderEndAtLastFetch) {
    progress.lastCaughtUpAt = Math.max(progress.lastCaughtUpAt, progress.lastFetchAt);
  }
  progress.endOffset = fetchOffset;
  progress.lastFetchAt = now;
  progress.leaderEndAtLastFetch = leaderEnd;
  recordContact(member, leader, replica);
}

/** Records a request from a voter. It counts toward check-quorum and stops further BeginQuorumEpoch requests. */
export function recordContact(member: Member, leader: Leader, replica: ReplicaKey): void {
  const { log, now, config, local } = member;
  if (!log.voters.has(replica)) return;
  leader.acknowledged.add(replica.id);
  leader.fetchedVoters.add(replica.id);
  const needed = log.voters.majority - (log.voters.has(local) ? 1 : 0);
  const present = [...leader.fetchedVoters].filter((id) => log.voters.get(id) !== undefined).length;
  if (present < needed) return;
  leader.fetchedVoters.clear();
  leader.checkQuorumDeadline = now + config.fetchTimeoutMs * checkQuorumFactor;
}

/** Updates the leader's own progress, then advances the high watermark to the offset that a majority has synced. */
export function advanceHighWatermark(member: Member, leader: Leader): void {
  const { log, local } = member;
  addProgress(leader, progressKey(member, leader, local)).endOffset = log.syncedOffset;
  const ends = log.voters.voters.map((voter) => leader.replicas.get(replicaName(voter))?.endOffset ?? -1);
  ends.sort((a, b) => b - a);
  const majorityEnd = ends[log.voters.majority - 1] ?? -1;
  if (majorityEnd > leader.epochStartOffset) member.commitTo(majorityEnd);
}

/**
 * Returns true once the leader has committed a record in its own epoch. Until then, the leader must not change the
 * voter set.
 */
export function isHighWatermarkKnown({ log }: Member, leader: Leader): boolean {
  return log.highWatermark > leader.epochStartOffset;
}

export function expireObservers(member: Member, leader: Leader): void {
  const { log, now } = member;
  for (const [name, { key, lastFetchAt }] of leader.replicas) {
    if (!log.voters.has(key) && now - lastFetchAt > observerSessionMs) leader.replicas.delete(name);
  }
}

/** Returns true if the replica has caught up at least once and is still fetching, so that it can become a voter. */
export function isCaughtUp(member: Member, leader: Leader, replica: ReplicaKey): boolean {
  const progress = leader.replicas.get(replicaName(replica));
  if (progress === undefined) return false;
  return progress.lastCaughtUpAt > -Infinity && member.now - progress.lastFetchAt <= member.config.fetchTimeoutMs;
}

/** Returns the key under which a replica is tracked. At kraft.version 0 voters are tracked without a directory ID. */
function progressKey({ log }: Member, leader: Leader, replica: ReplicaKey): ReplicaKey {
  const voter = log.voters.get(replica.id);
  return voter !== undefined && log.voters.has(replica) && leader.replicas.has(replicaName(voter)) ? voter : replica;
}
