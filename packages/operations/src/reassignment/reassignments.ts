/** Starts, cancels and lists partition reassignments. */
import {
  flattenPartitions,
  nestPartitions,
  partitionName,
  settle,
  type Admin,
  type KafkaError,
  type PartitionReassignment,
} from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';

/** Returns the reassignments in progress by partition name, such as `orders-3`. */
export async function listReassignments(admin: Admin): Promise<Map<string, PartitionReassignment>> {
  const reassignments = flattenPartitions(await admin.listPartitionReassignments());
  return new Map(reassignments.map((one) => [partitionName(one), one.value]));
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
