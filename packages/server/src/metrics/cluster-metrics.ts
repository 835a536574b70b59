/**
 * Collects the per-partition, per-topic, per-broker and per-group metrics on each scrape. Long loops yield regularly so
 * that the exporter can return to the event loop.
 */
import type { Broker, GroupLag, PartitionLag, Replica } from '@tidelog/broker';
import type { PartitionLog } from '@tidelog/log';
import type { BrokerImage, MetadataImage, TopicImage } from '@tidelog/metadata';
import {
  brokerTables,
  clusterTables,
  metadataPartitionTables,
  topicTables,
  type BrokerInCluster,
  type PartitionInCluster,
} from './cluster-tables.ts';
import { groupTables, groupPartitionTables, groupTopicTables, type GroupTopic } from './group-tables.ts';
import type { Collection, MetricsRegistry } from './metrics-registry.ts';
import type { TableCollector } from './metric-tables.ts';
import { followerTables, leaderTables, logTables, type FollowedPartition } from './partition-tables.ts';

const itemsPerStep = 500;

export interface ClusterMetricsOptions {
  readonly tables: TableCollector;
  readonly image: () => MetadataImage;
  readonly isActiveController: () => boolean;
  /** The listener whose addresses appear in the broker labels. */
  readonly listenerName: string;
}

export class ClusterMetrics {
  readonly #options: ClusterMetricsOptions;
  /** Cached until the metadata image changes. */
  #listing: TopicListing | undefined;

  constructor(metrics: MetricsRegistry, options: ClusterMetricsOptions) {
    this.#options = options;
    metrics.addCollector(() => this.#collectCluster());
  }

  /** Adds the replica and group metrics. Call it if this node has the broker role. */
  addBroker(metrics: MetricsRegistry, broker: Broker): void {
    metrics.addCollector(() => this.#collectReplicas(broker));
    metrics.addCollector(() => this.#collectGroups(broker));
  }

  *#collectCluster(): Collection {
    const { tables, image, isActiveController } = this.#options;
    if (!isActiveController()) return;
    const now = image();
    const brokers = Array.from(now.cluster.aliveBrokers(), (broker) => this.#inCluster(broker));
    yield* tables.collect(clusterTables, [{ brokerCount: brokers.length }]);
    yield* tables.collect(brokerTables, brokers);
    if (this.#listing?.image !== now) this.#listing = yield* listTopics(now);
    yield* tables.collect(topicTables, this.#listing.topics);
    yield* tables.collect(metadataPartitionTables, this.#listing.partitions);
  }

  *#collectReplicas({ replicas }: Broker): Collection {
    const { tables } = this.#options;
    const logs: PartitionLog[] = [];
    const led: Replica[] = [];
    /** Only followers with a nonzero lag get a series, because a broker may have tens of thousands of replicas. */
    const lagging: FollowedPartition[] = [];
    let seen = 0;
    for (const replica of replicas.all()) {
      const { log } = replica;
      if (log !== undefined) logs.push(log);
      if (replica.lag > 0) lagging.push(followed(replica));
      if (replica.role === 'leader') led.push(replica);
      if (++seen % itemsPerStep === 0) yield;
    }
    yield* tables.collect(logTables, logs);
    yield* tables.collect(followerTables, lagging);
    yield* tables.collect(leaderTables, led);
  }

  *#collectGroups({ lags }: Broker): Collection {
    const { tables } = this.#options;
    const groups = yield* lags.read() as Collection<readonly GroupLag[]>;
    yield* tables.collect(groupTables, groups);
    const topics: GroupTopic[] = [];
    const partitions: PartitionLag[] = [];
    for (const group of groups) {
      topics.push(...byTopic(group));
      for (const partition of group.partitions) partitions.push(partition);
      yield;
    }
    yield* tables.collect(groupTopicTables, topics);
    yield* tables.collect(groupPartitionTables, partitions);
  }

  #inCluster(broker: BrokerImage): BrokerInCluster {
    const { id, endpoints } = broker;
    const { host = '', port = 0 } = endpoints.get(this.#options.listenerName) ?? {};
    return { id, address: host, port: String(port) };
  }
}

interface TopicListing {
  readonly image: MetadataImage;
  readonly topics: readonly TopicImage[];
  readonly partitions: readonly PartitionInCluster[];
}

function* listTopics(image: MetadataImage): Collection<TopicListing> {
  const topics: TopicImage[] = [];
  const partitions: PartitionInCluster[] = [];
  for (const topic of image.topics) {
    topics.push(topic);
    for (const [partition, one] of topic.partitions) partitions.push({ topic: topic.name, partition, image: one });
    yield;
  }
  return { image, topics, partitions };
}

/** Copies the fields, so that the labels and the value stay consistent if the leader changes during the scrape. */
function followed({ topic, partition, leaderId, lag }: Replica): FollowedPartition {
  return { topic, partition, leaderId, lag };
}

function byTopic({ groupId, partitions }: GroupLag): GroupTopic[] {
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  return Array.from(topics, ([topic, topicPartitions]) => ({ groupId, topic, partitions: topicPartitions }));
}
