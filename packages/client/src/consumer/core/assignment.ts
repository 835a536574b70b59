import { getOrCreate, sumOf } from '@tidelog/base';

/** Partition numbers by topic name, in ascending order. Topics without partitions are omitted. */
export type Assignment = ReadonlyMap<string, readonly number[]>;

export const emptyAssignment: Assignment = new Map();

/** Builds an assignment from topic-partition pairs in any order, ignoring duplicates. */
export function assignmentOf(pairs: Iterable<readonly [topic: string, partition: number]>): Assignment {
  const topics = new Map<string, Set<number>>();
  for (const [topic, partition] of pairs) getOrCreate(topics, topic, () => new Set()).add(partition);
  return new Map(Array.from(topics, ([topic, partitions]) => [topic, [...partitions].sort((a, b) => a - b)]));
}

export function* pairsOf(assignment: Assignment): Generator<[topic: string, partition: number]> {
  for (const [topic, partitions] of assignment) for (const partition of partitions) yield [topic, partition];
}

export function sizeOf(assignment: Assignment): number {
  return sumOf(assignment.values(), (partitions) => partitions.length);
}

/** Returns the partitions in `all` that are not in `others`. */
export function without(all: Assignment, others: Assignment): Assignment {
  const rest = new Map<string, readonly number[]>();
  for (const [topic, partitions] of all) {
    const taken = new Set(others.get(topic));
    const left = taken.size === 0 ? partitions : partitions.filter((partition) => !taken.has(partition));
    if (left.length > 0) rest.set(topic, left);
  }
  return rest;
}
