/**
 * Proposes an assignment for `reassign generate`. It spreads replicas evenly over the given brokers and keeps each
 * partition's replication factor.
 *
 * Each leader is placed on the broker with the fewest leaders. For each follower, the algorithm prefers a rack that the
 * partition does not use yet, and among those brokers picks the one with the fewest replicas. Ties keep the current
 * placement, which minimizes data movement.
 */

export interface Broker {
  readonly id: number;
  readonly rack: string | null;
}

export interface Assignment {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
}

interface Load extends Broker {
  leaders: number;
  replicas: number;
}

export function balancedAssignment(current: readonly Assignment[], brokers: readonly Broker[]): Assignment[] {
  const loads = brokers.map((broker) => ({ ...broker, leaders: 0, replicas: 0 }));
  return current.map(({ topic, partition, replicas }) => {
    if (replicas.length > brokers.length) {
      throw new Error(
        `cannot place the ${replicas.length} replicas of ${topic}-${partition} on ${brokers.length} brokers`,
      );
    }
    const chosen: Load[] = [];
    while (chosen.length < replicas.length) {
      const racks = new Set(chosen.map(rackOf));
      const best = loads
        .filter((load) => !chosen.includes(load))
        .map((load) => ({ load, rank: rankOf(load, { isLeader: chosen.length === 0, racks, replicas }) }))
        .reduce((a, b) => (isBefore(b.rank, a.rank) ? b : a));
      if (chosen.length === 0) best.load.leaders++;
      best.load.replicas++;
      chosen.push(best.load);
    }
    return { topic, partition, replicas: chosen.map(({ id }) => id) };
  });
}

/** Treats a broker without a rack as its own rack. */
const rackOf = ({ id, rack }: Broker): string | number => rack ?? id;

interface Slot {
  readonly isLeader: boolean;
  readonly racks: ReadonlySet<string | number>;
  readonly replicas: readonly number[];
}

function rankOf(load: Load, { isLeader, racks, replicas }: Slot): readonly number[] {
  if (isLeader) return [load.leaders, Number(replicas[0] !== load.id), load.replicas, load.id];
  return [Number(racks.has(rackOf(load))), load.replicas, Number(!replicas.includes(load.id)), load.id];
}

function isBefore(a: readonly number[], b: readonly number[]): boolean {
  const at = a.findIndex((value, i) => value !== b[i]);
  return at >= 0 && (a[at] ?? 0) < (b[at] ?? 0);
}
