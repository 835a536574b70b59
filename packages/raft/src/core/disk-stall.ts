/**
 * Keeps the quorum working while the local disk is slow. Kafka has none of these rules, and safety depends on none.
 *
 * - A leader resigns if the other voters are not slow as well and can elect a successor without it.
 * - A follower keeps fetching, although it has nothing new to acknowledge. The follower and the leader would otherwise
 *   take each other for lost, and slow disks on all voters would cause one election after another.
 * - An election lasts longer if the local vote was slow to persist, because the other votes are probably slow too.
 */
import { fetchRequest } from './follower.ts';
import type { Member } from './member.ts';
import { isUnreachable } from './quorum-wait.ts';
import type { Follower, Leader } from './states.ts';
import { becomeResigned } from './transitions.ts';

/** Each resignation within this time of the previous one doubles the stall that the leader tolerates. */
const repeatWindowMs = 300_000;
/** The longest extension of an election, in election timeouts. A disk that has hung says nothing about the others. */
const maxExtensionFactor = 30;

export function onQuorumStatePersisted(member: Member, tookMs: number): void {
  const { role, config, now } = member;
  const hasVoted = role.role === 'candidate' || (role.role === 'unattached' && role.voted !== undefined);
  if (!hasVoted) return;
  const extensionMs = Math.min(3 * tookMs, maxExtensionFactor * config.electionTimeoutMs);
  role.electionDeadline += extensionMs;
  if (role.role !== 'candidate' || extensionMs <= config.requestTimeoutMs) return;
  // The Vote requests have not been sent yet, so a voter that is already unreachable is not persisting a vote.
  for (const peer of member.peers)
    if (!isUnreachable(member, peer)) role.votesDueAt.set(peer.nodeId, now + extensionMs);
}

export function onDiskStalled(member: Member, stalledMs: number): void {
  const { role } = member;
  if (role.role === 'leader' && stalledMs > 0) resignIfOutpaced(member, role, stalledMs);
  else if (role.role === 'follower') keepFetching(member, role);
}

function resignIfOutpaced(member: Member, role: Leader, stalledMs: number): void {
  const { now, config, stallResignations } = member;
  role.outpacedFromMs = areOthersKeepingUp(member, role) ? Math.min(role.outpacedFromMs, stalledMs) : Infinity;
  // Followers that received no records look fast even if they are not. The doubling ends the rotation in that case.
  const count = now - stallResignations.lastAt < repeatWindowMs ? stallResignations.count : 0;
  if (stalledMs - role.outpacedFromMs < (config.fetchTimeoutMs / 2) * 2 ** count) return;
  stallResignations.count = count + 1;
  stallResignations.lastAt = now;
  becomeResigned(member, `the metadata disk has not completed an operation for ${stalledMs} ms`);
}

/** Returns true if a majority of other voters is fetching, and has synced more than the leader or all that it can. */
function areOthersKeepingUp({ log, local, now, config }: Member, role: Leader): boolean {
  const wanted = Math.min(log.syncedOffset + 1, log.readableOffset);
  const others = [...role.replicas.values()].filter(
    ({ key, endOffset, lastFetchAt }) =>
      key.id !== local.id &&
      log.voters.has(key) &&
      endOffset >= wanted &&
      now - lastFetchAt < config.fetchTimeoutMs / 2,
  );
  return others.length >= log.voters.majority;
}

/** Acknowledges only the synced records. `onFetchResponse` ignores the records in the response. */
function keepFetching(member: Member, role: Follower): void {
  const { syncedOffset, endOffset, highWatermark, epochs } = member.log;
  if (syncedOffset === endOffset || role.snapshot !== undefined) return;
  member.send(role.leader, {
    ...fetchRequest(member),
    fetchOffset: syncedOffset,
    lastFetchedEpoch: epochs.epochAt(syncedOffset - 1),
    highWatermark: Math.min(highWatermark, syncedOffset),
    maxBytes: 1,
    maxWaitMs: 0,
  });
}
