/**
 * Computes a partition's next state, like Kafka's `PartitionChangeBuilder`: its leader, ISR, eligible leader replicas
 * (ELR, KIP-966) and reassignment progress. It is a pure function from the current state and a target to a change
 * record.
 *
 *    target ─▶ complete the reassignment? ─▶ update the ELR ─▶ elect a leader ─▶ record
 *
 * The leader epoch is bumped when the leader changes or a replica is removed. Every record bumps the partition epoch.
 */
import type { Uuid } from '@tidelog/core';
import { DirectoryId, LeaderRecoveryState, type PartitionChangeRecord, type PartitionImage } from '@tidelog/metadata';
import { sameList, sameMembers, without } from './lists.ts';

/**
 * The type of leader election.
 *
 * - `online`: keeps the current leader if possible.
 * - `preferred`: elects the first replica if possible.
 * - `unclean`: elects an out-of-sync replica if no replica with all committed records is available.
 * - `uncordoned`: elects a replica whose log directory is not cordoned, if there is one.
 */
export type Election = 'online' | 'preferred' | 'unclean' | 'roomier';

export const noLeader = -1;

export interface PartitionTarget {
  readonly isr?: readonly number[];
  readonly replicas?: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  readonly leaderRecoveryState?: LeaderRecoveryState;
  /** The log directories that brokers have reported for their replicas, by broker ID. */
  readonly directories?: ReadonlyMap<number, Uuid>;
  /** For a partition without a leader: the candidates for an unclean election, most complete first. */
  readonly lastKnownElr?: readonly number[];
}

export interface PartitionChangeOptions {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly partition: PartitionImage;
  readonly target: PartitionTarget;
  readonly election: Election;
  /** Returns true if the broker is active and the replica's log directory is online. */
  readonly isAcceptableLeader: (brokerId: number) => boolean;
  /** Returns true if the replica's log directory is not cordoned. A cordoned replica leads only if no other can. */
  readonly hasRoom: (brokerId: number) => boolean;
  readonly minInSyncReplicas: number;
  readonly elrEnabled: boolean;
  /** Brokers that restarted after an unclean shutdown. They may have lost acknowledged data and never join the ELR. */
  readonly uncleanShutdown?: ReadonlySet<number>;
  /** Returns the log directory for a new replica on the broker, or UNASSIGNED if it is not known in advance. */
  readonly defaultDirectory: (brokerId: number) => Uuid;
}

/** The partition state that is being built. */
interface Work {
  isr: readonly number[];
  elr: readonly number[];
  replicas: readonly number[];
  adding: readonly number[];
  removing: readonly number[];
  recovery: LeaderRecoveryState;
  leader: number;
}

type Change = { -readonly [K in keyof PartitionChangeRecord]: PartitionChangeRecord[K] };

/** Returns the record that moves the partition to the target state, or undefined if nothing changes. */
export function planPartitionChange(options: PartitionChangeOptions): PartitionChangeRecord | undefined {
  const { partition, target } = options;
  const work: Work = {
    isr: target.isr ?? partition.isr,
    elr: partition.elr,
    replicas: target.replicas ?? partition.replicas,
    adding: target.addingReplicas ?? partition.addingReplicas,
    removing: target.removingReplicas ?? partition.removingReplicas,
    recovery: target.leaderRecoveryState ?? partition.leaderRecoveryState,
    leader: partition.leader,
  };
  completeReassignment(work, options);
  settleEligible(work, options);
  elect(work, options);
  // Without ELR, the last ISR member stays in the ISR while offline, because only it may lead again. The exception is a
  // lost disk, in which case the target lists the candidates for an unclean election.
  if (work.isr.length === 0 && !options.elrEnabled && target.lastKnownElr === undefined) work.isr = partition.isr;
  return recordOf(work, options);
}

/**
 * Completes a reassignment whose new replicas are in the ISR (KIP-455). A replica with all committed records is removed
 * only if min.insync.replicas others are in sync, since a single disk failure could otherwise lose records.
 */
function completeReassignment(work: Work, options: PartitionChangeOptions): void {
  if (work.adding.length === 0 && work.removing.length === 0) return;
  const replicas = without(work.replicas, work.removing);
  const isr = without(work.isr, work.removing);
  if (replicas.length === 0 || isr.length === 0) return;
  if (!work.adding.every((id) => isr.includes(id))) return;
  const before = work.replicas.length - work.adding.length;
  if (replicas.length < before && !replicas.every((id) => isr.includes(id))) return;
  // Include the previous ISR, because a replica that leaves it in this change is about to join the ELR.
  const whole = [...work.isr, ...work.elr, ...(options.elrEnabled ? options.partition.isr : [])];
  const dropsWholeOne = work.removing.some((id) => whole.includes(id) && options.uncleanShutdown?.has(id) !== true);
  if (dropsWholeOne && !isEnough({ ...work, replicas, isr }, options)) return;
  work.replicas = replicas;
  work.isr = isr;
  work.adding = [];
  work.removing = [];
}

/** Updates the ELR: replicas that left while the ISR was below min.insync.replicas, unless they may have lost data. */
function settleEligible(work: Work, options: PartitionChangeOptions): void {
  const { partition, uncleanShutdown, elrEnabled } = options;
  if (!elrEnabled || isEnough(work, options)) {
    work.elr = [];
    return;
  }
  const candidates = new Set([...partition.elr, ...partition.isr]);
  work.elr = [...candidates].filter(
    (id) => !work.isr.includes(id) && work.replicas.includes(id) && uncleanShutdown?.has(id) !== true,
  );
}

function isEnough(work: Work, options: PartitionChangeOptions): boolean {
  return work.isr.length > 0 && work.isr.length >= Math.min(options.minInSyncReplicas, work.replicas.length);
}

function elect(work: Work, options: PartitionChangeOptions): void {
  const elected = electLeader(work, options);
  if (elected.unclean) {
    work.isr = [elected.leader];
    work.elr = [];
    work.recovery = LeaderRecoveryState.RECOVERING;
  } else if (elected.leader !== noLeader && !work.isr.includes(elected.leader)) {
    // The leader comes from the ELR. If it can commit records alone, the other ELR members become stale.
    work.isr = [elected.leader];
    work.elr = isEnough(work, options) ? [] : without(work.elr, work.isr);
  }
  work.leader = elected.leader;
}

interface Elected {
  readonly leader: number;
  readonly unclean: boolean;
}

function electLeader(work: Work, options: PartitionChangeOptions): Elected {
  const { partition, target, election, isAcceptableLeader, hasRoom, elrEnabled } = options;
  const isValid = (id: number): boolean =>
    (work.isr.includes(id) || (elrEnabled && work.isr.length === 0 && work.elr.includes(id))) && isAcceptableLeader(id);
  const best = work.replicas.find((id) => isValid(id) && hasRoom(id)) ?? work.replicas.find(isValid);
  if (best !== undefined) {
    const mayTakeOver = election === 'roomier' ? hasRoom(best) : election === 'preferred' && best === work.replicas[0];
    return clean(isValid(partition.leader) && !mayTakeOver ? partition.leader : best);
  }
  const lastKnown = lastKnownLeader(work, options);
  if (lastKnown !== undefined) return { leader: lastKnown, unclean: true };
  const byLoss = [...(target.lastKnownElr ?? partition.lastKnownElr), ...work.replicas];
  const isReplica = (id: number): boolean => work.replicas.includes(id);
  const anyone = election === 'unclean' ? byLoss.find((id) => isReplica(id) && isAcceptableLeader(id)) : undefined;
  return anyone === undefined ? clean(noLeader) : { leader: anyone, unclean: true };
}

function clean(leader: number): Elected {
  return { leader, unclean: false };
}

/** Returns the last known leader if it is available and both the ISR and the ELR are empty. */
function lastKnownLeader(work: Work, options: PartitionChangeOptions): number | undefined {
  const { partition, target, elrEnabled, isAcceptableLeader } = options;
  const lastKnownElr = target.lastKnownElr ?? partition.lastKnownElr;
  if (!elrEnabled || work.isr.length > 0 || work.elr.length > 0 || lastKnownElr.length !== 1) return undefined;
  const [last] = lastKnownElr;
  return last !== undefined && work.replicas.includes(last) && isAcceptableLeader(last) ? last : undefined;
}

function recordOf(work: Work, options: PartitionChangeOptions): PartitionChangeRecord | undefined {
  const { partition, topicId, partitionId } = options;
  const change: Change = { type: 'partitionChange', topicId, partitionId };
  if (!sameMembers(work.isr, partition.isr)) change.isr = work.isr;
  if (work.leader !== partition.leader) change.leader = work.leader;
  // Setting the leader bumps the leader epoch, which fences the fetches of a removed replica.
  else if (!partition.replicas.every((id) => work.replicas.includes(id))) change.leader = work.leader;
  if (!sameMembers(work.elr, partition.elr)) change.eligibleLeaderReplicas = work.elr;
  noteLastKnownLeader(change, work, options);
  noteAssignment(change, work, options);
  if (work.recovery !== partition.leaderRecoveryState) change.leaderRecoveryState = work.recovery;
  return Object.keys(change).length > 3 ? change : undefined;
}

function noteLastKnownLeader(change: Change, work: Work, options: PartitionChangeOptions): void {
  const { partition, target, elrEnabled } = options;
  const { lastKnownElr } = partition;
  if (elrEnabled && work.isr.length === 0 && partition.leader !== noLeader) {
    if (lastKnownElr.length !== 1 || lastKnownElr[0] !== partition.leader) change.lastKnownElr = [partition.leader];
  } else if (lastKnownElr.length > 0 && work.leader !== noLeader) {
    change.lastKnownElr = [];
  } else if (target.lastKnownElr !== undefined && work.leader === noLeader) {
    change.lastKnownElr = target.lastKnownElr;
  }
}

function noteAssignment(change: Change, work: Work, options: PartitionChangeOptions): void {
  const { partition, target } = options;
  const isMoved = !sameList(work.replicas, partition.replicas);
  if (isMoved) change.replicas = work.replicas;
  if (isMoved || target.directories !== undefined) {
    const directories = work.replicas.map((id) => directoryOf(id, options));
    if (isMoved || !sameList(directories, partition.directories)) change.directories = directories;
  }
  if (!sameList(work.adding, partition.addingReplicas)) change.addingReplicas = work.adding;
  if (!sameList(work.removing, partition.removingReplicas)) change.removingReplicas = work.removing;
}

/** Returns a replica's log directory: the reported one, else the current one, else the default for a new replica. */
function directoryOf(brokerId: number, { partition, target, defaultDirectory }: PartitionChangeOptions): Uuid {
  const found = target.directories?.get(brokerId);
  if (found !== undefined) return found;
  const at = partition.replicas.indexOf(brokerId);
  return at < 0 ? defaultDirectory(brokerId) : (partition.directories[at] ?? DirectoryId.UNASSIGNED);
}
