/**
 * The `uniform` assignor. Its priorities are balance, then stickiness, then rack locality.
 *
 * Each member first keeps its previous partitions, up to its fair share. Each unassigned partition then goes to the
 * subscriber with the fewest partitions, preferring one in the same rack as a replica. If subscriptions differ, equal
 * shares may be impossible, so partitions move from the most to the least loaded members until no single move improves
 * the balance.
 */
import { getOrCreate, type Uuid } from '@tidelog/base';
import type { AssignorInput, AssignorMember, AssignorTopic, TargetAssignment } from './assignor-types.ts';

interface Load {
  readonly member: AssignorMember;
  readonly partitions: Map<Uuid, Set<number>>;
  count: number;
}

interface Free {
  readonly topic: AssignorTopic;
  readonly partition: number;
}

export function assignUniform({ members, topics }: AssignorInput): TargetAssignment {
  const loads = members.map((member): Load => ({ member, partitions: new Map(), count: 0 }));
  loads.sort((a, b) => (a.member.memberId < b.member.memberId ? -1 : 1));
  const isHomogeneous = loads.every(({ member }) => sameTopics(member.topics, loads[0]?.member.topics ?? new Set()));
  const wanted = Array.from(topics.values()).filter(({ topicId }) =>
    loads.some(({ member }) => member.topics.has(topicId)),
  );
  const total = wanted.reduce((sum, { partitionCount }) => sum + partitionCount, 0);
  const taken = keep(loads, topics, isHomogeneous ? sharesOf(total, loads.length) : { share: total, extra: 0 });
  const free: Free[] = [];
  for (const topic of wanted) {
    for (let partition = 0; partition < topic.partitionCount; partition++) {
      if (taken.get(topic.topicId)?.has(partition) !== true) free.push({ topic, partition });
    }
  }
  if (isHomogeneous) fill(loads, free);
  else {
    fillByTopic(loads, free);
    level(loads, wanted);
  }
  return new Map(loads.map(({ member, partitions }) => [member.memberId, partitions]));
}

function sharesOf(total: number, members: number): { share: number; extra: number } {
  return { share: Math.floor(total / Math.max(1, members)), extra: total % Math.max(1, members) };
}

/**
 * Lets each member keep up to `share` of its previous partitions. Up to `extra` members may keep one partition more
 * than that.
 */
function keep(
  loads: readonly Load[],
  topics: AssignorInput['topics'],
  { share, extra }: { share: number; extra: number },
): Map<Uuid, Set<number>> {
  const taken = new Map<Uuid, Set<number>>();
  let extraLeft = extra;
  for (const load of loads) {
    for (const [topicId, partitions] of load.member.previous) {
      const topic = topics.get(topicId);
      if (topic === undefined || !load.member.topics.has(topicId)) continue;
      const others = getOrCreate(taken, topicId, () => new Set());
      for (const partition of partitions) {
        if (partition >= topic.partitionCount || others.has(partition)) continue;
        if (load.count === share) {
          if (extraLeft === 0) break;
          extraLeft--;
        } else if (load.count > share) break;
        others.add(partition);
        give(load, topicId, partition);
      }
    }
  }
  return taken;
}

/** Assigns each free partition to a least loaded member. Requires that all members have the same subscription. */
function fill(loads: readonly Load[], free: readonly Free[]): void {
  if (loads.length === 0) return;
  const hasRacks = loads.some(({ member }) => member.rackId !== null);
  const queue = [...loads].sort((a, b) => a.count - b.count);
  for (const { topic, partition } of free) {
    const lowest = (queue[0] as Load).count;
    let at = 0;
    if (hasRacks) {
      const racks = topic.racksOf(partition);
      const near = queue.findIndex(({ member, count }) => count === lowest && racks.has(member.rackId ?? ''));
      at = Math.max(0, near);
    }
    const load = queue[at] as Load;
    give(load, topic.topicId, partition);
    // Keep the queue sorted by moving this member past all members with fewer partitions.
    let to = at;
    while (to + 1 < queue.length && (queue[to + 1] as Load).count < load.count) {
      queue[to] = queue[to + 1] as Load;
      to++;
    }
    queue[to] = load;
  }
}

/** Assigns free partitions when subscriptions differ. Topics with the fewest subscribers are assigned first. */
function fillByTopic(loads: readonly Load[], free: readonly Free[]): void {
  const subscribers = new Map<Uuid, Load[]>();
  for (const { topic } of free) {
    const { topicId } = topic;
    getOrCreate(subscribers, topicId, () => loads.filter(({ member }) => member.topics.has(topicId)));
  }
  const count = ({ topic }: Free): number => subscribers.get(topic.topicId)?.length ?? 0;
  for (const { topic, partition } of [...free].sort((a, b) => count(a) - count(b))) {
    let best: Load | undefined;
    for (const load of subscribers.get(topic.topicId) ?? [])
      if (best === undefined || load.count < best.count) best = load;
    if (best !== undefined) give(best, topic.topicId, partition);
  }
}

/**
 * For each topic, moves partitions from its most loaded to its least loaded subscriber until their partition counts
 * differ by at most one.
 */
function level(loads: readonly Load[], topics: readonly AssignorTopic[]): void {
  for (let moved = true; moved;) {
    moved = false;
    for (const { topicId } of topics) {
      const subscribers = loads.filter(({ member }) => member.topics.has(topicId));
      for (;;) {
        let most: Load | undefined;
        let least: Load | undefined;
        for (const load of subscribers) {
          const has = (load.partitions.get(topicId)?.size ?? 0) > 0;
          if (has && (most === undefined || load.count > most.count)) most = load;
          if (least === undefined || load.count < least.count) least = load;
        }
        if (most === undefined || least === undefined || most.count <= least.count + 1) break;
        move(most, least, topicId);
        moved = true;
      }
    }
  }
}

function move(from: Load, to: Load, topicId: Uuid): void {
  const partitions = from.partitions.get(topicId) ?? new Set();
  const partition = Array.from(partitions).at(-1);
  if (partition === undefined) return;
  partitions.delete(partition);
  if (partitions.size === 0) from.partitions.delete(topicId);
  from.count--;
  give(to, topicId, partition);
}

function give(load: Load, topicId: Uuid, partition: number): void {
  const partitions = getOrCreate(load.partitions, topicId, () => new Set());
  partitions.add(partition);
  load.count++;
}

function sameTopics(a: ReadonlySet<Uuid>, b: ReadonlySet<Uuid>): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const topic of a) if (!b.has(topic)) return false;
  return true;
}
