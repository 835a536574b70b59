/** Computes the target assignments of a rebalance and of a replication factor change. */
import { counted, must } from '@tidelog/base';
import { place, type Broker, type Demand } from './placement.ts';
import type { Assignment, BrokerState, PartitionState } from './reassignment-plan.ts';

/**
 * Spreads the replicas evenly over the racks and brokers with the fewest possible moves, and then the preferred leaders
 * over those replicas. Replicas on unlisted brokers are moved. A cordoned broker gets no new replicas.
 *
 * @throws {Error} If a partition has more replicas than there are brokers for it.
 */
export function balancedAssignment(
  current: readonly Assignment[],
  brokers: readonly (Broker & Partial<BrokerState>)[],
): Assignment[] {
  const cordoned = new Set(brokers.filter(({ isCordoned }) => isCordoned).map(({ id }) => id));
  const replicaDemands = current.map((one) => demandFor(one, one.replicas.length, { brokers, cordoned }));
  const placed = place(replicaDemands, brokers);
  const leaderDemands = current.map(({ topic, replicas }, at): Demand => {
    // The controller elects a cordoned broker only as a last resort.
    const uncordoned = must(placed[at]).filter((id) => !cordoned.has(id));
    const candidates = uncordoned.length > 0 ? uncordoned : must(placed[at]);
    return { topic, count: 1, current: replicas.slice(0, 1), allows: (id) => candidates.includes(id) };
  });
  const leaders = place(leaderDemands, brokers);
  return current.map((one, at) => withReplicas(one, must(placed[at]), leaders[at]));
}

/**
 * Gives the partitions of `topics` the replication factor, by only adding or only removing replicas. The leader is
 * never removed, and out-of-sync replicas are removed first. The other topics count toward the brokers' loads.
 *
 * @throws {Error} If too few brokers accept replicas, or if fewer replicas are in sync than would remain.
 */
export function resizedAssignment(
  partitions: readonly PartitionState[],
  brokers: readonly BrokerState[],
  { topics, replicationFactor }: { readonly topics: ReadonlySet<string>; readonly replicationFactor: number },
): Assignment[] {
  const down = unavailableBrokers(partitions, brokers).map((id) => ({ id, rack: null, isCordoned: true }));
  const all = [...brokers, ...down];
  const cordoned = new Set(all.filter(({ isCordoned }) => isCordoned).map(({ id }) => id));
  const demands = partitions.map((partition): Demand => {
    const { topic, replicas, leaderId, inSyncReplicas } = partition;
    const count = topics.has(topic) ? replicationFactor : replicas.length;
    const demand = demandFor(partition, count, { brokers: all, cordoned });
    if (count >= replicas.length) return { ...demand, required: replicas };
    const inSync = replicas.filter((id) => inSyncReplicas.includes(id));
    if (inSync.length >= count) {
      return { ...demand, required: inSync.filter((id) => id === leaderId), allows: (id) => inSync.includes(id) };
    }
    throw new Error(
      `cannot reduce ${topic}-${partition.partition} to ${counted(count, 'replica')} while it has ` +
        `${counted(inSync.length, 'in-sync replica')}: run "tidelog doctor" to find the cause`,
    );
  });
  const placed = place(demands, all);
  return partitions.flatMap((one, at) => (topics.has(one.topic) ? [withReplicas(one, must(placed[at]))] : []));
}

/** Returns the IDs of the brokers that have replicas of the partitions but are not among `brokers`. */
export function unavailableBrokers(partitions: readonly Assignment[], brokers: readonly Broker[]): number[] {
  const ids = new Set(partitions.flatMap(({ replicas }) => replicas));
  for (const { id } of brokers) ids.delete(id);
  return [...ids];
}

function demandFor(
  { topic, partition, replicas }: Assignment,
  count: number,
  { brokers, cordoned }: { readonly brokers: readonly Broker[]; readonly cordoned: ReadonlySet<number> },
): Demand {
  const allows = (id: number): boolean => !cordoned.has(id) || replicas.includes(id);
  const available = brokers.filter(({ id }) => allows(id)).length;
  if (count <= available) return { topic, count, current: replicas, allows };
  throw new Error(
    `cannot place the ${count} replicas of ${topic}-${partition} on ${counted(available, 'broker')}: each replica ` +
      'needs its own broker, which must be running and not cordoned',
  );
}

/** Orders the chosen replicas: `first`, then the existing ones in their current order, then the new ones. */
function withReplicas(
  { topic, partition, replicas }: Assignment,
  chosen: readonly number[],
  first: readonly number[] = [],
): Assignment {
  const kept = replicas.filter((id) => chosen.includes(id));
  return { topic, partition, replicas: [...new Set([...first, ...kept, ...chosen])] };
}
