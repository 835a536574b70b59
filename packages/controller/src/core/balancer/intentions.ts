/** Adds intentions for requests and joining brokers, and deletes them when they are fulfilled. */
import { schemaRegistryTopic, shareStateTopic, transactionTopic, type Stepped, type Uuid } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import { noIntentions, type BalancerIntentions, type MetadataRecord, type TopicImage } from '@tidelog/metadata';
import { ErrorCode, type AlterBalancer, type Rejection, type RequestOf } from '@tidelog/protocol';
import { cordonedKey, hasCordonConfig, isBrokerCordoned } from '../cordoned-directories.ts';
import type { DecisionContext } from '../decision.ts';
import { rejection, type MaybeRejection } from '../rejection.ts';
import { checkReplicationPolicy } from '../topic-policy.ts';
import { minInSyncReplicas, minInSyncReplicasKey } from '../topic-settings.ts';

export type AlterBalancerRequest = RequestOf<typeof AlterBalancer>;

/** Returns the record that gives the brokers their share of the replicas once they are active. */
export function planJoin(context: DecisionContext, brokerIds: readonly number[]): MetadataRecord[] {
  const { image, index, settings } = context;
  if (index.partitionCount === 0 || settings.current['balancer.mode'] === 'requested') return [];
  const joiningBrokers = union(image.balancer.joiningBrokers, brokerIds);
  if (joiningBrokers.length === image.balancer.joiningBrokers.length) return [];
  return [{ type: 'balancer', ...image.balancer, joiningBrokers }];
}

/** Returns the intentions with those of the request. */
export function* withRequest(
  context: DecisionContext,
  request: AlterBalancerRequest,
): Stepped<BalancerIntentions | Rejection> {
  const { image, index } = context;
  const { drainBrokers, growTo, throttle } = request;
  if (throttle < 0 || growTo < 0) return rejection(ErrorCode.INVALID_REQUEST, 'throttle and growTo must be positive.');
  const unknown = drainBrokers.find((id) => image.cluster.broker(id) === undefined && index.replicasOn(id) === 0);
  if (unknown !== undefined) {
    const registered = [...image.cluster.brokers.keys()].sort((a, b) => a - b).join(', ');
    return rejection(
      ErrorCode.BROKER_ID_NOT_REGISTERED,
      `Broker ${unknown} is unknown. Registered brokers: ${registered}.`,
    );
  }
  const before = request.cancelAll ? canceled(context) : image.balancer;
  const factors = new Map(before.replicationFactors.map(({ topicId, replicas }) => [topicId, replicas]));
  const failure = growTo > 0 ? checkBrokerCount(context, growTo) : undefined;
  if (failure !== undefined) return failure;
  for (const topic of growTo > 0 ? image.topics : []) {
    const { fewest, most } = replicaCountsOf(topic);
    if (fewest < growTo) factors.set(topic.id, Math.max(growTo, most, factors.get(topic.id) ?? 0));
    yield;
  }
  for (const { topic: name, replicationFactor } of request.replicationFactors) {
    const topic = image.topics.get(name);
    if (topic === undefined) return rejection(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} does not exist.`);
    const invalid = checkReplicationFactor(context, topic, replicationFactor);
    if (invalid !== undefined) return invalid;
    factors.set(topic.id, replicationFactor);
    yield;
  }
  return {
    ...before,
    drainingBrokers: union(before.drainingBrokers, drainBrokers),
    isRebalanceRequested: before.isRebalanceRequested || request.rebalance || growTo > 0,
    replicationFactors: Array.from(factors, ([topicId, replicas]) => ({ topicId, replicas })),
    // With two replicas, a minimum of two would block writes during every restart.
    minInsyncReplicas: growTo >= 3 ? 2 : before.minInsyncReplicas,
    throttle: throttle > 0 ? throttle : before.throttle,
  };
}

/** Returns the records that cordon the brokers of a drain. */
export function planCordons({ image }: DecisionContext, brokerIds: readonly number[]): MetadataRecord[] {
  const uncordoned = [...new Set(brokerIds)].filter((id) => !hasCordonConfig(image, id));
  return uncordoned.map((id) => config(ConfigResourceType.BROKER, String(id), { name: cordonedKey, value: '*' }));
}

/** What a round has found to be complete. */
export interface Fulfilled {
  readonly isRebalanced?: boolean;
  readonly resizedTopics?: ReadonlySet<Uuid>;
}

/** Returns the records that delete the fulfilled intentions, and those that have lost their subject. */
export function planFulfillment(context: DecisionContext, fulfilled: Fulfilled = {}): MetadataRecord[] {
  const { image, index } = context;
  const { cluster, topics, balancer: before } = image;
  const { isRebalanced = false, resizedTopics } = fulfilled;
  const drainingBrokers = before.drainingBrokers.filter((id) => index.replicasOn(id) > 0 && hasCordonConfig(image, id));
  const joiningBrokers = before.joiningBrokers.filter(
    (id) => cluster.broker(id) !== undefined && !(isRebalanced && cluster.isActive(id)),
  );
  const isRebalanceRequested = before.isRebalanceRequested && !isRebalanced;
  const replicationFactors = before.replicationFactors.filter(
    ({ topicId }) => topics.getById(topicId) !== undefined && resizedTopics?.has(topicId) !== true,
  );
  const isResizing = replicationFactors.length > 0;
  const hasRequest = isResizing || isRebalanceRequested || drainingBrokers.length > 0;
  const after = {
    ...before,
    drainingBrokers,
    joiningBrokers,
    isRebalanceRequested,
    replicationFactors,
    minInsyncReplicas: isResizing ? before.minInsyncReplicas : 0,
    throttle: hasRequest ? before.throttle : 0,
  };
  if (countOf(after) === countOf(before)) return [];
  const minimums = isResizing ? [] : planMinInsyncReplicas(context, before.minInsyncReplicas);
  return [...minimums, { type: 'balancer', ...after }];
}

function countOf(intentions: BalancerIntentions): number {
  const { drainingBrokers, joiningBrokers, replicationFactors } = intentions;
  const single = [intentions.isRebalanceRequested, intentions.minInsyncReplicas > 0, intentions.throttle > 0];
  return drainingBrokers.length + joiningBrokers.length + replicationFactors.length + single.filter(Boolean).length;
}

/** Raises the cluster's default, and the overrides that internal topics got at their creation. */
function planMinInsyncReplicas(context: DecisionContext, minimum: number): MetadataRecord[] {
  const { topics, configs } = context.image;
  const isTooLow = (topic: string): boolean => minInSyncReplicas(context, topic) < minimum;
  const entry = { name: minInSyncReplicasKey, value: String(minimum) };
  const overrides = [transactionTopic, shareStateTopic, schemaRegistryTopic]
    .filter((name) => topics.get(name) !== undefined && configs.topic(name).has(entry.name) && isTooLow(name))
    .map((name) => config(ConfigResourceType.TOPIC, name, entry));
  // No topic has an empty name, so it gets the default.
  return isTooLow('') ? [config(ConfigResourceType.BROKER, '', entry), ...overrides] : overrides;
}

/** A broker that is offline still gets its share when it returns. */
function canceled({ image: { balancer, cluster } }: DecisionContext): BalancerIntentions {
  const joiningBrokers = balancer.joiningBrokers.filter((id) => !cluster.isActive(id));
  return { ...noIntentions, joiningBrokers, cancellations: balancer.cancellations + 1 };
}

function checkReplicationFactor(context: DecisionContext, topic: TopicImage, replicas: number): MaybeRejection {
  if (replicas < 1) {
    return rejection(ErrorCode.INVALID_REPLICATION_FACTOR, `The replication factor is ${replicas}; the minimum is 1.`);
  }
  const { fewest, most } = replicaCountsOf(topic);
  return (
    (replicas > fewest ? checkBrokerCount(context, replicas) : undefined) ??
    (replicas < most ? checkReplicationPolicy(context, topic.name, replicas) : undefined)
  );
}

function checkBrokerCount({ image }: DecisionContext, replicas: number): MaybeRejection {
  const brokers = [...image.cluster.brokers.keys()].filter((id) => !isBrokerCordoned(image, id)).length;
  if (replicas <= brokers) return undefined;
  const detail =
    `The replication factor of ${replicas} cannot be reached, because only ${brokers} broker(s) are registered and ` +
    'not cordoned. Start more brokers first.';
  return rejection(ErrorCode.INVALID_REPLICATION_FACTOR, detail);
}

/** Counts the replicas that the partitions have after their reassignments. */
function replicaCountsOf({ partitions }: TopicImage): { readonly fewest: number; readonly most: number } {
  let fewest = Infinity;
  let most = 0;
  for (const { replicas, removingReplicas } of partitions.values()) {
    fewest = Math.min(fewest, replicas.length - removingReplicas.length);
    most = Math.max(most, replicas.length - removingReplicas.length);
  }
  return { fewest, most };
}

function config(resourceType: number, resourceName: string, entry: { name: string; value: string }): MetadataRecord {
  return { type: 'config', resourceType, resourceName, ...entry };
}

function union(ids: readonly number[], more: readonly number[]): number[] {
  return [...new Set([...ids, ...more])];
}
