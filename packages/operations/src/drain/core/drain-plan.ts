/**
 * What is left to do until brokers hold nothing, told by the state of the cluster alone: whoever looks again, after a
 * crash or on another machine, finds the same work without what is done.
 *
 *   led by 3, [3 1 2]  ── hand over ──▶  led by 1, [1 2 3]  ── move ──▶  [1 2 4], 3 leaving  ── 4 in sync ──▶  [1 2 4]
 *
 * A replica goes where its partition has none, first to a rack that has none, then to the broker with the fewest.
 */
export interface PartitionState {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  /** -1 while it has no leader. */
  readonly leaderId: number;
  readonly inSyncReplicas: readonly number[];
  /** Of a move that goes on. Who leaves is not among the replicas any more. */
  readonly adding: readonly number[];
  readonly leaving: readonly number[];
}

export interface DrainBroker {
  readonly id: number;
  readonly rack: string | null;
  /** It takes no new replicas: it is full, or was drained before. */
  readonly isCordoned: boolean;
}

export interface DrainState {
  readonly partitions: readonly PartitionState[];
  /** Those that serve. */
  readonly brokers: readonly DrainBroker[];
  readonly drained: ReadonlySet<number>;
  /** Moves to brokers that do not serve are sent elsewhere. Not in the middle of a drain: who restarts comes back. */
  readonly redirect: boolean;
}

export interface DrainPlan {
  /** Only the order changes: the first replica is to lead. */
  readonly handOvers: readonly PartitionState[];
  /** With the replicas that they are to have. */
  readonly moves: readonly PartitionState[];
  readonly underWay: readonly PartitionState[];
  /** Partitions that have more replicas than there are other brokers that take some. */
  readonly homeless: readonly PartitionState[];
}

interface Load extends DrainBroker {
  /** Partitions whose first replica it is. */
  leaders: number;
  replicas: number;
}

type Loads = ReadonlyMap<number, Load>;

export function planDrain({ partitions, brokers, drained, redirect }: DrainState): DrainPlan {
  const loads = loadsOf(
    partitions,
    brokers.filter(({ id }) => !drained.has(id)),
  );
  const plan: Record<keyof DrainPlan, PartitionState[]> = { handOvers: [], moves: [], underWay: [], homeless: [] };
  for (const partition of partitions) {
    const { replicas, adding, leaving } = partition;
    const isMisled = (id: number): boolean => redirect && adding.includes(id) && !loads.has(id);
    const kept = replicas.filter((id) => !drained.has(id) && !isMisled(id));
    if (kept.length === replicas.length) {
      if (leaving.some((id) => drained.has(id))) plan.underWay.push(partition);
      continue;
    }
    const newcomers = newcomersFor(kept, replicas.length - kept.length, loads);
    if (newcomers === undefined) plan.homeless.push(partition);
    else plan.moves.push({ ...partition, replicas: leaderFirst(kept, newcomers, loads) });
    const successor = drained.has(partition.leaderId) ? successorOf(partition, kept, loads) : undefined;
    if (successor === undefined) continue;
    plan.handOvers.push({ ...partition, replicas: [successor, ...replicas.filter((id) => id !== successor)] });
  }
  return plan;
}

function loadsOf(partitions: readonly PartitionState[], brokers: readonly DrainBroker[]): Loads {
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

/** Undefined when there are not enough brokers. */
function newcomersFor(kept: readonly number[], count: number, loads: Loads): Load[] | undefined {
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

/** A broker without a rack is a rack of its own. */
const rackOf = ({ id, rack }: Pick<DrainBroker, 'id' | 'rack'>): string | number => rack ?? id;

/** A newcomer is to lead where the first of the others leads more already. */
function leaderFirst(kept: readonly number[], newcomers: readonly Load[], loads: Loads): number[] {
  const first = loads.get(kept[0] ?? -1);
  const rested = newcomers.toSorted((a, b) => a.leaders - b.leaders)[0];
  const ids = [...kept, ...newcomers.map(({ id }) => id)];
  if (rested === undefined || (first !== undefined && first.leaders <= rested.leaders + 1)) return ids;
  rested.leaders++;
  if (first !== undefined) first.leaders--;
  return [rested.id, ...ids.filter((id) => id !== rested.id)];
}

/** Who can lead at once: the one in sync that leads least. */
function successorOf({ inSyncReplicas }: PartitionState, kept: readonly number[], loads: Loads): number | undefined {
  const able = kept.flatMap((id) => (inSyncReplicas.includes(id) ? (loads.get(id) ?? []) : []));
  const [best] = able.toSorted((a, b) => a.leaders - b.leaders);
  if (best === undefined) return undefined;
  best.leaders++;
  return best.id;
}
