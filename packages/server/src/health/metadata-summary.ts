/** Derives the parts of a health report that come from the cluster metadata. */
import { overrideOf, type BrokerSettings } from '@tidelog/config';
import { offsetsTopic, shareStateTopic, transactionTopic } from '@tidelog/coordinator';
import { addressFindings, type AdvertisedAddress, type ClusterImage, type MetadataImage } from '@tidelog/metadata';
import { checkedSettings, summarizePartitions, type MetadataSummary } from '@tidelog/operations';

export interface SummaryOptions {
  readonly settings: BrokerSettings;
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

export function summarizeMetadata({ topics, configs, cluster }: MetadataImage, options: SummaryOptions): Summarized {
  const { settings } = options;
  const minIsrOf = (topic: string): number =>
    overrideOf('topic', configs.topic(topic), 'min.insync.replicas') ?? settings['min.insync.replicas'];
  const internalTopics: Record<string, number> = {};
  const reassignments: Reassignment[] = [];
  for (const { name: topic, partitions } of topics) {
    let offline = 0;
    for (const [partition, { leader, isr, addingReplicas }] of partitions) {
      if (leader < 0) offline++;
      if (addingReplicas.length === 0) continue;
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
  return {
    metadata: {
      internalTopics,
      partitions: summarizePartitions(topics, minIsrOf),
      settings: Object.fromEntries(checkedSettings.map((key) => [key, settings[key]])),
      addressProblems: addressProblems(cluster, options.interBrokerListenerName),
    },
    reassignments,
    replicationThrottle: throttle < Number.MAX_SAFE_INTEGER ? throttle : undefined,
  };
}

export function addressProblems(
  cluster: ClusterImage,
  interBrokerListenerName: string,
): MetadataSummary['addressProblems'] {
  const byListener = new Map<string, AdvertisedAddress[]>();
  for (const { id: nodeId, endpoints } of cluster.aliveBrokers()) {
    for (const { name, host, port } of endpoints.values()) {
      // Skip a listener that is used only between brokers, because clients never connect to it.
      if (name === interBrokerListenerName && endpoints.size > 1) continue;
      byListener.set(name, [...(byListener.get(name) ?? []), { nodeId, host, port }]);
    }
  }
  return [...byListener.values()].flatMap(addressFindings);
}
