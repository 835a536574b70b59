/**
 * Computes a partition's next state, like Kafka's `PartitionChangeBuilder`: its leader, ISR, eligible leader replicas
 * (ELR, KIP-966) and reassignment progress. It is a pure function from the current state and a target to a change
 * record.
 *
 *    target ─▶ complete the reassignment? ─▶ update the ELR ─▶ elect a leader ─▶ record
 *
 * The leader epoch is bumped when the leader changes or a replica is removed. Every record bumps the partition epoch.
 */
import { assert, sameList, type Uuid } from '@tidelog/base';
import {
  DirectoryId,
  isReassigning,
  LeaderRecoveryState,
  ReassignmentCause,
  type PartitionChangeRecord,
  type PartitionImage,
} from '@tidelog/metadata';
import { sameMembers, without } from './lists.ts';

/**
 * The type of leader election.
 *
 * - `online`: keeps the current leader if possible.
 * - `preferred`: elects the first replica if possible.
 * - `unclean`: elects an out-of-sync replica if no replica with all committed records is available.
 * - `automatic-unclean`: the same for unclean.leader.election.enable. It never elects the balancer's partial copy.
 * - `handover`: elects a replica with a better `LeaderRank` than the current leader, if there is one.
 */
export type Election = 'online' | 'preferred' | 'unclean' | 'automatic-unclean' | 'handover';

/** A replica is elected only if no replica of a lower rank can be. */
export const LeaderRank = { HEALTHY: 0, CORDONED: 1, DEMOTED: 2 } as const;
export type LeaderRank = (typeof LeaderRank)[keyof typeof LeaderRank];

export const noLeader = -1;
/** Even a record that changes nothing has `type`, `topicId` and `partitionId`. */
const identifyingFields = 3;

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
  readonly isManual?: boolean;
  /** The cause of the reassignment that the target starts or redirects. */
  readonly cause?: ReassignmentCause;
}

export interface PartitionChangeOptions {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly partition: PartitionImage;
  readonly target: PartitionTarget;
  readonly election: Election;
  /** Returns true if the broker is active and the replica's log directory is online. */
  readonly isAcceptableLeader: (brokerId: number) => boolean;
  readonly rankOf: (brokerId: number) => LeaderRank;
  readonly minInSyncReplicas: number;
  readonly elrEnabled: boolean;
  /** Brokers that restarted after an unclean shutdown. They may have lost acknowledged data and never join the ELR. */
  readonly uncleanShutdown?: ReadonlySet<number>;
  /** Returns the log directory for a new replica on the broker, or UNASSIGNED if it is not known in advance. */
  readonly defaultDirectory: (brokerId: number) => Uuid;
}

/** The partition state that is being built. */
interface NextState {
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
  const next: NextState = {
    isr: target.isr ?? partition.isr,
    elr: partition.elr,
    replicas: target.replicas ?? partition.replicas,
    adding: target.addingReplicas ?? partition.addingReplicas,
    removing: target.removingReplicas ?? partition.removingReplicas,
    recovery: target.leaderRecoveryState ?? partition.leaderRecoveryState,
    leader: partition.leader,
  };
  completeReassignment(next, options);
  updateElr(next, options);
  elect(next, options);
  // If ELR is disabled, keep the last ISR member in the ISR while it is offline, because it is the only replica that
  // may lead again. Do not keep it if it has lost its disk. In that case, `target.lastKnownElr` lists the candidates
  // for an unclean election.
  if (next.isr.length === 0 && !options.elrEnabled && target.lastKnownElr === undefined) next.isr = partition.isr;
  assert(next.leader === noLeader || next.isr.includes(next.leader), 'the leader must be in the ISR');
  assert(!next.elr.some((id) => next.isr.includes(id)), 'the ISR and the ELR must not overlap');
  assert(next.elr.length === 0 || !meetsMinIsr(next, options), 'the ELR must be empty while records can be committed');
  return recordOf(next, options);
}

/**
 * Completes a reassignment whose new replicas are in the ISR (KIP-455). A replica that has all committed records is
 * removed only if at least min.insync.replicas other replicas are in sync. Otherwise a single disk failure could lose
 * records.
 */
function completeReassignment(next: NextState, options: PartitionChangeOptions): void {
  if (next.adding.length === 0 && next.removing.length === 0) return;
  const replicas = without(next.replicas, next.removing);
  const isr = without(next.isr, next.removing);
  if (replicas.length === 0 || isr.length === 0) return;
  if (!next.adding.every((id) => isr.includes(id))) return;
  const before = next.replicas.length - next.adding.length;
  if (replicas.length < before && !replicas.every((id) => isr.includes(id))) return;
  // Collect the replicas that have all committed records. Include the previous ISR, because a replica that leaves it in
  // this change is about to join the ELR.
  const complete = [...next.isr, ...next.elr, ...(options.elrEnabled ? options.partition.isr : [])];
  const dropsCompleteReplica = next.removing.some(
    (id) => complete.includes(id) && options.uncleanShutdown?.has(id) !== true,
  );
  if (dropsCompleteReplica && !meetsMinIsr({ ...next, replicas, isr, adding: [] }, options)) return;
  next.replicas = replicas;
  next.isr = isr;
  next.adding = [];
  next.removing = [];
}

/**
 * Updates the ELR. It consists of the replicas that left the ISR while the ISR was below min.insync.replicas, excluding
 * any that may have lost data.
 */
function updateElr(next: NextState, options: PartitionChangeOptions): void {
  const { partition, uncleanShutdown, elrEnabled } = options;
  if (!elrEnabled || meetsMinIsr(next, options)) {
    next.elr = [];
    return;
  }
  const candidates = new Set([...partition.elr, ...partition.isr]);
  next.elr = [...candidates].filter(
    (id) => !next.isr.includes(id) && next.replicas.includes(id) && uncleanShutdown?.has(id) !== true,
  );
}

/** Must agree with the leader's `hasEnoughReplicas`. Counting the adding replicas would block writes in a move. */
function meetsMinIsr(next: NextState, options: PartitionChangeOptions): boolean {
  const replicationFactor = next.replicas.length - next.adding.length;
  return next.isr.length > 0 && next.isr.length >= Math.min(options.minInSyncReplicas, replicationFactor);
}

function elect(next: NextState, options: PartitionChangeOptions): void {
  const elected = electLeader(next, options);
  if (elected.unclean) {
    next.isr = [elected.leader];
    next.elr = [];
    next.recovery = LeaderRecoveryState.RECOVERING;
  } else if (elected.leader !== noLeader && !next.isr.includes(elected.leader)) {
    // The new leader comes from the ELR. If it meets min.insync.replicas on its own, clear the ELR, because the leader
    // can commit records that the other ELR members lack.
    next.isr = [elected.leader];
    next.elr = meetsMinIsr(next, options) ? [] : without(next.elr, next.isr);
  }
  next.leader = elected.leader;
}

interface Elected {
  readonly leader: number;
  readonly unclean: boolean;
}

function electLeader(next: NextState, options: PartitionChangeOptions): Elected {
  const { partition, election, isAcceptableLeader, rankOf, elrEnabled } = options;
  const isValid = (id: number): boolean =>
    (next.isr.includes(id) || (elrEnabled && next.isr.length === 0 && next.elr.includes(id))) && isAcceptableLeader(id);
  const best = next.replicas.filter(isValid).sort((a, b) => rankOf(a) - rankOf(b))[0];
  if (best !== undefined) {
    const mayTakeOver =
      election === 'handover'
        ? rankOf(best) < rankOf(partition.leader)
        : (election === 'preferred' || completesBalancerMove(next, options)) && best === next.replicas[0];
    return clean(isValid(partition.leader) && !mayTakeOver ? partition.leader : best);
  }
  const candidate = lastKnownLeader(next, options) ?? outOfSyncLeader(next, options);
  return candidate === undefined ? clean(noLeader) : { leader: candidate, unclean: true };
}

/** An adding replica can lack most of the log, not just its end, so it comes last unless it was the last leader. */
function outOfSyncLeader(next: NextState, options: PartitionChangeOptions): number | undefined {
  const { partition, target, election, isAcceptableLeader } = options;
  if (election !== 'unclean' && election !== 'automatic-unclean') return undefined;
  const lastKnownElr = target.lastKnownElr ?? partition.lastKnownElr;
  const partial = next.adding.filter((id) => !sameList(lastKnownElr, [id]));
  const byLoss = without([...lastKnownElr, ...next.replicas], partial);
  const mayElectPartial = election === 'unclean' || partition.cause === undefined;
  const candidates = mayElectPartial ? [...byLoss, ...partial] : byLoss;
  return candidates.find((id) => next.replicas.includes(id) && isAcceptableLeader(id));
}

/** The balancer has chosen the preferred leader too, so the leaders spread as its moves complete. */
function completesBalancerMove(next: NextState, { partition, target }: PartitionChangeOptions): boolean {
  const isCanceledOrRedirected = target.replicas !== undefined;
  return partition.cause !== undefined && !isCanceledOrRedirected && next.adding.length + next.removing.length === 0;
}

function clean(leader: number): Elected {
  return { leader, unclean: false };
}

/** Returns the last known leader if it is available and both the ISR and the ELR are empty. */
function lastKnownLeader(next: NextState, options: PartitionChangeOptions): number | undefined {
  const { partition, target, elrEnabled, isAcceptableLeader } = options;
  const lastKnownElr = target.lastKnownElr ?? partition.lastKnownElr;
  if (!elrEnabled || next.isr.length > 0 || next.elr.length > 0 || lastKnownElr.length !== 1) return undefined;
  const [last] = lastKnownElr;
  return last !== undefined && next.replicas.includes(last) && isAcceptableLeader(last) ? last : undefined;
}

function recordOf(next: NextState, options: PartitionChangeOptions): PartitionChangeRecord | undefined {
  const { partition, topicId, partitionId } = options;
  const change: Change = { type: 'partitionChange', topicId, partitionId };
  if (!sameMembers(next.isr, partition.isr)) change.isr = next.isr;
  if (next.leader !== partition.leader) change.leader = next.leader;
  // A replica was removed. Include the leader in the record even though it is unchanged, because that bumps the leader
  // epoch, which fences the removed replica's fetches.
  else if (!partition.replicas.every((id) => next.replicas.includes(id))) change.leader = next.leader;
  if (!sameMembers(next.elr, partition.elr)) change.eligibleLeaderReplicas = next.elr;
  noteLastKnownLeader(change, next, options);
  noteAssignment(change, next, options);
  noteCause(change, next, options);
  if (next.recovery !== partition.leaderRecoveryState) change.leaderRecoveryState = next.recovery;
  return Object.keys(change).length > identifyingFields ? change : undefined;
}

function noteLastKnownLeader(change: Change, next: NextState, options: PartitionChangeOptions): void {
  const { partition, target, elrEnabled } = options;
  const { lastKnownElr } = partition;
  if (elrEnabled && next.isr.length === 0 && partition.leader !== noLeader) {
    change.lastKnownElr = [partition.leader];
  } else if (lastKnownElr.length > 0 && next.leader !== noLeader) {
    change.lastKnownElr = [];
  } else if (target.lastKnownElr !== undefined && next.leader === noLeader) {
    change.lastKnownElr = target.lastKnownElr;
  }
}

function noteAssignment(change: Change, next: NextState, options: PartitionChangeOptions): void {
  const { partition, target } = options;
  const isMoved = !sameList(next.replicas, partition.replicas);
  if (isMoved) change.replicas = next.replicas;
  if (isMoved || target.directories !== undefined) {
    const directories = next.replicas.map((id) => directoryOf(id, options));
    if (isMoved || !sameList(directories, partition.directories)) change.directories = directories;
  }
  if (!sameList(next.adding, partition.addingReplicas)) change.addingReplicas = next.adding;
  if (!sameList(next.removing, partition.removingReplicas)) change.removingReplicas = next.removing;
}

function noteCause(change: Change, next: NextState, { partition, target }: PartitionChangeOptions): void {
  const { isManual, cause } = target;
  if (isManual !== undefined && isManual !== (partition.isManual ?? false)) change.isManual = isManual;
  if (cause === undefined || !isReassigning({ addingReplicas: next.adding, removingReplicas: next.removing })) return;
  if (cause !== (partition.cause ?? ReassignmentCause.CLIENT)) change.cause = cause;
}

/** Returns a replica's log directory: the reported one, else the current one, else the default for a new replica. */
function directoryOf(brokerId: number, { partition, target, defaultDirectory }: PartitionChangeOptions): Uuid {
  const found = target.directories?.get(brokerId);
  if (found !== undefined) return found;
  const at = partition.replicas.indexOf(brokerId);
  return at < 0 ? defaultDirectory(brokerId) : (partition.directories[at] ?? DirectoryId.UNASSIGNED);
}
