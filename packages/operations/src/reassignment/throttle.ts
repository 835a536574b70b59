/**
 * Throttles the replication traffic of reassignments (KIP-73). Like Kafka's tool, it sets a cluster-wide rate
 * and lists the throttled replicas in each topic's configuration. In-sync replicas are never throttled.
 *
 * For each throttled partition, the lists also include the old replicas. This lets a later run recognize and remove
 * the entries that an interrupted drain left behind.
 */
import { partitionName, settle, type Admin, type ConfigUpdate } from '@tidelog/client';
import { must, type TopicPartition } from '@tidelog/core';
import type { Assignment, PartitionState, ReassignmentGoal } from './core/reassignment-plan.ts';

const leaderReplicasKey = 'leader.replication.throttled.replicas';
const followerReplicasKey = 'follower.replication.throttled.replicas';

const rateUpdate = (bytesPerSecond: number | null): ConfigUpdate => ({
  resource: { broker: null },
  configs: {
    'leader.replication.throttled.rate': bytesPerSecond,
    'follower.replication.throttled.rate': bytesPerSecond,
  },
});

export async function setThrottleRate(admin: Admin, bytesPerSecond: number): Promise<void> {
  await admin.incrementalAlterConfigs([rateUpdate(bytesPerSecond)]);
}

/**
 * Throttles the given reassignments. Call it before starting them. `current` maps each partition name to the
 * partition's current state.
 */
export async function throttleReassignments(
  admin: Admin,
  moves: readonly Assignment[],
  current: ReadonlyMap<string, PartitionState>,
): Promise<void> {
  const entriesOf = (partition: number, replicas: readonly number[]) => replicas.map((id) => `${partition}:${id}`);
  const sourcesOf = (move: Assignment): number[] => {
    const { replicas, adding, leaving } = must(current.get(partitionName(move)));
    return [...replicas.filter((id) => !adding.includes(id)), ...leaving];
  };
  const byTopic = Map.groupBy(moves, ({ topic }) => topic);
  const updates = Array.from(byTopic, ([topic, partitions]): ConfigUpdate => {
    const sources = partitions.flatMap((one) => entriesOf(one.partition, sourcesOf(one)));
    const targets = partitions.flatMap(({ partition, replicas }) => entriesOf(partition, replicas));
    const added = targets.filter((replica) => !sources.includes(replica));
    const configs = { [leaderReplicasKey]: { append: sources }, [followerReplicasKey]: { append: added } };
    return { resource: { topic }, configs };
  });
  await admin.incrementalAlterConfigs(updates);
}

/**
 * Removes the throttles of the partitions that a goal owns. Partitions in `moving` stay throttled, because
 * another run is still reassigning them. The cluster-wide rate is removed only when no throttled replicas remain.
 */
export async function removeThrottles(
  admin: Admin,
  topics: readonly string[],
  owns: ReassignmentGoal['ownsThrottle'],
  moving: readonly TopicPartition[],
): Promise<void> {
  const resources = topics.map((topic) => ({ topic }));
  const keys = [leaderReplicasKey, followerReplicasKey];
  // Ignore failures for individual topics, because a topic may have been deleted in the meantime.
  const { results } = await settle(admin.describeConfigs(resources, { keys }));
  const updates: ConfigUpdate[] = [];
  let isRateInUse = false;
  for (const { resource, entries } of results) {
    const lists = keys.map((key) => ({ key, replicas: entries[key]?.value?.split(',').filter(Boolean) ?? [] }));
    const all = lists.flatMap(({ replicas }) => replicas);
    const topic = 'topic' in resource ? resource.topic : '';
    const done = new Set(all.filter((replica) => replica !== '*' && owns(topic, brokerOf(replica))).map(partitionOf));
    for (const one of moving) if (one.topic === topic) done.delete(one.partition);
    const isDone = (replica: string): boolean => done.has(partitionOf(replica));
    isRateInUse ||= !all.every(isDone);
    if (done.size === 0) continue;
    const configs = lists.map(({ key, replicas }) => {
      return [key, replicas.every(isDone) ? null : { subtract: replicas.filter(isDone) }] as const;
    });
    updates.push({ resource, configs: Object.fromEntries(configs) });
  }
  if (updates.length > 0) await admin.incrementalAlterConfigs(isRateInUse ? updates : [...updates, rateUpdate(null)]);
}

/** Each entry of a throttled replicas list has the form `partition:broker`. */
const partitionOf = (replica: string): number => Number(replica.split(':')[0]);
const brokerOf = (replica: string): number => Number(replica.split(':')[1]);
