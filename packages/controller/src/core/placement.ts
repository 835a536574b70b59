/**
 * Places the replicas of new partitions, like Kafka's `StripedReplicaPlacer`. Replicas of one partition share a rack
 * only if there are fewer racks than replicas, and leaders and followers are spread evenly over the brokers.
 *
 *    racks a: [1 4]  b: [2 5]  c: [3 6]      p0: 1 2 3     p1: 2 3 4     p2: 3 4 5     p3: 4 5 6 ...
 *
 * A fenced broker gets a replica only if its rack has no other candidate, and never leads. After each round over the
 * brokers, the order is shuffled so that the same brokers are not always paired.
 *
 * An inferred rack must not keep a new partition from accepting writes, so it is never worth a fenced replica.
 */
import { getOrCreate, must, type Random } from '@tidelog/base';

export interface UsableBroker {
  readonly id: number;
  readonly rack: string | null;
  /** The rack that a broker without one is assumed to be in. */
  readonly inferredRack?: string | undefined;
  readonly fenced: boolean;
}

/** Thrown if replicas cannot be placed. Callers report it as INVALID_REPLICATION_FACTOR. */
export class PlacementError extends Error {
  override readonly name = 'PlacementError';
}

interface Rack {
  /** True if no broker has declared this rack. */
  isInferred: boolean;
  readonly unfenced: number[];
  readonly fenced: number[];
  nextUnfenced: number;
  nextFenced: number;
}

/** Places a sequence of partitions on a fixed set of brokers. */
export class Placement {
  readonly #random: Random;
  readonly #racks: Rack[];
  readonly #brokerCount: number;
  readonly #unfencedCount: number;
  #rackAt: number;
  #placed = 0;

  constructor(brokers: readonly UsableBroker[], random: Random) {
    this.#random = random;
    this.#racks = racksOf(brokers);
    this.#brokerCount = brokers.length;
    this.#unfencedCount = brokers.filter(({ fenced }) => !fenced).length;
    this.#rackAt = this.#racks.length > 0 ? random.below(this.#racks.length) : 0;
    for (const rack of this.#racks) {
      if (rack.unfenced.length > 0) rack.nextUnfenced = random.below(rack.unfenced.length);
      if (rack.fenced.length > 0) rack.nextFenced = random.below(rack.fenced.length);
    }
  }

  /**
   * Returns the replicas of the next partition, preferred leader first. Throws PlacementError if that is impossible.
   */
  place(replicationFactor: number): readonly number[] {
    this.#check(replicationFactor);
    if (this.#placed > 0 && this.#placed % this.#unfencedCount === 0) this.#shuffle();
    this.#placed++;
    const leaderRack = this.#nextRackWithUnfenced();
    const racks = [...this.#racks.slice(leaderRack), ...this.#racks.slice(0, leaderRack)];
    racks.sort((a, b) => Number(isLastResort(a)) - Number(isLastResort(b)));
    const leader = must(racks[0]);
    const replicas: number[] = [];
    take(leader.unfenced, leader.nextUnfenced++, replicas);
    for (let step = 1; replicas.length < replicationFactor; step++) {
      const rack = must(racks[step % racks.length]);
      if (take(rack.unfenced, rack.nextUnfenced + step - 1, replicas)) continue;
      const mayBeFenced = !rack.isInferred || replicas.length >= this.#unfencedCount;
      if (mayBeFenced && take(rack.fenced, rack.nextFenced, replicas)) rack.nextFenced++;
    }
    this.#rackAt = (leaderRack + 1) % this.#racks.length;
    return replicas;
  }

  #check(replicationFactor: number): void {
    if (replicationFactor <= 0) throw new PlacementError('Invalid replication factor: it must be larger than 0.');
    if (this.#unfencedCount === 0)
      throw new PlacementError('All brokers are currently fenced or cordoned (cordoned.log.dirs).');
    if (replicationFactor > this.#brokerCount) {
      throw new PlacementError(
        `The target replication factor of ${replicationFactor} cannot be reached because only ` +
          `${this.#brokerCount} broker(s) are registered and not cordoned.`,
      );
    }
  }

  #nextRackWithUnfenced(): number {
    for (let i = 0; i < this.#racks.length; i++) {
      const at = (this.#rackAt + i) % this.#racks.length;
      if ((this.#racks[at]?.unfenced.length ?? 0) > 0) return at;
    }
    return 0;
  }

  #shuffle(): void {
    shuffle(this.#racks, this.#random);
    for (const rack of this.#racks) {
      shuffle(rack.unfenced, this.#random);
      shuffle(rack.fenced, this.#random);
    }
  }
}

function racksOf(brokers: readonly UsableBroker[]): Rack[] {
  // Brokers that each have a host of their own, and no rack, are interchangeable.
  const isFlat = new Set(brokers.flatMap(({ inferredRack }) => inferredRack ?? [])).size === brokers.length;
  const racks = new Map<string | undefined, Rack>();
  for (const { id, rack: declared, inferredRack, fenced } of brokers.toSorted((a, b) => a.id - b.id)) {
    const rack = getOrCreate(racks, isFlat ? undefined : (declared ?? inferredRack), () => {
      return { isInferred: true, unfenced: [], fenced: [], nextUnfenced: 0, nextFenced: 0 };
    });
    if (declared !== null) rack.isInferred = false;
    (fenced ? rack.fenced : rack.unfenced).push(id);
  }
  return [...racks.values()];
}

function isLastResort({ isInferred, unfenced }: Rack): boolean {
  return isInferred && unfenced.length === 0;
}

/** Adds the first of the brokers from this position on that is not in `replicas` yet, if there is one. */
function take(brokers: readonly number[], from: number, replicas: number[]): boolean {
  for (let i = 0; i < brokers.length; i++) {
    const id = brokers[(from + i) % brokers.length];
    if (id === undefined || replicas.includes(id)) continue;
    replicas.push(id);
    return true;
  }
  return false;
}

function shuffle(list: unknown[], random: Random): void {
  for (let i = list.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [list[i], list[j]] = [list[j], list[i]];
  }
}
