/** Removes the replication throttles (KIP-73) that kafka-reassign-partitions sets for its reassignments. */
import { settle, type Admin, type ConfigUpdate } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';

const replicaKeys = ['leader.replication.throttled.replicas', 'follower.replication.throttled.replicas'];
const rateRemoval: ConfigUpdate = {
  resource: { broker: null },
  configs: { 'leader.replication.throttled.rate': null, 'follower.replication.throttled.rate': null },
};

/**
 * Removes the throttled replicas of all partitions except those in `moving`. A wildcard remains. The cluster-wide rate
 * is removed only together with the last throttled replicas.
 */
export async function removeThrottles(admin: Admin, moving: readonly TopicPartition[]): Promise<void> {
  const resources = (await admin.listTopics({ internal: true })).map((topic) => ({ topic }));
  // Ignore failures for individual topics, because a topic may have been deleted in the meantime.
  const { results } = await settle(admin.describeConfigs(resources, { keys: replicaKeys }));
  const updates: ConfigUpdate[] = [];
  let isRateInUse = false;
  for (const { resource, entries } of results) {
    const topic = 'topic' in resource ? resource.topic : '';
    const kept = moving.filter((one) => one.topic === topic).map(({ partition }) => partition);
    // Each entry has the form `partition:broker`.
    const isDone = (replica: string): boolean => replica !== '*' && !kept.includes(Number(replica.split(':')[0]));
    const lists = replicaKeys.map((key) => ({ key, replicas: entries[key]?.value?.split(',').filter(Boolean) ?? [] }));
    const all = lists.flatMap(({ replicas }) => replicas);
    isRateInUse ||= !all.every(isDone);
    if (!all.some(isDone)) continue;
    // A broker with stale metadata omits the latest entries, so deleting a list could unthrottle a moving partition.
    const configs = lists.map(({ key, replicas }) => {
      return [key, kept.length === 0 && replicas.every(isDone) ? null : { subtract: replicas.filter(isDone) }] as const;
    });
    updates.push({ resource, configs: Object.fromEntries(configs) });
  }
  if (updates.length === 0) return;
  const { failures } = await settle(admin.incrementalAlterConfigs(isRateInUse ? updates : [...updates, rateRemoval]));
  const failure = Object.values(failures).find(({ code }) => code !== 'UNKNOWN_TOPIC_OR_PARTITION');
  if (failure !== undefined) throw failure;
}
