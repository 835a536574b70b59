/**
 * Keeps the producer state of all logs within max.producer.ids where no leader can reject a producer: in replication,
 * in a replay and when a snapshot is loaded. These can add a year of producer IDs within seconds.
 *
 * The logs share an amount fairly: a log with few producers keeps them all, and the others get equal shares. A log
 * evicts only the producers beyond its share, lowest last offset first.
 *
 *   shared amount               the producers beyond a share are evicted
 *   half of the limit           if their timestamps are older than producer.id.eviction.idle.ms
 *   what ProducerLimit admits   in any case
 *
 * If recent producers need the space, the first share shrinks to the size of an uncrowded log.
 * Clients choose the timestamps, so an old timestamp alone never causes an eviction.
 */
import { sumOf, type Millis, type Steps } from '@tidelog/base';
import type { ExpiryClock } from '../expiry-clock.ts';
import type { ProducerEntry } from './producer-entry.ts';
import { crowdedProducers, crowdedShare } from './producer-limit.ts';
import type { Producers } from './producers.ts';

/** No producer is evicted while at most this part of the limit is in use. */
const evictionThreshold = 0.5;
/** Old producers make way for recent ones above this part of the limit, which is below the alert at 80%. */
const pressureThreshold = 0.7;
/**
 * The part of the limit that is added before an eviction starts in the background. If as much is added again before it
 * ends, the caller has to wait for an eviction.
 */
const growthPerEviction = 0.025;

interface BudgetedLog {
  readonly producers: Producers;
  readonly status: { readonly isOnline: boolean };
}

export interface ProducerBudgetOptions {
  /** The limit until `setLimit` is called. */
  readonly max: number;
  /** producer.id.eviction.idle.ms */
  readonly idleMs: Millis;
  readonly clock: () => ExpiryClock;
  /** Runs the steps later, without blocking the event loop. */
  readonly runInBackground: (steps: Steps) => void;
}

export class ProducerBudget {
  readonly #options: ProducerBudgetOptions;
  /** Each log, with the states that are being rebuilt for it. */
  readonly #logs = new Map<BudgetedLog, readonly Producers[]>();
  #max: () => number;
  #eviction: Steps | undefined;
  #added = 0;
  #evicted = 0;
  #unsaved = 0;

  constructor(options: ProducerBudgetOptions) {
    this.#options = options;
    this.#max = () => options.max;
  }

  /** The number of producers that the budget has evicted so far. */
  get evicted(): number {
    return this.#evicted;
  }

  get isOverThreshold(): boolean {
    return this.#total() > evictionThreshold * this.#max();
  }

  /** True if the snapshots that wait for the disk keep so many producers in memory that logs should roll later. */
  get hasSnapshotBacklog(): boolean {
    return this.#unsaved > evictionThreshold * this.#max();
  }

  /** Replaces the startup limit, and applies the new one to the loaded logs. */
  setLimit(max: () => number): void {
    this.#max = max;
    this.#evictNow();
  }

  add(log: BudgetedLog): void {
    this.#logs.set(log, []);
  }

  remove(log: BudgetedLog): void {
    this.#logs.delete(log);
  }

  /** Includes a state while it is rebuilt. It has mostly the producers of its log, so only the larger one counts. */
  trackRebuild(log: BudgetedLog, producers: Producers): Disposable {
    const update = (change: (rebuilds: readonly Producers[]) => Producers[]): void => {
      const rebuilds = this.#logs.get(log);
      if (rebuilds !== undefined) this.#logs.set(log, change(rebuilds));
    };
    update((rebuilds) => [...rebuilds, producers]);
    return { [Symbol.dispose]: () => update((rebuilds) => rebuilds.filter((other) => other !== producers)) };
  }

  /** Counts the producers of a snapshot until it is saved. */
  trackSnapshot({ length }: readonly ProducerEntry[]): Disposable {
    this.#unsaved += length;
    return { [Symbol.dispose]: () => void (this.#unsaved -= length) };
  }

  /** Reports producers that were added without admission. It can evict producers from any log. */
  onAdded(count: number): void {
    if (count <= 0) return;
    this.#added += count;
    const growth = growthPerEviction * this.#max();
    if (this.#added >= 2 * growth) this.#evictNow();
    else if (this.#added >= growth && this.#eviction === undefined) {
      this.#eviction = this.#evict();
      this.#options.runInBackground(this.#eviction);
    }
  }

  /** Reports each entry once the caller has added it. */
  *counted(entries: Iterable<ProducerEntry>): Generator<ProducerEntry> {
    for (const entry of entries) {
      yield entry;
      this.onAdded(1);
    }
  }

  #evictNow(): void {
    this.#eviction?.return();
    Array.from(this.#evict());
  }

  *#evict(): Steps {
    const added = this.#added;
    if (this.isOverThreshold) yield* this.#applyShares();
    this.#added -= added;
    this.#eviction = undefined;
  }

  *#applyShares(): Steps {
    const max = this.#max();
    const clock = this.#options.clock();
    const isOld = ({ lastTimestamp }: ProducerEntry): boolean => clock.ageOf(lastTimestamp) >= this.#options.idleMs;
    yield* this.#evictBeyond(fairShare(this.#sizes(), evictionThreshold * max), isOld);
    if (this.#total() > pressureThreshold * max) yield* this.#evictBeyond(crowdedProducers, isOld);
    const sizes = this.#sizes();
    const uncrowded = Math.min(crowdedProducers, fairShare(sizes, max));
    yield* this.#evictBeyond(Math.max(uncrowded, fairShare(sizes, crowdedShare * max)), () => true);
  }

  *#evictBeyond(share: number, mayEvict: (entry: ProducerEntry) => boolean): Steps {
    for (const [log, rebuilds] of this.#logs) {
      for (const producers of [log.producers, ...rebuilds]) {
        for (const evicted of producers.evictOldest(share, mayEvict)) {
          this.#evicted += evicted;
          yield;
        }
      }
    }
  }

  #total(): number {
    return sumOf(this.#sizes(), (size) => size);
  }

  /** An offline log does not count, because its producers never expire. */
  #sizes(): number[] {
    return Array.from(this.#logs, ([{ producers, status }, rebuilds]) =>
      status.isOnline ? Math.max(producers.size, ...rebuilds.map(({ size }) => size)) : 0,
    );
  }
}

/** Returns the largest size, but at least 1, to which the sizes can be capped so that their sum fits the amount. */
function fairShare(sizes: readonly number[], amount: number): number {
  let remaining = amount;
  for (const [index, size] of Float64Array.from(sizes).sort().entries()) {
    const share = remaining / (sizes.length - index);
    if (size > share) return Math.max(1, Math.floor(share));
    remaining -= size;
  }
  return Infinity;
}
