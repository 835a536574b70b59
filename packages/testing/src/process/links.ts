/**
 * Tracks which node owns each port and which pairs of nodes are partitioned from each other. A network partition delays
 * traffic instead of discarding it, because on a real network TCP retransmits the dropped packets once the partition
 * heals.
 */
export class Links {
  readonly #ownerOfPort: ReadonlyMap<number, number>;
  readonly #partitions = new Set<string>();
  readonly #watchers = new Set<() => void>();

  constructor(ownerOfPort: ReadonlyMap<number, number>) {
    this.#ownerOfPort = ownerOfPort;
  }

  ownerOf(port: number): number | undefined {
    return this.#ownerOfPort.get(port);
  }

  arePartitioned(one: number, other: number): boolean {
    return this.#partitions.has(keyOf(one, other));
  }

  partition(some: readonly number[], others: readonly number[]): void {
    for (const one of some) for (const other of others) this.#partitions.add(keyOf(one, other));
    this.#changed();
  }

  heal(): void {
    this.#partitions.clear();
    this.#changed();
  }

  /** Calls `onChange` whenever a partition is created or healed. Returns a function that unsubscribes. */
  watch(onChange: () => void): () => void {
    this.#watchers.add(onChange);
    return () => this.#watchers.delete(onChange);
  }

  #changed(): void {
    const watchers = [...this.#watchers];
    for (const onChange of watchers) onChange();
  }
}

const keyOf = (one: number, other: number): string => (one < other ? `${one}-${other}` : `${other}-${one}`);
