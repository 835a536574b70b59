/**
 * Plans the remaining work of a drain from the cluster's state alone, so that the drain can be resumed after a crash or
 * from another machine. Draining broker 3 takes these steps:
 *
 *    leader 3, [3 1 2] ── transfer ──▶ leader 1, [1 2 3] ── reassign ──▶ [1 2 4], removing 3 ── 4 in ISR ──▶ [1 2 4]
 *
 * A new replica goes to a broker that does not have the partition. The plan prefers a rack without a replica of the
 * partition, and then the broker with the fewest replicas.
 */
import type {
  BrokerState,
  ClusterState,
  PartitionState,
  ReassignmentGoal,
  ReassignmentPlan,
} from '../../reassignment/core/reassignment-plan.ts';

export interface DrainState extends ClusterState {
  readonly drained: ReadonlySet<number>;
  /**
   * If true, picks a new target for any reassignment in progress whose target broker is unavailable. Set this only at
   * the start of a drain, because a broker that disappears later is probably just restarting.
   */
  readonly redirect: boolean;
}

interface Load extends BrokerState {
  /** The number of partitions for which the broker is the preferred leader. */
  leaders: number;
  replicas: number;
}

type Loads = ReadonlyMap<number, Load>;

export function drainGoal(drained: ReadonlySet<number>): ReassignmentGoal {
  return {
    plan: (state, { isFirstRound }) => planDrain({ ...state, drained, redirect: isFirstRound }),
    mayResize: false,
    electsAllLeaders: false,
    ownsThrottle: (_, brokerId) => drained.has(brokerId),
  };
}

export function planDrain({ partitions, brokers, drained, redirect }: DrainState): ReassignmentPlan {
  const loads = loadsOf(
    partitions,
    brokers.filter(({ id }) => !drained.has(id)),
  );
  const plan: Record<keyof ReassignmentPlan, PartitionState[]> = {
    leaderTransfers: [],
    moves: [],
    inProgress: [],
    unplaceable: [],
  };
  for (const partition of partitions) {
    const { replicas, adding, leaving } = partition;
    const needsRedirect = (id: number): boolean => redirect && adding.includes(id) && !loads.has(id);
    const kept = replicas.filter((id) => !drained.has(id) && !needsRedirect(id));
    if (kept.length === replicas.length) {
      if (leaving.some((id) => drained.has(id))) plan.inProgress.push(partition);
      continue;
    }
    const added = chooseNewReplicas(kept, replicas.length - kept.length, loads);
    if (added === undefined) plan.unplaceable.push(partition);
    else
      plan.moves.push({ ...partition, replicas: leaderFirst(kept, added, loads), adding: added.map(({ id }) => id) });
    const successor = drained.has(partition.leaderId) ? successorOf(partition, kept, loads) : undefined;
    if (successor === undefined) continue;
    plan.leaderTransfers.push({ ...partition, replicas: [successor, ...replicas.filter((id) => id !== successor)] });
  }
  return plan;
}

function loadsOf(partitions: readonly PartitionState[], brokers: readonly BrokerState[]): Loads {
  const loads = new Map(brokers.map((broker): [number, Load] => [broker.id, { ...broker, leaders: 0, replicas: 0 }]));
  for (const { replicas } of partitions) {
    for (const [at, id] of replicas.entries()) {
      const load = loads.get(id);
      if (load === undefined) continue;
      load.replicas++;
      if (at === 0) load.leaders++;
    }
  }
  return loads;
}

/** Chooses brokers for `count` new replicas, or returns undefined if there are not enough brokers. */
function chooseNewReplicas(kept: readonly number[], count: number, loads: Loads): Load[] | undefined {
  const chosen: Load[] = [];
  const racks = new Set(kept.map((id) => rackOf(loads.get(id) ?? { id, rack: null })));
  while (chosen.length < count) {
    const free = [...loads.values()].filter((load) => {
      return !load.isCordoned && !kept.includes(load.id) && !chosen.includes(load);
    });
    const best = free.toSorted(
      (a, b) => Number(racks.has(rackOf(a))) - Number(racks.has(rackOf(b))) || a.replicas - b.replicas || a.id - b.id,
    )[0];
    if (best === undefined) return undefined;
    best.replicas++;
    racks.add(rackOf(best));
    chosen.push(best);
  }
  return chosen;
}

/** Treats a broker without a rack as its own rack. */
const rackOf = ({ id, rack }: Pick<BrokerState, 'id' | 'rack'>): string | number => rack ?? id;

/**
 * Returns the replica list with the preferred leader first. To balance leadership, a new replica becomes the preferred
 * leader if its broker leads at least two fewer partitions than the current preferred leader.
 */
function leaderFirst(kept: readonly number[], added: readonly Load[], loads: Loads): number[] {
  const first = loads.get(kept[0] ?? -1);
  const leastLoaded = added.toSorted((a, b) => a.leaders - b.leaders)[0];
  const ids = [...kept, ...added.map(({ id }) => id)];
  if (leastLoaded === undefined || (first !== undefined && first.leaders <= leastLoaded.leaders + 1)) return ids;
  leastLoaded.leaders++;
  if (first !== undefined) first.leaders--;
  return [leastLoaded.id, ...ids.filter((id) => id !== leastLoaded.id)];
}

/** Chooses the next leader: the remaining in-sync replica that leads the fewest partitions. */
function successorOf({ inSyncReplicas }: PartitionState, kept: readonly number[], loads: Loads): number | undefined {
  const able = kept.flatMap((id) => (inSyncReplicas.includes(id) ? (loads.get(id) ?? []) : []));
  const [best] = able.toSorted((a, b) => a.leaders - b.leaders);
  if (best === undefined) return undefined;
  best.leaders++;
  return best.id;
}
