/** Starts, cancels and lists partition reassignments. */
import {
  flattenPartitions,
  nestPartitions,
  partitionName,
  settle,
  type Admin,
  type Kafka,
  type KafkaError,
  type PartitionReassignment,
} from '@tidelog/client';
import { sameList, type TopicPartition } from '@tidelog/base';
import { maxListedMoves } from '@tidelog/protocol';
import { findBalancer } from '../balancer/balancer-requests.ts';

export interface CausedReassignment extends TopicPartition, PartitionReassignment {
  /** The balancer's cause, or `client` if a client has requested the reassignment. Undefined if it is unknown. */
  readonly cause: string | undefined;
}

/** Returns the reassignments in progress by partition name, such as `orders-3`. */
export async function listReassignments(admin: Admin): Promise<Map<string, PartitionReassignment>> {
  const reassignments = flattenPartitions(await admin.listPartitionReassignments());
  return new Map(reassignments.map((one) => [partitionName(one), one.value]));
}

export async function listReassignmentsWithCauses({ admin, cluster }: Kafka): Promise<CausedReassignment[]> {
  const reassignments = flattenPartitions(await admin.listPartitionReassignments());
  if (reassignments.length === 0) return [];
  // In Apache Kafka, only clients reassign partitions.
  const { moves, isPlanned } = (await findBalancer(cluster)) ?? { moves: [], isPlanned: true };
  const ofBalancer = new Map(moves.map((move) => [partitionName(move), move]));
  const otherCause = isPlanned && moves.length < maxListedMoves ? 'client' : undefined;
  return reassignments.map(({ topic, partition, value }) => {
    const move = ofBalancer.get(partitionName({ topic, partition }));
    const cause = move !== undefined && sameList(move.to, targetOf(value)) ? move.cause : otherCause;
    return { topic, partition, ...value, cause };
  });
}

/** Returns the replicas that a partition has after its reassignment. */
export function targetOf({ replicas, removingReplicas }: PartitionReassignment): number[] {
  return replicas.filter((id) => !removingReplicas.includes(id));
}

/** Starts reassignments, or cancels those whose `replicas` is null. Returns the errors by partition name. */
export async function alterReplicas(
  admin: Admin,
  entries: readonly (TopicPartition & { readonly replicas: readonly number[] | null })[],
  { mayResize }: { readonly mayResize: boolean },
): Promise<Readonly<Record<string, KafkaError>>> {
  const targets = nestPartitions(entries, ({ replicas }) => replicas);
  const options = { allowReplicationFactorChange: mayResize };
  return (await settle(admin.alterPartitionReassignments(targets, options))).failures;
}
