/** Moves of partitions to other replicas, for entries of the reassignment tool's file. */
import { ItemsFailedError, type KafkaError, type Reassignment } from '@tidelog/client';
import type { Admin } from '../support/admin.ts';
import { byTopic, type PartitionEntry } from '../support/partitions-file.ts';

/** Those that go on, by the partition's name: `orders-3`. */
export async function ongoingMoves({ kafka }: Admin): Promise<Map<string, Reassignment>> {
  const moves = Object.entries(await kafka.admin.listPartitionReassignments());
  return new Map(
    moves.flatMap(([topic, partitions]) =>
      Object.entries(partitions).map(([partition, move]) => [`${topic}-${partition}`, move] as const),
    ),
  );
}

/** Begins moves to the replicas of the entries, or calls them off where there are none. Gives what is rejected. */
export async function alterReplicas(
  { kafka }: Admin,
  entries: readonly (Omit<PartitionEntry, 'replicas'> & { readonly replicas: readonly number[] | null })[],
  { mayResize }: { readonly mayResize: boolean },
): Promise<Readonly<Record<string, KafkaError>>> {
  const wanted = Array.from(byTopic(entries), ([topic, of]) => {
    return [topic, Object.fromEntries(of.map(({ partition, replicas }) => [partition, replicas]))] as const;
  });
  const options = { allowReplicationFactorChange: mayResize };
  try {
    await kafka.admin.alterPartitionReassignments(Object.fromEntries(wanted), options);
    return {};
  } catch (error) {
    if (error instanceof ItemsFailedError) return error.failures;
    throw error;
  }
}
