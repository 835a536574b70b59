/** Combines the metadata image with the brokers' log sizes into the input of the planner. */
import { getOrCreate, zeroUuid, type Steps, type Uuid } from '@tidelog/base';
import {
  isReassigning,
  LeaderRecoveryState,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from '@tidelog/metadata';
import type { PlanBroker, PlanBrokerState, PlanInput, PlanPartition, Volume } from '@tidelog/metadata/planner';
import type { MoveCause } from '@tidelog/protocol';
import { isBrokerCordoned } from '../cordoned-directories.ts';
import type { DecisionContext } from '../decision.ts';
import { filterEach, without } from '../lists.ts';
import { noLeader } from '../partition-change.ts';
import type { SizeReport } from '../storage-reports.ts';
import { causeOf, diskLimits, isHealthy, type Causes, type History } from './causes.ts';

export interface PartitionToPlan extends PlanPartition {
  readonly topicId: Uuid;
  readonly image: PartitionImage;
  /** The bytes that the adding replicas have yet to copy. */
  readonly missingBytes: number;
  /** The most urgent cause that waits for the reassignment in progress. A client can have started that one. */
  readonly movingFor: MoveCause | undefined;
}

export type MovingPartition = PartitionToPlan & { readonly movingFor: MoveCause };

interface Sources extends History {
  readonly causes: Causes;
  readonly reports: ReadonlyMap<number, SizeReport>;
}

type ProjectedVolume = { -readonly [K in keyof Volume]: Volume[K] };

/** One broker's log of a partition. */
interface Copy {
  readonly brokerId: number;
  readonly directoryId: Uuid;
  readonly bytes: number;
}

export function partitionKey(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`;
}

/** Reads the controller's mutable state at once. The steps use only the immutable image. */
export function planInputOf(context: DecisionContext, sources: Sources): Steps<PlanInput<PartitionToPlan>> {
  const { image, index, sessions, settings } = context;
  const { causes, reports } = sources;
  const volumes = volumesByDirectory(sources);
  const topology = sessions.health.topologyOf(image.cluster);
  const ids = new Set([...image.cluster.brokers.keys(), ...index.holders()]);
  const brokers = Array.from(ids, (id): PlanBroker => {
    const { rack = null, cordonedLogDirs = [] } = image.cluster.broker(id) ?? {};
    const directories = (reports.get(id)?.logDirs ?? []).flatMap(({ directoryId }) => {
      const volume = volumes.get(directoryId);
      return volume === undefined ? [] : { id: directoryId, volume, isCordoned: cordonedLogDirs.includes(directoryId) };
    });
    const state = stateOf(image, causes, { id, directories });
    return { id, rack, inferredRack: topology.inferredRackOf(id), state, directories };
  });
  const input = {
    brokers: brokers.sort((a, b) => a.id - b.id),
    rebalance: causes.rebalance,
    shedsReplicas: causes.shedsReplicas,
    diskLimits: diskLimits(context),
    maxReplicasPerBroker: settings.stateLimit('broker_replicas').max(),
  };
  return (function* () {
    return { ...input, partitions: yield* partitionsOf(image, sources, volumes) };
  })();
}

export function* movesInProgress({ partitions }: PlanInput<PartitionToPlan>): Steps<MovingPartition[]> {
  return (yield* filterEach(partitions, ({ movingFor }) => movingFor !== undefined)) as MovingPartition[];
}

function movingForOf(
  partition: PartitionImage,
  causes: Causes,
  replicationFactor: number | undefined,
): MoveCause | undefined {
  if (!isReassigning(partition)) return undefined;
  if (partition.replicas.some((id) => causes.lostBrokers.includes(id))) return 'lost-broker';
  if (partition.replicas.some((id) => causes.drainingBrokers.includes(id))) return 'drain';
  return replicationFactor === undefined ? causeOf(partition) : 'replication-factor';
}

function stateOf(
  image: MetadataImage,
  causes: Causes,
  broker: Pick<PlanBroker, 'id' | 'directories'>,
): PlanBrokerState {
  const { cluster } = image;
  const { id, directories } = broker;
  if (causes.drainingBrokers.includes(id)) return 'draining';
  if (causes.lostBrokers.includes(id)) return 'lost';
  if (cluster.broker(id) === undefined || isBrokerCordoned(image, id)) return 'cordoned';
  return isHealthy(image, id) && directories?.length !== 0 ? 'available' : 'unavailable';
}

function volumesByDirectory({ causes, reports, shedding }: Sources): ReadonlyMap<Uuid, ProjectedVolume> {
  const volumes = new Map<Uuid, ProjectedVolume>();
  const directories = [...reports.values()].flatMap(({ logDirs }) => logDirs);
  for (const shared of Map.groupBy(directories, ({ volume }) => volume).values()) {
    const totalBytes = Math.min(...shared.map((directory) => directory.totalBytes));
    const peakBytes = Math.max(...shared.map((directory) => directory.usedBytes));
    const usedBytes = shared.reduce((rest, directory) => rest - directory.deletedBytes, peakBytes);
    const isShedding = causes.shedsReplicas && shared.some(({ directoryId }) => shedding.has(directoryId));
    const volume = { totalBytes, usedBytes, peakBytes, isShedding };
    for (const { directoryId } of shared) volumes.set(directoryId, volume);
  }
  return volumes;
}

function* partitionsOf(
  image: MetadataImage,
  { causes, reports, rebalanced }: Sources,
  volumes: ReadonlyMap<Uuid, ProjectedVolume>,
): Steps<PartitionToPlan[]> {
  const copiesByKey = new Map<string, Copy[]>();
  for (const [brokerId, { logSizes }] of reports) {
    for (const { topicId, partition, directoryId, bytes } of logSizes) {
      getOrCreate(copiesByKey, partitionKey(topicId, partition), () => []).push({ brokerId, directoryId, bytes });
      yield;
    }
  }
  const factors = new Map(causes.replicationFactors.map(({ topicId, replicas }) => [topicId, replicas]));
  const partitions: PartitionToPlan[] = [];
  for (const topic of image.topics) {
    for (const [partitionId, partition] of topic.partitions) {
      const key = partitionKey(topic.id, partitionId);
      const copies = copiesByKey.get(key) ?? [];
      const toPlan = partitionOf(topic, { partitionId, partition, copies });
      project(toPlan, copies, volumes);
      const replicationFactor = factors.get(topic.id);
      const movingFor = movingForOf(partition, causes, replicationFactor);
      partitions.push({ ...toPlan, replicationFactor, movingFor, isRebalanced: rebalanced.has(key) });
      yield;
    }
  }
  return partitions;
}

function partitionOf(
  topic: TopicImage,
  { partitionId, partition, copies }: { partitionId: number; partition: PartitionImage; copies: readonly Copy[] },
): Omit<PartitionToPlan, 'movingFor'> {
  const replicas = without(partition.replicas, partition.removingReplicas);
  const bytes = Math.max(0, ...copies.map((copy) => copy.bytes));
  const missingOn = (id: number): number => bytes - (copies.find(({ brokerId }) => brokerId === id)?.bytes ?? 0);
  // A recovering leader may still be downloading its log, so its size is unknown.
  const isRecovering = partition.leaderRecoveryState === LeaderRecoveryState.RECOVERING;
  return {
    topic: topic.name,
    topicId: topic.id,
    partition: partitionId,
    image: partition,
    replicas,
    directories: replicas.map((id) => partition.directories[partition.replicas.indexOf(id)] ?? zeroUuid),
    bytes,
    missingBytes: without(partition.addingReplicas, partition.isr).reduce((sum, id) => sum + missingOn(id), 0),
    leader: isRecovering ? noLeader : partition.leader,
    isr: partition.isr,
    isManual: partition.isManual,
    ...(isReassigning(partition) && { reassignedBy: partition.cause === undefined ? 'client' : 'balancer' }),
  };
}

/** Charges the volumes for the bytes that the partition's replicas still lack, and credits the logs that will go. */
function project(
  { replicas, directories = [], bytes }: PlanPartition,
  copies: readonly Copy[],
  volumes: ReadonlyMap<Uuid, ProjectedVolume>,
): void {
  for (const copy of copies) {
    const volume = volumes.get(copy.directoryId);
    if (volume !== undefined && !replicas.includes(copy.brokerId)) volume.usedBytes -= copy.bytes;
  }
  for (const [position, id] of replicas.entries()) {
    const copy = copies.find(({ brokerId }) => brokerId === id);
    const volume = volumes.get(copy?.directoryId ?? directories[position] ?? zeroUuid);
    if (volume === undefined) continue;
    const missingBytes = bytes - (copy?.bytes ?? 0);
    volume.usedBytes += missingBytes;
    volume.peakBytes += missingBytes;
  }
}
