/** Starts and cancels the balancer's reassignments. */
import { assert, getOrCreate, must, type Uuid } from '@tidelog/base';
import {
  changedPartition,
  DirectoryId,
  type BalancerIntentions,
  type PartitionChangeRecord,
  type PartitionImage,
  type TopicImage,
} from '@tidelog/metadata';
import type { Move } from '@tidelog/metadata/planner';
import type { MoveCause } from '@tidelog/protocol';
import { isBrokerCordoned } from '../cordoned-directories.ts';
import { changesPerBatch, type DecisionContext } from '../decision.ts';
import { reassignmentTarget } from '../decisions/alter-partition-reassignments.ts';
import { isReservedDirectory } from '../directories.ts';
import { without } from '../lists.ts';
import { noLeader, type PartitionTarget } from '../partition-change.ts';
import { planChange, topicsOf } from '../partition-changes.ts';
import { minInSyncReplicas } from '../topics/topic-settings.ts';
import { causeOf, diskLimits, rebalanceOf, storedCauses } from './causes.ts';
import type { PartitionToPlan } from './plan-input.ts';

export type PlannedMove = Move<PartitionToPlan>;

interface Subject {
  readonly topic: TopicImage;
  readonly partitionId: number;
  readonly partition: PartitionImage;
}

/** A cancellation is cheaper than other changes, and AlterBalancer cancels its moves in one decision. */
const maxCancellations = 4 * changesPerBatch;

/** Returns true unless the move only changes the order of the replicas. */
export function changesBrokers({ partition, replicas, newReplicas }: PlannedMove): boolean {
  return newReplicas.size > 0 || replicas.length !== partition.replicas.length;
}

/**
 * Limits what each broker copies at a time, so that partitions complete one after another, and later rounds can plan
 * with newer sizes. A stalled copy keeps its place, because more copies would only share its rate. Each cause has its
 * own limits, so that it does not delay a repair.
 */
export class CopyWindows {
  static readonly #max = { replicas: 250, bytes: 2 ** 30 };
  readonly #windows = new Map<string, { replicas: number; bytes: number }>();

  /** An empty window admits a partition of any size. */
  admits(cause: MoveCause, brokerId: number, bytes: number): boolean {
    const window = this.#windowOf(cause, brokerId);
    const max = CopyWindows.#max;
    return window.replicas < max.replicas && (window.bytes === 0 || window.bytes + bytes <= max.bytes);
  }

  add(cause: MoveCause, brokerId: number, bytes: number): void {
    const window = this.#windowOf(cause, brokerId);
    window.replicas++;
    window.bytes += bytes;
  }

  #windowOf(cause: MoveCause, brokerId: number): { replicas: number; bytes: number } {
    return getOrCreate(this.#windows, `${cause} ${brokerId}`, () => ({ replicas: 0, bytes: 0 }));
  }
}

/** Returns the record that starts a move, or undefined if the plan is outdated for its partition. */
export function startMove(context: DecisionContext, move: PlannedMove): PartitionChangeRecord | undefined {
  const { topicId, partition: partitionId, image: planned } = move.partition;
  const topic = context.image.topics.getById(topicId);
  const partition = topic?.partitions.get(partitionId);
  if (topic === undefined || partition?.partitionEpoch !== planned.partitionEpoch) return undefined;
  // A replica that an earlier move is removing already has a directory.
  const directories = new Map([...move.newReplicas].filter(([id]) => !partition.replicas.includes(id)));
  for (const [brokerId, directoryId] of directories) {
    // The plan's disk usage can be several heartbeats old.
    const usage = latestUsage(context, { brokerId, directoryId, extraBytes: move.partition.bytes });
    if (isBrokerCordoned(context.image, brokerId) || usage > diskLimits(context).admit) return undefined;
  }
  const subject = { topic, partitionId, partition };
  assert(move.partition.reassignedBy !== 'client', "the balancer must not change a client's reassignment");
  const target = targetOf(context, subject, move.replicas);
  const cause = causeOfRemoval(context.image.balancer, target.removingReplicas) ?? causeOf(partition) ?? move.cause;
  return planSafeChange(context, subject, {
    ...target,
    directories,
    cause: storedCauses[cause],
    ...(move.cause === 'rebalance' && { isManual: false }),
  });
}

/** A move can serve several causes. It records the most urgent one, whose end then cancels it. */
function causeOfRemoval(intentions: BalancerIntentions, removing: readonly number[] = []): MoveCause | undefined {
  const undrained = without(removing, intentions.drainingBrokers);
  if (undrained.some((id) => intentions.lostBrokers.includes(id))) return 'lost-broker';
  return undrained.length < removing.length ? 'drain' : undefined;
}

/** Returns undefined if the partition would lose its leader, for example because its other replicas are stopping. */
function planSafeChange(
  context: DecisionContext,
  subject: Subject,
  target: PartitionTarget,
): PartitionChangeRecord | undefined {
  const change = planChange(context, { ...subject, target, election: 'online' });
  if (change === undefined || change.leader === noLeader) return undefined;
  const before = subject.partition;
  const after = changedPartition(before, change);
  assert(before.isr.includes(after.leader), 'the balancer must keep an in-sync leader');
  const minimum = Math.min(before.isr.length, minIsrOf(context, subject.topic, before), after.replicas.length);
  assert(after.isr.length >= minimum, 'the balancer must not take the ISR below min.insync.replicas');
  return change;
}

/**
 * A redirection drops the superseded new replicas at once if it can, even those in sync. As removing replicas, they
 * would survive a cancellation, and so raise the replication factor.
 */
function targetOf(context: DecisionContext, subject: Subject, replicas: readonly number[]): PartitionTarget {
  const { partition } = subject;
  const superseded = without(partition.addingReplicas, replicas);
  if (!canDrop(context, subject, superseded)) return reassignmentTarget(partition, replicas);
  const isr = without(partition.isr, superseded);
  return { ...reassignmentTarget({ ...partition, isr }, replicas), isr };
}

export interface Cancellations {
  readonly records: readonly PartitionChangeRecord[];
  /** The reasons, each once. */
  readonly reasons: ReadonlySet<string>;
  /** True if any of the balancer's moves was in progress. */
  readonly hasMoves: boolean;
}

/** Cancels the moves whose cause is gone under these intentions, and those whose target disk is full or has failed. */
export function cancelMoves(context: DecisionContext, intentions: BalancerIntentions): Cancellations {
  const records: PartitionChangeRecord[] = [];
  const reasons = new Set<string>();
  let hasMoves = false;
  const resized = new Set(intentions.replicationFactors.map(({ topicId }) => topicId));
  for (const topic of topicsOf(context, context.index.reassigning.topics())) {
    for (const [partitionId, partition] of topic.partitions) {
      if (partition.cause === undefined) continue;
      hasMoves = true;
      const reason =
        whyObsolete(context, intentions, { partition, isResized: resized.has(topic.id) }) ??
        whyTargetUnusable(context, partition);
      if (reason === undefined) continue;
      const record = cancelMove(context, { topic, partitionId, partition });
      if (record === undefined) continue;
      records.push(record);
      reasons.add(reason);
      if (records.length === maxCancellations) return { records, reasons, hasMoves };
    }
  }
  return { records, reasons, hasMoves };
}

/** Returns undefined if the partition depends on its new replicas. */
function cancelMove(context: DecisionContext, subject: Subject): PartitionChangeRecord | undefined {
  const { replicas, isr, addingReplicas } = subject.partition;
  if (!canDrop(context, subject, addingReplicas)) return undefined;
  return planSafeChange(context, subject, {
    replicas: without(replicas, addingReplicas),
    isr: without(isr, addingReplicas),
    addingReplicas: [],
    removingReplicas: [],
  });
}

function whyObsolete(
  context: DecisionContext,
  intentions: BalancerIntentions,
  { partition, isResized }: { readonly partition: PartitionImage; readonly isResized: boolean },
): string | undefined {
  const { removingReplicas } = partition;
  switch (causeOf(partition)) {
    case 'lost-broker':
      return removingReplicas.some((id) => intentions.lostBrokers.includes(id)) ? undefined : 'no lost replica remains';
    case 'drain':
      return removingReplicas.some((id) => intentions.drainingBrokers.includes(id)) ? undefined : 'the drain has ended';
    case 'replication-factor':
      return isResized ? undefined : 'the replication factor is no longer requested';
    case 'rebalance':
      return rebalanceOf(context, intentions) === undefined ? 'the rebalance has ended' : undefined;
    default:
      return undefined;
  }
}

function whyTargetUnusable(context: DecisionContext, partition: PartitionImage): string | undefined {
  for (const brokerId of without(partition.addingReplicas, partition.isr)) {
    const directoryId = must(partition.directories[partition.replicas.indexOf(brokerId)]);
    const logDirs = context.image.cluster.broker(brokerId)?.logDirs ?? [];
    if (directoryId === DirectoryId.LOST || !(isReservedDirectory(directoryId) || logDirs.includes(directoryId)))
      return `a log directory of broker ${brokerId} has failed`;
    if (latestUsage(context, { brokerId, directoryId, extraBytes: 0 }) >= diskLimits(context).cancel)
      return `the disk of broker ${brokerId} has reached balancer.max.disk.usage.percent`;
  }
  return undefined;
}

/** A replica on a full disk has a reserved directory ID, so the broker's fullest directory stands in for it. */
function latestUsage(
  { sessions }: DecisionContext,
  { brokerId, directoryId, extraBytes }: { brokerId: number; directoryId: Uuid; extraBytes: number },
): number {
  const all = sessions.storage.logDirsOf(brokerId);
  const known = all.filter((directory) => directory.directoryId === directoryId);
  const candidates = known.length > 0 ? known : all;
  return Math.max(0, ...candidates.map(({ usedBytes, totalBytes }) => (usedBytes + extraBytes) / totalBytes));
}

/** Returns true if the partition does not depend on these adding replicas for its committed records. */
function canDrop(context: DecisionContext, { topic, partition }: Subject, dropped: readonly number[]): boolean {
  const { leader, isr, elr } = partition;
  if (leader === noLeader) return false;
  if (!dropped.some((id) => isr.includes(id) || elr.includes(id))) return true;
  return without(isr, dropped).length >= minIsrOf(context, topic, partition);
}

function minIsrOf(context: DecisionContext, topic: TopicImage, { replicas, addingReplicas }: PartitionImage): number {
  return Math.min(minInSyncReplicas(context, topic.name), replicas.length - addingReplicas.length);
}
