/**
 * Builds the record of a new partition. All active replicas start in the ISR, and the first of them that is not demoted
 * is the leader.
 */
import type { Uuid } from '@tidelog/base';
import { newPartition, type PartitionRecord } from '@tidelog/metadata';
import { isBrokerCordoned, takesReplicas } from './cordoned-directories.ts';
import type { DecisionContext } from './decision.ts';
import { defaultDirectory } from './partition-changes.ts';
import { Placement } from './placement.ts';

export interface NewPartition {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly replicas: readonly number[];
}

/** Returns the record for a new partition, or undefined if none of its replicas is active. */
export function newPartitionRecord(context: DecisionContext, partition: NewPartition): PartitionRecord | undefined {
  const { topicId, partitionId, replicas } = partition;
  const { cluster } = context.image;
  const isr = replicas.every((id) => cluster.isActive(id)) ? replicas : replicas.filter((id) => cluster.isActive(id));
  const leader = isr.find((id) => !cluster.isDemoted(id)) ?? isr[0];
  if (leader === undefined) return undefined;
  const directories = replicas.map((id) => defaultDirectory(context, id));
  return newPartition({ topicId, partitionId, replicas, directories, isr, leader });
}

/**
 * Creates a replica placer for the registered brokers, except those that the operator has cordoned. Fenced brokers get
 * replicas only if there are too few other brokers. A broker in controlled shutdown counts as fenced. A broker whose
 * disks are all nearly full also counts as fenced, unless every broker is in that state.
 */
export function placementOf({ image, sessions, random }: DecisionContext, replicationFactor: number): Placement {
  const { cluster } = image;
  const brokers = [...cluster.brokers.values()].filter(({ id }) => !isBrokerCordoned(image, id));
  const uncordoned = new Set(brokers.filter((broker) => cluster.isActive(broker.id) && takesReplicas(broker)));
  const isUsable = (broker: (typeof brokers)[number]): boolean =>
    uncordoned.size > 0 ? uncordoned.has(broker) : cluster.isActive(broker.id);
  const topology = sessions.health.topologyOf(cluster);
  const usable = brokers.map((broker) => {
    const { id, rack } = broker;
    // Spreading single replicas over the hosts would only make the brokers uneven.
    const inferredRack = replicationFactor > 1 ? topology.inferredRackOf(id) : undefined;
    return { id, rack, inferredRack, fenced: !isUsable(broker) };
  });
  return new Placement(usable, random);
}
