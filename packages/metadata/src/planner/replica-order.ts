/**
 * Orders the replicas of partitions. The first replica is the preferred leader, and the second is its successor, which
 * the controller elects when the leader stops.
 */
import { getOrCreate, must, type Steps } from '@tidelog/base';
import { increase, isCandidate, type DraftBroker, type DraftPartition, type DraftTopic } from './draft.ts';

/** Each topic's choices depend on the totals, which the later topics change. */
const passes = 3;
/** The fraction of a broker's partitions by which its successors may differ. */
const successorTolerance = 0.05;

export function* orderReplicas<P extends DraftPartition>(
  brokers: readonly DraftBroker[],
  partitions: readonly P[],
  mayReorder: (partition: P) => boolean,
): Steps {
  const totals = new Int32Array(brokers.length);
  const topics = new Map<DraftTopic, TopicLeaders>();
  const free: P[] = [];
  for (const partition of partitions) {
    const leaders = getOrCreate(topics, partition.topic, () => new TopicLeaders(totals));
    const isFree = partition.replicas.length > 1 && mayReorder(partition);
    leaders.add(partition, { isFree });
    if (isFree) free.push(partition);
    yield;
  }
  for (let pass = 0; pass < passes; pass++) {
    for (const leaders of topics.values()) yield* leaders.spread();
  }
  yield* spreadSuccessors(brokers, partitions, free);
}

/** One leadership that passes to another replica of a partition. */
interface Handover {
  readonly from: DraftBroker;
  readonly to: DraftBroker;
}

/** The preferred leaders of one topic. They are even within the topic first, and then across all topics. */
class TopicLeaders {
  readonly #totals: Int32Array;
  readonly #counts: Int32Array;
  /** For each leader and each of its followers, the partitions whose leadership it could hand over. */
  readonly #handovers = new Map<DraftBroker, Map<DraftBroker, Set<DraftPartition>>>();

  constructor(totals: Int32Array) {
    this.#totals = totals;
    this.#counts = new Int32Array(totals.length);
  }

  add(partition: DraftPartition, { isFree }: { readonly isFree: boolean }): void {
    if (isFree && !isCandidate(leaderOf(partition))) {
      const position = partition.replicas.findIndex(({ broker }) => isCandidate(broker));
      moveReplica(partition, Math.max(0, position), 0);
    }
    this.#count(leaderOf(partition), 1);
    if (isFree) for (const partitions of this.#handoversOf(partition)) partitions.add(partition);
  }

  /** Ends, because each chain of handovers makes the leaders more even. */
  *spread(): Steps {
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      for (const broker of this.#handovers.keys()) {
        const chain = this.#findChain(broker);
        for (const handover of chain) this.#handOver(handover);
        if (chain.length > 0) hasChanged = true;
        yield;
      }
    }
  }

  /**
   * Searches breadth-first for handovers that end at a broker which leads less than `source`. The brokers in between
   * gain one leadership and lose one, as in an augmenting path of a matching.
   */
  #findChain(source: DraftBroker): readonly Handover[] {
    const chains = new Map<DraftBroker, readonly Handover[]>([[source, []]]);
    for (const [from, chain] of chains) {
      let best: DraftBroker | undefined;
      for (const [to, partitions] of this.#handovers.get(from) ?? []) {
        if (partitions.size === 0 || chains.has(to)) continue;
        chains.set(to, [{ from, to }, ...chain]);
        if (best === undefined || this.#loadOf(to, 0) < this.#loadOf(best, 0)) best = to;
      }
      if (best !== undefined && this.#loadOf(best, 0) < this.#loadOf(source, -1)) return must(chains.get(best));
    }
    return [];
  }

  #handOver({ from, to }: Handover): void {
    const [partition] = must(this.#handovers.get(from)?.get(to));
    if (partition === undefined) return;
    for (const partitions of this.#handoversOf(partition)) partitions.delete(partition);
    this.#count(from, -1);
    const position = partition.replicas.findIndex(({ broker }) => broker === to);
    moveReplica(partition, position, 0);
    this.add(partition, { isFree: true });
  }

  #handoversOf(partition: DraftPartition): Set<DraftPartition>[] {
    const byFollower = getOrCreate(this.#handovers, leaderOf(partition), () => new Map());
    const followers = partition.replicas.slice(1).filter(({ broker }) => isCandidate(broker));
    return followers.map(({ broker }) => getOrCreate(byFollower, broker, () => new Set()));
  }

  /** Returns the broker's load with `change` more leaderships. The topic's count outweighs the total. */
  #loadOf({ index }: DraftBroker, change: number): number {
    return (must(this.#counts[index]) + change) * 2 ** 31 + must(this.#totals[index]) + change;
  }

  #count({ index }: DraftBroker, change: 1 | -1): void {
    increase(this.#counts, index, change);
    increase(this.#totals, index, change);
  }
}

/** Chooses the successors so that a stopped broker's partitions spread over as many brokers as possible. */
function* spreadSuccessors(
  brokers: readonly DraftBroker[],
  partitions: readonly DraftPartition[],
  free: readonly DraftPartition[],
): Steps {
  const byLeader = brokers.map(() => ({ partitions: 0, successors: new Int32Array(brokers.length) }));
  for (const partition of partitions) {
    const led = must(byLeader[leaderOf(partition).index]);
    const successor = partition.replicas[1];
    led.partitions++;
    if (successor !== undefined) increase(led.successors, successor.broker.index, 1);
    yield;
  }
  for (let pass = 0; pass < passes; pass++) {
    for (const partition of free) {
      const led = must(byLeader[leaderOf(partition).index]);
      const indexAt = (position: number): number => must(partition.replicas[position]).broker.index;
      for (let position = 2; position < partition.replicas.length; position++) {
        const gain = must(led.successors[indexAt(1)]) - 1 - must(led.successors[indexAt(position)]);
        if (gain <= successorTolerance * led.partitions) continue;
        increase(led.successors, indexAt(1), -1);
        increase(led.successors, indexAt(position), 1);
        moveReplica(partition, position, 1);
      }
      yield;
    }
  }
}

function leaderOf({ replicas }: DraftPartition): DraftBroker {
  return must(replicas[0]).broker;
}

function moveReplica({ replicas }: DraftPartition, from: number, to: number): void {
  replicas.splice(to, 0, ...replicas.splice(from, 1));
}
