/** Derives the parts of a health report that come from the cluster metadata. */
import { schemaRegistryMinIsr } from '@tidelog/broker';
import { hiddenSettings, overrideOf, type BrokerSettings } from '@tidelog/config';
import {
  failureDomains,
  offsetsTopic,
  schemaRegistryTopic,
  shareStateTopic,
  transactionTopic,
  withRacksOfHosts,
  type Steps,
} from '@tidelog/base';
import {
  addressFindings,
  listenerAddress,
  type AdvertisedAddress,
  type ClusterImage,
  type MetadataImage,
} from '@tidelog/metadata';
import {
  checkedSettings,
  cordonedBrokers,
  summarizePartitions,
  type BrokerPeer,
  type MetadataSummary,
} from '@tidelog/operations';

export interface SummaryOptions {
  readonly settings: BrokerSettings;
  readonly staticConfig: ReadonlyMap<string, string>;
  readonly interBrokerListenerName: string;
}

export interface Reassignment {
  readonly topic: string;
  readonly partition: number;
  readonly leaderId: number;
  readonly adding: readonly number[];
}

export interface Summarized {
  readonly metadata: Omit<MetadataSummary, 'offset'>;
  readonly reassignments: readonly Reassignment[];
  readonly replicationThrottle: number | undefined;
}

export function* summarizeMetadata(image: MetadataImage, options: SummaryOptions): Steps<Summarized> {
  const { topics, configs, cluster } = image;
  const { settings } = options;
  const minIsrOf = (topic: string): number =>
    overrideOf('topic', configs.topic(topic), 'min.insync.replicas') ?? settings['min.insync.replicas'];
  const internalTopics: Record<string, number> = {};
  const reassignments: Reassignment[] = [];
  let syncingTopicWithLowMinIsr: string | undefined;
  for (const { name: topic, partitions } of topics) {
    yield;
    const syncs = overrideOf('topic', configs.topic(topic), 'flush.before.ack') ?? settings['log.flush.before.ack'];
    const replicas = partitions.get(0)?.replicas.length ?? 0;
    if (syncs && replicas >= 3 && minIsrOf(topic) === 1) syncingTopicWithLowMinIsr ??= topic;
    let offline = 0;
    for (const [partition, { leader, isr, addingReplicas, cause }] of partitions) {
      if (leader < 0) offline++;
      // A move that the operator has paused is not stuck.
      const isPaused = cause !== undefined && settings['balancer.mode'] === 'paused';
      if (addingReplicas.length === 0 || isPaused) continue;
      reassignments.push({
        topic,
        partition,
        leaderId: leader,
        adding: addingReplicas.filter((id) => !isr.includes(id)),
      });
    }
    if ([offsetsTopic, transactionTopic, shareStateTopic].includes(topic)) internalTopics[topic] = offline;
  }
  const throttle = Math.min(
    settings['leader.replication.throttled.rate'],
    settings['follower.replication.throttled.rate'],
  );
  const domains = failureDomains(withRacksOfHosts(registeredBrokers(cluster, options.interBrokerListenerName)));
  return {
    metadata: {
      brokerCount: cluster.brokers.size,
      internalTopics,
      isMinIsrAutomatic: settings['min.insync.replicas.auto.enable'],
      syncingTopicWithLowMinIsr,
      lowMinIsrs: lowMinIsrs(image, settings, minIsrOf),
      hiddenSettings: hiddenSettings(options.staticConfig, configs.clusterDefault()),
      emptyBrokers: yield* emptyBrokers(image),
      partitions: yield* summarizePartitions(topics, minIsrOf, domains),
      settings: Object.fromEntries(checkedSettings.map((key) => [key, settings[key]])),
      addressProblems: addressProblems(cluster, options.interBrokerListenerName),
    },
    reassignments,
    replicationThrottle: throttle < Number.MAX_SAFE_INTEGER ? throttle : undefined,
  };
}

export function registeredBrokers(cluster: ClusterImage, interBrokerListenerName: string): BrokerPeer[] {
  return Array.from(cluster.brokers.values(), (broker) => {
    const { id, rack, fenced } = broker;
    return { id, rack, address: listenerAddress(broker, interBrokerListenerName), isFenced: fenced };
  });
}

/** These topics keep the minimum that applied at their creation, for example while the cluster had one node. */
function lowMinIsrs(
  { topics }: MetadataImage,
  settings: BrokerSettings,
  minIsrOf: (topic: string) => number,
): NonNullable<MetadataSummary['lowMinIsrs']> {
  return [
    { topic: transactionTopic, expected: settings['transaction.state.log.min.isr'] },
    { topic: shareStateTopic, expected: settings['share.coordinator.state.topic.min.isr'] },
    { topic: schemaRegistryTopic, expected: schemaRegistryMinIsr(settings) },
  ]
    .map((one) => ({ ...one, actual: minIsrOf(one.topic) }))
    .filter(({ topic, actual, expected }) => topics.get(topic) !== undefined && actual < expected);
}

function* emptyBrokers(image: MetadataImage): Steps<number[]> {
  const empty = new Set(Array.from(image.cluster.aliveBrokers(), ({ id }) => id));
  for (const id of cordonedBrokers(image)) empty.delete(id);
  const used = new Set<number>();
  let replicaCount = 0;
  for (const { partitions } of image.topics) {
    yield;
    for (const [, { replicas }] of partitions) {
      replicaCount += replicas.length;
      for (const id of replicas) {
        used.add(id);
        empty.delete(id);
      }
      if (empty.size === 0) return [];
    }
  }
  // If no broker has more than one replica, a rebalance would not change anything.
  return replicaCount > used.size ? [...empty] : [];
}

export function addressProblems(
  cluster: ClusterImage,
  interBrokerListenerName: string,
): MetadataSummary['addressProblems'] {
  const byListener = new Map<string, AdvertisedAddress[]>();
  for (const { id: nodeId, endpoints } of cluster.aliveBrokers()) {
    for (const { name, host, port } of endpoints.values()) {
      // Clients certainly use the inter-broker listener only if there is no other. The probes check it for brokers.
      if (name === interBrokerListenerName && endpoints.size > 1) continue;
      byListener.set(name, [...(byListener.get(name) ?? []), { nodeId, host, port }]);
    }
  }
  return [...byListener.values()].flatMap(addressFindings);
}
