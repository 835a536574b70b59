/**
 * Throttles the replication traffic of reassignments (KIP-73). Like Kafka's tool, it sets a cluster-wide rate
 * and lists the throttled replicas in each topic's configuration. In-sync replicas are never throttled.
 *
 * For each throttled partition, the lists also include the old replicas. This lets a later run recognize and remove
 * the entries that an interrupted drain left behind.
 */
import { partitionName, settle, type Admin, type ConfigUpdate } from '@tidelog/client';
import { must, type TopicPartition } from '@tidelog/base';
import type { Assignment, PartitionState, ReassignmentGoal } from './core/reassignment-plan.ts';

const leaderReplicasKey = 'leader.replication.throttled.replicas';
const followerReplicasKey = 'follower.replication.throttled.replicas';
const rateKeys = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];

const rateUpdate = (bytesPerSecond: number | null): ConfigUpdate => ({
  resource: { broker: null },
  configs: Object.fromEntries(rateKeys.map((key) => [key, bytesPerSecond])),
});

/** @throws {Error} If a broker has a higher rate of its own, such as one that kafka-reassign-partitions left behind. */
export async function checkBrokerRates(admin: Admin, brokers: Iterable<number>, bytesPerSecond: number): Promise<void> {
  for (const broker of brokers) {
    const { results } = await settle(admin.describeConfigs([{ broker }], { keys: rateKeys }));
    const higher = rateKeys.filter((key) => {
      const entry = results[0]?.entries[key];
      return entry?.source === 'DYNAMIC_BROKER_CONFIG' && Number(entry.value) > bytesPerSecond;
    });
    if (higher.length === 0) continue;
    throw new Error(
      `broker ${broker} has its own replication throttle, which overrides and exceeds ${bytesPerSecond} bytes per ` +
        `second: run "tidelog configs alter --broker ${broker} --delete-config ${higher.join(',')}" first`,
    );
  }
}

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
  await alterExisting(admin, updates);
}

/** Applies the updates, except to topics that have been deleted in the meantime. */
async function alterExisting(admin: Admin, updates: readonly ConfigUpdate[]): Promise<void> {
  if (updates.length === 0) return;
  const { failures } = await settle(admin.incrementalAlterConfigs(updates));
  const failure = Object.values(failures).find(({ code }) => code !== 'UNKNOWN_TOPIC_OR_PARTITION');
  if (failure !== undefined) throw failure;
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
  const { updates, isRateInUse } = await planRemoval(admin, topics, owns, moving);
  if (updates.length > 0) await alterExisting(admin, isRateInUse ? updates : [...updates, rateUpdate(null)]);
}

/** Like {@link removeThrottles}, but keeps the rate, so `topics` does not have to list all topics. */
export async function removeThrottledReplicas(
  admin: Admin,
  topics: readonly string[],
  owns: ReassignmentGoal['ownsThrottle'],
  moving: readonly TopicPartition[],
): Promise<void> {
  await alterExisting(admin, (await planRemoval(admin, topics, owns, moving)).updates);
}

async function planRemoval(
  admin: Admin,
  topics: readonly string[],
  owns: ReassignmentGoal['ownsThrottle'],
  moving: readonly TopicPartition[],
): Promise<{ updates: ConfigUpdate[]; isRateInUse: boolean }> {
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
    // A broker with stale metadata omits the latest entries, so deleting a list could unthrottle a moving partition.
    const isIdle = !moving.some((one) => one.topic === topic);
    const configs = lists.map(({ key, replicas }) => {
      return [key, isIdle && replicas.every(isDone) ? null : { subtract: replicas.filter(isDone) }] as const;
    });
    updates.push({ resource, configs: Object.fromEntries(configs) });
  }
  return { updates, isRateInUse };
}

/** Each entry of a throttled replicas list has the form `partition:broker`. */
const partitionOf = (replica: string): number => Number(replica.split(':')[0]);
const brokerOf = (replica: string): number => Number(replica.split(':')[1]);
