/** Runs the balancer's planner for `reassign generate`. It runs here, so it also works with Apache Kafka. */
import { partitionName } from '@tidelog/client';
import { counted, must, runSteps } from '@tidelog/base';
import { planMoves, type PlanBroker } from '@tidelog/metadata/planner';
import type { PartitionEntry } from '../support/partitions-file.ts';

/**
 * Spreads the replicas and preferred leaders evenly over the brokers and their racks, without weighing their size.
 * Replicas on other brokers move.
 *
 * @throws {Error} If a partition has more replicas than there are brokers.
 */
export function proposedAssignment(
  current: readonly PartitionEntry[],
  targets: readonly Pick<PlanBroker, 'id' | 'rack'>[],
): PartitionEntry[] {
  const tooLarge = current.find(({ replicas }) => replicas.length > targets.length);
  if (tooLarge !== undefined) {
    const replicas = `the ${tooLarge.replicas.length} replicas of ${partitionName(tooLarge)}`;
    throw new Error(`cannot place ${replicas} on ${counted(targets.length, 'broker')}`);
  }
  const others = new Set(current.flatMap(({ replicas }) => replicas));
  for (const { id } of targets) others.delete(id);
  const brokers = [
    ...targets.map((broker): PlanBroker => ({ ...broker, state: 'available' })),
    ...Array.from(others, (id): PlanBroker => ({ id, rack: null, state: 'draining' })),
  ];
  const partitions = current.map((one) => ({ ...one, bytes: 0, leader: must(one.replicas[0]), isr: one.replicas }));
  const { moves } = runSteps(planMoves({ brokers, partitions, rebalance: 'requested' }));
  const moved = new Map(moves.map(({ partition, replicas }) => [partitionName(partition), replicas]));
  return current.map((one) => ({ ...one, replicas: moved.get(partitionName(one)) ?? one.replicas }));
}
