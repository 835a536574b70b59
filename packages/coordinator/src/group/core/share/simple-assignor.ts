/**
 * The `simple` assignor of share groups (KIP-932). Topics with the same subscribers form a pool. Within a pool, every
 * partition has a member, every member has a partition, and the members' partition counts differ by at most one.
 * Subject to that, members keep their previous partitions.
 */
import { getOrCreate, type Uuid } from '@tidelog/base';
import { noAssignment, type Assignment } from '../modern/assignment.ts';

export const simpleAssignorName = 'simple';

export interface AssignableTopic {
  readonly topicId: Uuid;
  readonly partitions: ReadonlySet<number>;
  /** Member IDs, in the same order for all topics. */
  readonly subscribers: readonly string[];
}

interface Partition {
  readonly topicId: Uuid;
  readonly index: number;
  /** The number of members that the partition still needs. */
  vacancies: number;
}

type Target = Map<Uuid, Set<number>>;

/** Returns the assignments by member ID, omitting members without partitions. */
export function assignSimple(
  topics: readonly AssignableTopic[],
  previous: ReadonlyMap<string, Assignment>,
): ReadonlyMap<string, Assignment> {
  const targets = new Map<string, Target>();
  for (const pool of Map.groupBy(topics, ({ subscribers }) => JSON.stringify(subscribers)).values()) {
    for (const [memberId, partitions] of assignPool(pool, previous)) {
      const target = getOrCreate(targets, memberId, () => new Map());
      for (const { topicId, index } of partitions) target.set(topicId, (target.get(topicId) ?? new Set()).add(index));
    }
  }
  return targets;
}

function assignPool(
  pool: readonly AssignableTopic[],
  previous: ReadonlyMap<string, Assignment>,
): Map<string, Set<Partition>> {
  const subscribers = pool[0]?.subscribers ?? [];
  const partitionCount = pool.reduce((sum, { partitions }) => sum + partitions.size, 0);
  const vacancies = Math.ceil(subscribers.length / partitionCount);
  const byTopic = new Map(
    pool.map(({ topicId, partitions }) => [
      topicId,
      new Map(Array.from(partitions, (index) => [index, { topicId, index, vacancies }])),
    ]),
  );
  const total = vacancies * partitionCount;
  const members = subscribers
    .map((memberId) => ({ memberId, before: partitionsIn(previous.get(memberId) ?? noAssignment, byTopic) }))
    // The members that had the most partitions get the larger quotas.
    .sort((a, b) => b.before.length - a.before.length)
    .map((member, rank) => {
      const quota = Math.floor(total / subscribers.length) + (rank < total % subscribers.length ? 1 : 0);
      return { ...member, quota, assigned: new Set<Partition>() };
    });
  for (const { before, quota, assigned } of members) {
    for (const partition of before) {
      if (assigned.size === quota || partition.vacancies === 0) continue;
      partition.vacancies--;
      assigned.add(partition);
    }
  }
  const vacant = [...byTopic.values()]
    .flatMap((partitions) => [...partitions.values()])
    .flatMap((partition) => Array.from({ length: partition.vacancies }, () => partition));
  for (const { quota, assigned } of members) {
    while (assigned.size < quota) {
      // If the member already has all vacant partitions, it stays one below its quota.
      const at = vacant.findLastIndex((partition) => !assigned.has(partition));
      if (at < 0) break;
      for (const partition of vacant.splice(at, 1)) assigned.add(partition);
    }
  }
  return new Map(members.map(({ memberId, assigned }) => [memberId, assigned]));
}

function partitionsIn(assignment: Assignment, pool: ReadonlyMap<Uuid, ReadonlyMap<number, Partition>>): Partition[] {
  return [...assignment].flatMap(([topicId, indexes]) =>
    [...indexes].flatMap((index) => pool.get(topicId)?.get(index) ?? []),
  );
}
