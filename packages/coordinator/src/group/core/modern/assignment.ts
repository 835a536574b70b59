/**
 * Immutable partition assignments, keyed by topic ID. A member's current assignment also records the member epoch at
 * which each partition was assigned.
 */
import { getOrCreate, type Uuid } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';

/** Partition indexes by topic ID. It never contains an empty set. */
export type Assignment = ReadonlyMap<Uuid, ReadonlySet<number>>;

/** Maps topic ID and partition index to the member epoch at which the partition was assigned. No inner map is empty. */
export type AssignedPartitions = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

export const noAssignment: Assignment = new Map();
export const nothingAssigned: AssignedPartitions = new Map();

/** The partitions of one topic, in the form that requests and log records use. */
export interface TopicPartitions {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export function assignmentOf(topics: readonly TopicPartitions[]): Assignment {
  const out = new Map<Uuid, ReadonlySet<number>>();
  for (const { topicId, partitions } of topics) if (partitions.length > 0) out.set(topicId, new Set(partitions));
  return out;
}

export function partitionsOf(assignment: Assignment | AssignedPartitions): { topicId: Uuid; partitions: number[] }[] {
  const out = [];
  for (const [topicId, partitions] of assignment) {
    out.push({ topicId, partitions: Array.from(partitions.keys()).sort((a, b) => a - b) });
  }
  return out;
}

/** Like `partitionsOf`, but adds topic names and omits topics that have been deleted. */
export function namedPartitionsOf(
  assignment: Assignment | AssignedPartitions,
  { topics }: MetadataImage,
): { topicId: Uuid; topicName: string; partitions: number[] }[] {
  return partitionsOf(assignment).flatMap(({ topicId, partitions }) => {
    const topicName = topics.getById(topicId)?.name;
    return topicName === undefined ? [] : [{ topicId, topicName, partitions }];
  });
}

export function sameAssignment(a: Assignment | AssignedPartitions, b: Assignment | AssignedPartitions): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== partitions.size) return false;
    for (const partition of partitions.keys()) if (!others.has(partition)) return false;
  }
  return true;
}

/** Returns true if every partition in `owned` is also in `assigned`. */
export function isSubset(owned: readonly TopicPartitions[], assigned: AssignedPartitions): boolean {
  return owned.every(({ topicId, partitions }) => {
    const topic = assigned.get(topicId);
    return partitions.every((partition) => topic?.has(partition) === true);
  });
}

/** Returns true if `owned` contains at least one of `partitions`. */
export function owns(owned: readonly TopicPartitions[], partitions: AssignedPartitions): boolean {
  return owned.some(({ topicId, partitions: named }) => {
    const topic = partitions.get(topicId);
    return topic !== undefined && named.some((partition) => topic.has(partition));
  });
}

/** Builds an `AssignedPartitions` value one partition at a time. */
export class PartitionsBuilder {
  readonly #topics = new Map<Uuid, Map<number, number>>();

  add(topicId: Uuid, partition: number, epoch: number): void {
    getOrCreate(this.#topics, topicId, () => new Map()).set(partition, epoch);
  }

  get isEmpty(): boolean {
    return this.#topics.size === 0;
  }

  build(): AssignedPartitions {
    return this.#topics;
  }
}
