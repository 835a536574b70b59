/** Adds intentions for requests and for joining and lost brokers, and deletes them when they are fulfilled. */
import { schemaRegistryTopic, shareStateTopic, transactionTopic, type Steps, type Uuid } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import {
  noIntentions,
  type BalancerIntentions,
  type MetadataImage,
  type MetadataRecord,
  type TopicImage,
} from '@tidelog/metadata';
import { ErrorCode, type AlterBalancer, type Rejection, type RequestOf } from '@tidelog/protocol';
import { cordonedKey, hasCordonConfig, isBrokerCordoned } from '../cordoned-directories.ts';
import type { DecisionContext } from '../decision.ts';
import { without } from '../lists.ts';
import { rejection, type MaybeRejection } from '../rejection.ts';
import { checkReplicationPolicy } from '../topics/topic-policy.ts';
import { minInSyncReplicas, minInSyncReplicasKey } from '../topics/topic-settings.ts';

export type AlterBalancerRequest = RequestOf<typeof AlterBalancer>;

/** Returns the records that give the broker its share of the replicas once it is active, and complete early topics. */
export function planJoin(context: DecisionContext, brokerId: number): MetadataRecord[] {
  const { image, index, settings } = context;
  if (index.partitionCount === 0 || settings.current['balancer.mode'] === 'requested') return [];
  const { balancer } = image;
  const replicationFactors = [...balancer.replicationFactors];
  const requested = new Set(replicationFactors.map(({ topicId }) => topicId));
  const overrides: MetadataRecord[] = [];
  const brokers = union([...image.cluster.brokers.keys()], [brokerId]).filter((id) => !isBrokerCordoned(image, id));
  const earlyTopics = brokers.length < 3 ? [] : context.sessions.earlyTopics.take(context.now);
  for (const { topicId, replicas, hasMinIsrOverride } of earlyTopics) {
    const topic = image.topics.getById(topicId);
    // An operator may have chosen a replication factor since.
    if (topic === undefined || requested.has(topicId) || replicaCountsOf(topic).most !== replicas) continue;
    replicationFactors.push({ topicId, replicas: 3 });
    if (hasMinIsrOverride && minInSyncReplicas(context, topic.name) === 1)
      overrides.push(config(ConfigResourceType.TOPIC, topic.name, { name: minInSyncReplicasKey, value: null }));
  }
  const joiningBrokers = union(balancer.joiningBrokers, [brokerId]);
  return [...overrides, { type: 'balancer', ...balancer, joiningBrokers, replicationFactors }];
}

/** Returns the record that starts the replacement of a broker's replicas. */
export function planReplacement({ image: { balancer } }: DecisionContext, brokerId: number): MetadataRecord[] {
  return [{ type: 'balancer', ...balancer, lostBrokers: union(balancer.lostBrokers, [brokerId]) }];
}

/** Returns the intentions with those of the request. */
export function* withRequest(
  context: DecisionContext,
  request: AlterBalancerRequest,
): Steps<BalancerIntentions | Rejection> {
  const { image, index } = context;
  const { drainBrokers, growTo } = request;
  if (growTo < 0) return rejection(ErrorCode.INVALID_REQUEST, 'growTo must not be negative.');
  const unknown = drainBrokers.find((id) => image.cluster.broker(id) === undefined && index.replicasOn(id) === 0);
  if (unknown !== undefined) {
    const registered = [...image.cluster.brokers.keys()].sort((a, b) => a - b).join(', ');
    return rejection(
      ErrorCode.BROKER_ID_NOT_REGISTERED,
      `Broker ${unknown} is unknown. Registered brokers: ${registered}.`,
    );
  }
  const before = request.cancelAll ? canceled(image.balancer) : image.balancer;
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
  };
}

/** Returns the records that cordon the brokers of a drain. */
export function planCordons({ image }: DecisionContext, brokerIds: readonly number[]): MetadataRecord[] {
  const uncordoned = [...new Set(brokerIds)].filter((id) => lacksCordon(image, id));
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
  const drainingBrokers = before.drainingBrokers.filter((id) => index.replicasOn(id) > 0 && !lacksCordon(image, id));
  const isRegistered = (id: number): boolean => cluster.broker(id) !== undefined;
  const returned = before.lostBrokers.filter((id) => cluster.isActive(id));
  const lostBrokers = without(before.lostBrokers, returned).filter(
    (id) => isRegistered(id) || index.replicasOn(id) > 0,
  );
  const stillJoining = before.joiningBrokers.filter(
    (id) => isRegistered(id) && !(isRebalanced && cluster.isActive(id)),
  );
  const isRebalanceRequested = before.isRebalanceRequested && !isRebalanced;
  const replicationFactors = before.replicationFactors.filter(
    ({ topicId }) => topics.getById(topicId) !== undefined && resizedTopics?.has(topicId) !== true,
  );
  const isResizing = replicationFactors.length > 0;
  const after = {
    ...before,
    drainingBrokers,
    lostBrokers,
    // A lost broker that has returned gets its share again.
    joiningBrokers: union(stillJoining, returned),
    isRebalanceRequested,
    replicationFactors,
    minInsyncReplicas: isResizing ? before.minInsyncReplicas : 0,
  };
  if (returned.length === 0 && countOf(after) === countOf(before)) return [];
  const minimums = isResizing ? [] : planMinInsyncReplicas(context, before.minInsyncReplicas);
  return [...minimums, { type: 'balancer', ...after }];
}

/** An unregistered broker needs no cordon, because it gets no replicas. */
function lacksCordon(image: MetadataImage, brokerId: number): boolean {
  return image.cluster.broker(brokerId) !== undefined && !hasCordonConfig(image, brokerId);
}

function countOf(intentions: BalancerIntentions): number {
  const { drainingBrokers, lostBrokers, joiningBrokers, replicationFactors } = intentions;
  const single = [intentions.isRebalanceRequested, intentions.minInsyncReplicas > 0];
  const lists = [drainingBrokers, lostBrokers, joiningBrokers, replicationFactors, single.filter(Boolean)];
  return lists.reduce((sum, { length }) => sum + length, 0);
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

/** A loss is no request, so it cannot be canceled. */
function canceled({ lostBrokers, cancellations }: BalancerIntentions): BalancerIntentions {
  return { ...noIntentions, lostBrokers, cancellations: cancellations + 1 };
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

function config(
  resourceType: number,
  resourceName: string,
  entry: { name: string; value: string | null },
): MetadataRecord {
  return { type: 'config', resourceType, resourceName, ...entry };
}

function union(ids: readonly number[], more: readonly number[]): number[] {
  return [...new Set([...ids, ...more])];
}
