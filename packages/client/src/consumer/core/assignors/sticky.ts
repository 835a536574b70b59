/** The sticky assignors (KIP-54, KIP-429). */
import { assignmentOf, pairsOf, without, type Assignment } from '../assignment.ts';
import { inOrder, topicsOf, type Assignor, type PartitionCounts, type MemberSubscription } from './assignor.ts';

type Pair = readonly [topic: string, partition: number];

/** The `sticky` assignor (eager, KIP-54). Balances partitions while moving as few as possible. */
export const sticky: Assignor = {
  name: 'sticky',
  protocol: 'eager',
  usesStickyUserData: true,
  assign: (subscribers, partitions) =>
    new StickyTarget(subscribers, partitions, ownersOf(subscribers, partitions)).result,
};

/**
 * The `cooperative-sticky` assignor (KIP-429), the default for the classic protocol. It balances like `sticky`, but
 * members revoke only the partitions that move. A moving partition stays unassigned for one rebalance, so that its old
 * owner finishes before the new owner starts.
 */
export const cooperativeSticky: Assignor = {
  name: 'cooperative-sticky',
  protocol: 'cooperative',
  assign(subscribers, partitions) {
    const owners = ownersOf(subscribers, partitions);
    return new Map(
      Array.from(new StickyTarget(subscribers, partitions, owners).result, ([memberId, assignment]) => {
        const ownedByOthers = [...pairsOf(assignment)].filter(([topic, partition]) => {
          const owner = owners.get(keyOf(topic, partition));
          return owner !== undefined && owner.memberId !== memberId;
        });
        return [memberId, without(assignment, assignmentOf(ownedByOthers))];
      }),
    );
  },
};

/**
 * Returns the current owner of each partition. If several members claim a partition, the claim from the latest
 * generation wins. Two claims from the same generation are both ignored.
 */
function ownersOf(
  subscribers: readonly MemberSubscription[],
  partitions: PartitionCounts,
): Map<string, MemberSubscription> {
  const claims = new Map<string, MemberSubscription[]>();
  for (const subscriber of subscribers) {
    for (const [topic, partition] of pairsOf(subscriber.owned)) {
      if (partition >= (partitions.get(topic) ?? 0)) continue;
      const key = keyOf(topic, partition);
      const others = claims.get(key) ?? [];
      const latest = others[0]?.generationId ?? -Infinity;
      if (subscriber.generationId > latest) claims.set(key, [subscriber]);
      else if (subscriber.generationId === latest) others.push(subscriber);
    }
  }
  const owners = new Map<string, MemberSubscription>();
  for (const [key, [first, second]] of claims) {
    if (first !== undefined && second === undefined) owners.set(key, first);
  }
  return owners;
}

function keyOf(topic: string, partition: number): string {
  return `${topic}\0${partition}`;
}

/**
 * Computes a sticky assignment. It keeps partitions with their current owners, gives the remaining partitions to the
 * least loaded members, and then moves partitions until the assignment is balanced.
 */
class StickyTarget {
  readonly #pairs = new Map<string, Pair[]>();
  readonly #eligibleByTopic = new Map<string, string[]>();

  constructor(
    subscribers: readonly MemberSubscription[],
    partitions: PartitionCounts,
    owners: ReadonlyMap<string, MemberSubscription>,
  ) {
    const members = inOrder(subscribers);
    for (const { memberId } of members) this.#pairs.set(memberId, []);
    const free: Pair[] = [];
    for (const topic of topicsOf(subscribers, partitions)) {
      const eligible = members.filter(({ topics }) => topics.includes(topic)).map(({ memberId }) => memberId);
      this.#eligibleByTopic.set(topic, eligible);
      for (let partition = 0; partition < (partitions.get(topic) ?? 0); partition++) {
        const owner = owners.get(keyOf(topic, partition));
        if (owner?.topics.includes(topic) === true) this.#pairs.get(owner.memberId)?.push([topic, partition]);
        else free.push([topic, partition]);
      }
    }
    // Assign the partitions with the fewest eligible members first.
    free.sort(([a], [b]) => this.#eligible(a).length - this.#eligible(b).length);
    for (const pair of free) this.#pairs.get(this.#least(pair[0]))?.push(pair);
    let hasMoved = true;
    while (hasMoved) hasMoved = this.#moveOne();
  }

  get result(): ReadonlyMap<string, Assignment> {
    return new Map(Array.from(this.#pairs, ([memberId, pairs]) => [memberId, assignmentOf(pairs)]));
  }

  #eligible(topic: string): readonly string[] {
    return this.#eligibleByTopic.get(topic) ?? [];
  }

  #load(memberId: string): number {
    return this.#pairs.get(memberId)?.length ?? 0;
  }

  #least(topic: string): string {
    return this.#eligible(topic).reduce((a, b) => (this.#load(b) < this.#load(a) ? b : a));
  }

  /**
   * Moves one partition to an eligible member that has at least two partitions fewer than the current owner. Returns
   * false if there is no such move. Each move reduces the sum of the squared partition counts, so balancing terminates.
   */
  #moveOne(): boolean {
    const fullestFirst = [...this.#pairs.entries()].sort(([, a], [, b]) => b.length - a.length);
    for (const [, pairs] of fullestFirst) {
      const topics = new Set(pairs.map(([topic]) => topic));
      for (const topic of topics) {
        const receiver = this.#least(topic);
        if (this.#load(receiver) > pairs.length - 2) continue;
        const index = pairs.findLastIndex(([of]) => of === topic);
        this.#pairs.get(receiver)?.push(...pairs.splice(index, 1));
        return true;
      }
    }
    return false;
  }
}
