/**
 * Plans the metadata changes of `tidelog cluster quorum recover`. Without these changes, each broker would be removed
 * from the ISRs as it registers again. The last broker to register would then lead, even if its disk is empty or
 * outdated.
 *
 * The recovered metadata may lack the last changes that the lost voters committed. The plan therefore also skips past
 * any leader epochs, producer IDs and schema IDs that may have been allocated since, because surviving replicas or
 * clients may already have them.
 */
import type { TopicPartition } from '@tidelog/base';
import {
  isElrEnabled,
  RemoteOwnerState,
  type MetadataImage,
  type MetadataRecord,
  type PartitionImage,
} from '@tidelog/metadata';
import { without } from './lists.ts';
import { noLeader } from './partition-change.ts';
import { raiseSchemaIdFloor } from './topics/schema-registry-rules.ts';

const skippedEpochs = 1000;
const skippedProducerIds = 1_000_000;

export interface Recovery {
  /** The node whose metadata log is being recovered. */
  readonly nodeId: number;
  /** The brokers whose replicas are lost. */
  readonly lostBrokers: readonly number[];
  /** True if all nodes were restored from snapshots and this node has the most recent snapshot. */
  readonly isRestored: boolean;
}

export interface RecoveryPlan {
  readonly records: readonly MetadataRecord[];
  /** The partitions whose surviving replicas were all out of sync and may lack acknowledged records. */
  readonly outOfSync: readonly TopicPartition[];
  /** The partitions that have no surviving replica. */
  readonly lost: readonly TopicPartition[];
}

type ReplicaSets = Pick<PartitionImage, 'isr' | 'elr' | 'lastKnownElr'>;

export function planRecovery(image: MetadataImage, recovery: Recovery, wallNow: number): RecoveryPlan {
  const nextProducerId = image.nextProducerId + skippedProducerIds;
  const records: MetadataRecord[] = [{ type: 'producerIds', brokerId: -1, brokerEpoch: -1, nextProducerId }];
  const { remoteOwner: owner } = image;
  if (owner?.state === RemoteOwnerState.OWNER) {
    // The bucket may have later checkpoints of this generation, so the backup continues in the next one. A cluster from
    // volume snapshots must be promoted first, because the original cluster may still be running.
    const next = recovery.isRestored
      ? { state: RemoteOwnerState.READ_ONLY }
      : { state: RemoteOwnerState.CLAIMING, generation: owner.generation + 1 };
    records.push({ type: 'remoteOwner', ...owner, ...next });
  }
  const outOfSync: TopicPartition[] = [];
  const lost: TopicPartition[] = [];
  for (const topic of image.topics) {
    for (const [partitionId, partition] of topic.partitions) {
      const survivors = without(partition.replicas, recovery.lostBrokers);
      const complete = survivors.length === 0 ? partition : completeReplicas(partition, recovery);
      if (survivors.length === 0) lost.push({ topic: topic.name, partition: partitionId });
      if (complete === undefined) outOfSync.push({ topic: topic.name, partition: partitionId });
      const { isr, elr, lastKnownElr } = complete ?? lastResort(image, partition, recovery);
      const { elr: _, ...unchanged } = partition;
      records.push({
        ...unchanged,
        type: 'partition',
        topicId: topic.id,
        partitionId,
        isr,
        eligibleLeaderReplicas: elr,
        lastKnownElr,
        leader: [partition.leader, ...isr].find((id) => isr.includes(id) && image.cluster.isActive(id)) ?? noLeader,
        leaderEpoch: partition.leaderEpoch + skippedEpochs,
        partitionEpoch: partition.partitionEpoch + skippedEpochs,
        uncleanEpoch: partition.leaderEpoch + skippedEpochs,
      });
    }
  }
  // The lost changes may have given those brokers replicas again, so they must not delete their unassigned logs.
  if (image.balancer.lostBrokers.length > 0) records.push({ type: 'balancer', ...image.balancer, lostBrokers: [] });
  records.push(...revisedRegistrations(image, recovery));
  records.push(raiseSchemaIdFloor(image, wallNow, { generation: (owner?.generation ?? 0) + 1 }));
  return { records, outOfSync, lost };
}

/** Invalidates the broker epochs that no longer prove a broker's logs complete. */
function* revisedRegistrations({ cluster }: MetadataImage, { isRestored }: Recovery): Generator<MetadataRecord> {
  for (const { id, epoch, inheritedEpoch, endpoints, ...broker } of cluster.brokers.values()) {
    // An inherited epoch is always dropped, because the lost records may have unfenced the broker.
    if (!isRestored && inheritedEpoch === undefined) continue;
    // The snapshot of a syncing broker looks complete. No disk has epoch 0, so each broker registers as unclean.
    const brokerEpoch = isRestored ? 0 : epoch;
    yield { ...broker, type: 'registerBroker', brokerId: id, brokerEpoch, endPoints: [...endpoints.values()] };
  }
}

/** Returns the surviving replicas that may lead, or undefined if only out-of-sync replicas survive. */
function completeReplicas(partition: PartitionImage, recovery: Recovery): ReplicaSets | undefined {
  const { nodeId, lostBrokers, isRestored } = recovery;
  if (isRestored && partition.isr.includes(nodeId)) return { isr: [nodeId], elr: [], lastKnownElr: [] };
  const isr = without(partition.isr, lostBrokers);
  const elr = without(partition.elr, lostBrokers);
  const lastKnownElr = without(partition.lastKnownElr, lostBrokers);
  return isr.length + elr.length + lastKnownElr.length === 0 ? undefined : { isr, elr, lastKnownElr };
}

/** Makes one survivor the last known leader, which the controller elects as soon as it is available. */
function lastResort(image: MetadataImage, partition: PartitionImage, { nodeId, lostBrokers }: Recovery): ReplicaSets {
  const survivors = without(partition.replicas, lostBrokers);
  // An adding replica can lack most of the log.
  const original = without(survivors, partition.addingReplicas);
  const candidates = original.length > 0 ? original : survivors;
  const chosen = candidates.includes(nodeId) ? [nodeId] : candidates.slice(0, 1);
  return isElrEnabled(image) ? { isr: [], elr: [], lastKnownElr: chosen } : { isr: chosen, elr: [], lastKnownElr: [] };
}
