/**
 * Copies that leave room for clients (KIP-73), with the settings that Kafka's reassignment tool uses: a rate for all
 * brokers, and in each topic the replicas that it is for. Replicas in sync are never held back.
 *
 * What was set is found again by the drained broker, which is in each list: also by whoever ends what another began.
 */
import type { Assignment, PartitionState } from '@tidelog/operations';
import { DescribeConfigs } from '@tidelog/protocol';
import type { Asking } from '../support/admin.ts';
import { alterConfigs, Operation, ResourceType, type ConfigChange } from '../support/alter-configs.ts';
import { byTopic } from '../support/partitions-file.ts';

const sides = ['leader', 'follower'] as const;
const replicasKeys = sides.map((side) => `${side}.replication.throttled.replicas`);
const rateKeys = sides.map((side) => `${side}.replication.throttled.rate`);

export async function limitRate(admin: Asking, bytesPerSecond: number): Promise<void> {
  const configs = rateKeys.map((name) => ({ name, configOperation: Operation.SET, value: String(bytesPerSecond) }));
  await alterConfigs(admin, [{ resourceType: ResourceType.BROKER, resourceName: '', configs }]);
}

/** Has to be done before the moves begin. `before`: the partitions as they are. */
export async function limitMoves(
  admin: Asking,
  moves: readonly Assignment[],
  before: ReadonlyMap<string, PartitionState>,
): Promise<void> {
  const resources = [...byTopic(moves)].map(([topic, partitions]) => {
    const from = partitions.flatMap(({ partition }) => {
      const now = before.get(`${topic}-${partition}`)?.replicas ?? [];
      return now.map((id) => `${partition}:${id}`);
    });
    const to = partitions.flatMap(({ partition, replicas }) => replicas.map((id) => `${partition}:${id}`));
    const configs = [from, to.filter((replica) => !from.includes(replica))].map((replicas, side) => {
      return { name: replicasKeys[side] ?? '', configOperation: Operation.APPEND, value: replicas.join(',') };
    });
    return { resourceType: ResourceType.TOPIC, resourceName: topic, configs };
  });
  await alterConfigs(admin, resources);
}

/**
 * Takes away what was set for moves off these brokers. Partitions that are still `moving` belong to another drain, and
 * the rate stays for as long as it limits any replica.
 */
export async function endLimits(
  admin: Asking,
  topics: readonly string[],
  drained: ReadonlySet<number>,
  moving: readonly Omit<Assignment, 'replicas'>[],
): Promise<void> {
  const resources = topics.map((resourceName) => {
    return { resourceType: ResourceType.TOPIC, resourceName, configurationKeys: [...replicasKeys] };
  });
  const { results } = await admin.send(DescribeConfigs, { resources, includeDocumentation: false });
  const changes: ConfigChange[] = [];
  let isRateInUse = false;
  for (const { resourceName, configs } of results) {
    const lists = configs.map(({ name, value }) => ({ name, replicas: value?.split(',').filter(Boolean) ?? [] }));
    const all = lists.flatMap(({ replicas }) => replicas);
    const done = new Set(all.filter((replica) => drained.has(brokerOf(replica))).map(partitionOf));
    for (const { topic, partition } of moving) if (topic === resourceName) done.delete(partition);
    const isDone = (replica: string): boolean => done.has(partitionOf(replica));
    isRateInUse ||= !all.every(isDone);
    if (done.size === 0) continue;
    const shortened = lists.map(({ name, replicas }) => {
      if (replicas.every(isDone)) return removal(name);
      return { name, configOperation: Operation.SUBTRACT, value: replicas.filter(isDone).join(',') };
    });
    changes.push({ resourceType: ResourceType.TOPIC, resourceName, configs: shortened });
  }
  if (changes.length === 0) return;
  const rates = { resourceType: ResourceType.BROKER, resourceName: '', configs: rateKeys.map(removal) };
  await alterConfigs(admin, isRateInUse ? changes : [...changes, rates]);
}

const removal = (name: string) => ({ name, configOperation: Operation.DELETE, value: null });

/** Of an entry of the lists, `partition:broker`. */
const partitionOf = (replica: string): number => Number(replica.split(':')[0]);
const brokerOf = (replica: string): number => Number(replica.split(':')[1]);
