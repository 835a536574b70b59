/** Finds the brokers for many request targets at once, with one Metadata or FindCoordinator request for all of them. */
import type { TopicPartition } from '@tidelog/base';
import { ErrorCode, FindCoordinator } from '@tidelog/protocol';
import type { Cluster, RequestOptions } from '../cluster/cluster.ts';
import type { Topic } from '../cluster/core/cluster-image.ts';
import { routeTo, type CoordinatorType, type RequestTarget } from '../cluster/target.ts';

type LookupOptions = Pick<RequestOptions, 'timeoutMs' | 'signal' | 'retry'>;

/** The broker to send a request to, or the error that explains why none is available. */
type Route =
  | RequestTarget
  | { readonly errorCode: number; readonly errorMessage?: string | null; readonly advice?: string | undefined };

/**
 * Looks up the leaders and coordinators among `targets`. Returns a function that maps each of them to its broker and
 * returns any other target unchanged.
 */
export async function resolveTargets(
  cluster: Cluster,
  targets: readonly RequestTarget[],
  options: LookupOptions,
): Promise<(target: RequestTarget) => Route> {
  const { metadata } = cluster;
  const { image } = metadata;
  const staleTopics = targets.flatMap((target) => {
    if (target.kind !== 'leader') return [];
    const { topic, partition } = target;
    return metadata.isStale(topic) || image.leaderOf(topic, partition) === undefined ? [topic] : [];
  });
  if (staleTopics.length > 0) await cluster.connect({ ...options, topics: staleTopics });
  const keysOf = (type: CoordinatorType): string[] =>
    targets.flatMap((target) => (target.kind === 'coordinator' && target.type === type ? [target.key] : []));
  const coordinators = {
    group: await findCoordinators(cluster, 'group', keysOf('group'), options),
    transaction: await findCoordinators(cluster, 'transaction', keysOf('transaction'), options),
  };
  return (target) => {
    if (target.kind === 'coordinator') {
      return coordinators[target.type].get(target.key) ?? { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE };
    }
    if (target.kind !== 'leader') return target;
    const { topic, partition } = target;
    const leader = image.leaderOf(topic, partition);
    if (leader !== undefined) return routeTo.broker(leader.nodeId);
    const exists = image.topics.get(topic)?.partitions[partition] !== undefined;
    const errorCode = exists ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const topicError = image.errorOf(topic);
    if (topicError !== undefined) return { errorCode: topicError };
    return { errorCode, advice: missingPartitionAdvice(cluster, errorCode, target) };
  };
}

/** Explains `UNKNOWN_TOPIC_OR_PARTITION` if the cached metadata shows that only the partition is missing. */
export function missingPartitionAdvice(
  { metadata }: Cluster,
  errorCode: number,
  { topic, partition }: TopicPartition,
): string | undefined {
  const partitions = metadata.image.topics.get(topic)?.partitions;
  if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || partitions === undefined) return undefined;
  if (partitions[partition] !== undefined) return undefined;
  return `Topic ${topic} has no partition ${partition}: expected 0 to ${partitions.length - 1}`;
}

async function findCoordinators(
  cluster: Cluster,
  type: CoordinatorType,
  keys: readonly string[],
  options: LookupOptions,
): Promise<Map<string, Route>> {
  const routes = new Map<string, Route>();
  const keyType = type === 'group' ? 0 : 1;
  for (let next = 0; next < keys.length;) {
    const coordinatorKeys = keys.slice(next);
    const [key = ''] = coordinatorKeys;
    // Before version 4 (KIP-699), a request has a single key.
    const request = (version: number) => (version >= 4 ? { keyType, coordinatorKeys } : { keyType, key });
    const response = await cluster.request(routeTo.anyBroker, FindCoordinator, request, options);
    const found = response.coordinators.length > 0 ? response.coordinators : [{ ...response, key }];
    for (const one of found) routes.set(one.key, one.errorCode === ErrorCode.NONE ? routeTo.broker(one.nodeId) : one);
    next += found.length;
  }
  return routes;
}

/** Returns the IDs of the brokers that are currently registered and unfenced. */
export async function liveBrokerIds(cluster: Cluster, options: LookupOptions): Promise<number[]> {
  await cluster.connect(options);
  return [...cluster.metadata.image.brokers.keys()];
}

/** Bypasses the cache, because another client may have added partitions. Concurrent calls share one request. */
export async function currentTopic(cluster: Cluster, name: string, options: LookupOptions): Promise<Topic> {
  await cluster.connect({ ...options, topics: [name] });
  return await cluster.topicMetadata(name, options);
}
