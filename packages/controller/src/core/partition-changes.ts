/**
 * Plans partition changes by applying the rules of partition-change.ts to the cluster's state: broker liveness, topic
 * configs and log directories.
 */
import type { Uuid } from '@tidelog/base';
import {
  DirectoryId,
  isElrEnabled,
  isOnlineDirectory,
  type BrokerImage,
  type MetadataRecord,
  type PartitionChangeRecord,
  type PartitionImage,
  type TopicImage,
} from '@tidelog/metadata';
import { isReplicaUncordoned } from './cordoned-directories.ts';
import { changesPerBatch, type DecisionContext } from './decision.ts';
import { without } from './lists.ts';
import { LeaderRank, noLeader, planPartitionChange, type Election, type PartitionTarget } from './partition-change.ts';
import { minInSyncReplicas, uncleanElectionEnabled } from './topics/topic-settings.ts';

/** Broker state changes that are part of the current decision and are not in the metadata image yet. */
interface BrokerOverride {
  /** The broker that is being fenced, shut down, unregistered or registered again. */
  readonly leaving?: number;
  /** The broker that is being unfenced. */
  readonly joining?: number | undefined;
  /** The broker whose log directory is being cordoned. */
  readonly cordoning?: number;
  /** True if the `leaving` broker restarted after an unclean shutdown. */
  readonly unclean?: boolean;
  /** A broker that stays active but whose replica may have been recreated empty, so it must leave the ELR. */
  readonly emptied?: number | undefined;
}

export interface PartitionChangePlan extends BrokerOverride {
  readonly topic: TopicImage;
  readonly partitionId: number;
  readonly partition: PartitionImage;
  readonly target?: PartitionTarget;
  /** The election type. Defaults to `automatic-unclean` or `online`, according to unclean.leader.election.enable. */
  readonly election?: Election;
  /** Overrides the topic's current min.insync.replicas. */
  readonly minInSyncReplicas?: number;
}

export function planChange(context: DecisionContext, plan: PartitionChangePlan): PartitionChangeRecord | undefined {
  const { topic, partitionId, partition } = plan;
  const lossy = plan.unclean === true ? plan.leaving : plan.emptied;
  return planPartitionChange({
    topicId: topic.id,
    partitionId,
    partition,
    target: plan.target ?? {},
    election: plan.election ?? (uncleanElectionEnabled(context, topic.name) ? 'automatic-unclean' : 'online'),
    isAcceptableLeader: (id) => isAcceptableLeader(context, plan, id),
    rankOf: (id) => rankOf(context, plan, id),
    minInSyncReplicas: plan.minInSyncReplicas ?? minInSyncReplicas(context, topic.name),
    elrEnabled: isElrEnabled(context.image),
    ...(lossy === undefined ? {} : { uncleanShutdown: new Set([lossy]) }),
    defaultDirectory: (id) => defaultDirectory(context, id),
  });
}

function isAcceptableLeader(context: DecisionContext, plan: PartitionChangePlan, brokerId: number): boolean {
  if (brokerId === plan.leaving) return false;
  const broker = context.image.cluster.broker(brokerId);
  if (broker === undefined) return false;
  if (brokerId !== plan.joining && (broker.fenced || broker.inControlledShutdown)) return false;
  const at = plan.partition.replicas.indexOf(brokerId);
  // Prefer the directory that is being assigned, so that a replica moving out of a lost directory can lead.
  const directory = plan.target?.directories?.get(brokerId) ?? plan.partition.directories[at];
  return at < 0 || isOnlineDirectory(directory ?? DirectoryId.UNASSIGNED, broker.logDirs);
}

function rankOf(
  { image }: DecisionContext,
  { partition, cordoning }: PartitionChangePlan,
  brokerId: number,
): LeaderRank {
  if (image.cluster.isDemoted(brokerId)) return LeaderRank.DEMOTED;
  const broker = image.cluster.broker(brokerId);
  const isUncordoned = brokerId !== cordoning && (broker === undefined || isReplicaUncordoned(partition, broker));
  return isUncordoned ? LeaderRank.HEALTHY : LeaderRank.CORDONED;
}

/** Returns the log directory for a new replica on the broker, or UNASSIGNED if the broker has several. */
export function defaultDirectory({ image }: Pick<DecisionContext, 'image'>, brokerId: number): Uuid {
  const directories = image.cluster.broker(brokerId)?.logDirs;
  if (directories?.length === 0) return DirectoryId.MIGRATING;
  return (directories?.length === 1 ? directories[0] : undefined) ?? DirectoryId.UNASSIGNED;
}

export interface BrokerLeaving {
  readonly brokerId: number;
  readonly unclean?: boolean;
  /**
   * True if the broker restarted without one of its log directories. Its replicas that are marked as FULL may have been
   * in that directory.
   */
  readonly lacksDirectory?: boolean;
  /** The maximum number of changes to plan. The caller handles the rest in a later call. */
  readonly maxChanges?: number;
}

/** Returns the records that remove a broker from every ISR and elect new leaders for its partitions. */
export function planBrokerLeaving(
  context: DecisionContext,
  { brokerId, unclean: isUnclean = false, lacksDirectory = false, maxChanges = Infinity }: BrokerLeaving,
): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of topicsOf(context, context.index.topicsOn(brokerId))) {
    for (const [partitionId, partition] of topic.partitions) {
      const { isr, elr, leader, replicas, directories } = partition;
      const unclean = isUnclean || (lacksDirectory && directories[replicas.indexOf(brokerId)] === DirectoryId.FULL);
      if (!isr.includes(brokerId) && leader !== brokerId && !(unclean && elr.includes(brokerId))) continue;
      const target = { isr: without(isr, [brokerId]) };
      const change = planChange(context, { topic, partitionId, partition, target, leaving: brokerId, unclean });
      if (change !== undefined) records.push(change);
      if (records.length >= maxChanges) return records;
    }
  }
  return records;
}

/** Returns the next batch of elections for offline partitions. With `joining`, only for that broker's partitions. */
export function planMissingLeaders(context: DecisionContext, joining?: number): MetadataRecord[] {
  const isCandidate = (id: number) => (joining === undefined ? context.image.cluster.isActive(id) : id === joining);
  const records: MetadataRecord[] = [];
  for (const topic of topicsOf(context, context.index.leaderless.topics())) {
    for (const [partitionId, partition] of topic.partitions) {
      if (partition.leader !== noLeader || !partition.replicas.some(isCandidate)) continue;
      const change = planChange(context, { topic, partitionId, partition, joining });
      if (change !== undefined) records.push(change);
      if (records.length === changesPerBatch) return records;
    }
  }
  return records;
}

/** Returns the records that move leadership from a broker's cordoned directories to uncordoned ISR members. */
export function planUncordonedLeaders(
  context: DecisionContext,
  {
    broker,
    cordonedLogDirs,
    maxChanges,
  }: { readonly broker: BrokerImage; cordonedLogDirs: readonly Uuid[]; maxChanges: number },
): MetadataRecord[] {
  const { index, image } = context;
  const records: MetadataRecord[] = [];
  if (cordonedLogDirs.length === 0 || index.leaderships(broker.id) === 0) return records;
  const others = [...image.cluster.brokers.values()].filter(({ id }) => id !== broker.id && image.cluster.isActive(id));
  for (const topic of topicsOf(context, index.topicsOn(broker.id))) {
    for (const [partitionId, partition] of topic.partitions) {
      if (partition.leader !== broker.id || isReplicaUncordoned(partition, { ...broker, cordonedLogDirs })) continue;
      if (!others.some((other) => partition.isr.includes(other.id) && isReplicaUncordoned(partition, other))) continue;
      const plan = { topic, partitionId, partition, election: 'handover', cordoning: broker.id } as const;
      const change = planChange(context, plan);
      if (change !== undefined) records.push(change);
      if (records.length >= maxChanges) return records;
    }
  }
  return records;
}

/** Returns the records that move a demoted broker's leaderships to replicas that have all committed records. */
export function planDemotedLeaders(
  context: DecisionContext,
  { brokerId, maxChanges }: { readonly brokerId: number; readonly maxChanges: number },
): MetadataRecord[] {
  const { index, image } = context;
  const records: MetadataRecord[] = [];
  if (index.leaderships(brokerId) === 0) return records;
  for (const topic of topicsOf(context, index.topicsOn(brokerId))) {
    for (const [partitionId, partition] of topic.partitions) {
      const { leader, isr, elr } = partition;
      if (leader !== brokerId || isr.length + elr.length === 1) continue;
      // An ELR member can be elected only from an empty ISR, so the last ISR member must leave it.
      const handover = isr.length > 1 ? {} : { target: { isr: [] }, leaving: brokerId };
      const change = planChange(context, { topic, partitionId, partition, election: 'handover', ...handover });
      const successor = change?.leader ?? noLeader;
      if (change === undefined || ![...isr, ...elr].includes(successor) || image.cluster.isDemoted(successor)) continue;
      records.push(change);
      if (records.length >= maxChanges) return records;
    }
  }
  return records;
}

/** Yields the topics with the given IDs, skipping those that do not exist. */
export function* topicsOf({ image }: DecisionContext, ids: Iterable<Uuid>): Generator<TopicImage> {
  for (const id of ids) {
    const topic = image.topics.getById(id);
    if (topic !== undefined) yield topic;
  }
}
