/**
 * What a request names, taken once and in the order of first mention. A name costs a few bytes in a request and may
 * cost megabytes in its answer: one that is repeated ten thousand times is answered like one that stands there once.
 */
export function namedOnce<T>(named: readonly T[], keyOf: (one: T) => unknown): readonly T[] {
  return firstOfEach(named, keyOf).once;
}

export interface NamedPartitions<Partition> {
  readonly name: string;
  /** Each once. */
  readonly partitions: readonly Partition[];
  /** Those that were named more than once. */
  readonly repeated: ReadonlySet<Partition>;
}

/** The same for partitions: each topic once, with the partitions of all its mentions. */
export function partitionsOnce<Partition>(
  topics: readonly { readonly name: string; readonly partitions: readonly Partition[] }[],
  indexOf: (partition: Partition) => number,
): readonly NamedPartitions<Partition>[] {
  const byName = new Map<string, Partition[]>();
  for (const { name, partitions } of topics) {
    const before = byName.get(name);
    if (before === undefined) byName.set(name, [...partitions]);
    else for (const partition of partitions) before.push(partition);
  }
  return Array.from(byName, ([name, partitions]) => {
    const { once, repeated } = firstOfEach(partitions, indexOf);
    return { name, partitions: once, repeated };
  });
}

/** Each once, and of which of them there are more. */
export function firstOfEach<T>(
  named: readonly T[],
  keyOf: (one: T) => unknown,
): { once: readonly T[]; repeated: Set<T> } {
  const byKey = new Map<unknown, T>();
  const repeated = new Set<T>();
  for (const one of named) {
    const key = keyOf(one);
    const first = byKey.get(key);
    if (first === undefined) byKey.set(key, one);
    else repeated.add(first);
  }
  return { once: repeated.size === 0 ? named : [...byKey.values()], repeated };
}
