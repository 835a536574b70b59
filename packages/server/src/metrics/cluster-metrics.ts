/**
 * Collects the per-partition, per-topic, per-broker and per-group metrics on each scrape. Long loops yield regularly so
 * that the exporter can return to the event loop.
 */
import type { Broker, GroupLag, PartitionLag, Replica } from '@tidelog/broker';
import { overrideOf, type BrokerSettings, type Settings } from '@tidelog/config';
import type { World } from '@tidelog/base';
import type { PartitionLog } from '@tidelog/log';
import type { BrokerImage, MetadataImage } from '@tidelog/metadata';
import {
  brokerTables,
  clusterTables,
  metadataPartitionTables,
  localBrokerTables,
  topicTables,
  type BrokerInCluster,
  type TopicInCluster,
  type PartitionInCluster,
} from './cluster-tables.ts';
import { groupTables, groupPartitionTables, groupTopicTables, lagPollTables, type GroupTopic } from './group-tables.ts';
import type { Collection, MetricsRegistry } from './metrics-registry.ts';
import type { TableCollector } from './metric-tables.ts';
import {
  followerTables,
  leaderTables,
  logTables,
  localTopicTables,
  type FollowedPartition,
  type LocalTopic,
} from './partition-tables.ts';

const itemsPerStep = 500;

/** The Apache Kafka release whose protocol Tidelog implements. */
const version = '4.4';

export interface ClusterMetricsOptions {
  readonly world: Pick<World, 'clock'>;
  readonly tables: TableCollector;
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly isActiveController: () => boolean;
  /** The listener whose addresses appear in the broker labels. */
  readonly listenerName: string;
  readonly settings: Settings;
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
    const { tables, image, isActiveController, settings } = this.#options;
    if (!isActiveController()) return;
    const now = image();
    const brokers = Array.from(now.cluster.aliveBrokers(), (broker) => this.#inCluster(broker));
    yield* tables.collect(clusterTables, [{ brokerCount: brokers.length, version }]);
    yield* tables.collect(brokerTables, brokers);
    if (this.#listing?.image !== now) this.#listing = yield* listTopics(now, settings.current);
    yield* tables.collect(topicTables, this.#listing.topics);
    yield* tables.collect(metadataPartitionTables, this.#listing.partitions);
  }

  *#collectReplicas({ replicas }: Broker): Collection {
    const { tables, image, nodeId } = this.#options;
    const logs: PartitionLog[] = [];
    const led: Replica[] = [];
    /** Only followers with a nonzero lag get a series, because a broker may have tens of thousands of replicas. */
    const lagging: FollowedPartition[] = [];
    const topics = new Map<string, LocalTopic>();
    let logBytes = 0;
    let seen = 0;
    for (const replica of replicas.all()) {
      const { log } = replica;
      if (log !== undefined) logs.push(log);
      const size = log?.sizeInBytes ?? 0;
      logBytes += size;
      const topic = topicIn(topics, replica.topic);
      topic.size += size;
      if (replica.lag > 0) lagging.push(followed(replica));
      if (replica.role === 'leader') {
        led.push(replica);
        topic.lowWatermarks += replica.logStartOffset;
        topic.highWatermarks += replica.highWatermark;
      }
      if (++seen % itemsPerStep === 0) yield;
    }
    yield* tables.collect(logTables, logs);
    yield* tables.collect(followerTables, lagging);
    yield* tables.collect(leaderTables, led);
    yield* tables.collect(localTopicTables, [...topics.values()]);
    const self = image().cluster.broker(nodeId);
    if (self !== undefined) yield* tables.collect(localBrokerTables, [{ ...this.#inCluster(self), logBytes }]);
  }

  *#collectGroups({ lags }: Broker): Collection {
    const { tables, world } = this.#options;
    const start = world.clock.monotonic();
    const groups = yield* lags.read() as Collection<readonly GroupLag[]>;
    const tookMs = world.clock.monotonic() - start;
    const commits = groups.reduce((sum, group) => sum + group.commits, 0);
    yield* tables.collect(lagPollTables, [{ tookMs, commits }]);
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
    const { id, rack, endpoints } = broker;
    const { host = '', port = 0 } = endpoints.get(this.#options.listenerName) ?? {};
    return { id, rack, address: host, port: String(port), isController: id === this.#options.nodeId };
  }
}

interface TopicListing {
  readonly image: MetadataImage;
  readonly topics: readonly TopicInCluster[];
  readonly partitions: readonly PartitionInCluster[];
}

function* listTopics(image: MetadataImage, settings: BrokerSettings): Collection<TopicListing> {
  const topics: TopicInCluster[] = [];
  const partitions: PartitionInCluster[] = [];
  for (const { name, partitions: topicPartitions } of image.topics) {
    const policy = overrideOf('topic', image.configs.topic(name), 'cleanup.policy') ?? settings['log.cleanup.policy'];
    topics.push({ name, partitions: topicPartitions, cleanupPolicy: policy.join(',') });
    for (const [partition, one] of topicPartitions) partitions.push({ topic: name, partition, image: one });
    yield;
  }
  return { image, topics, partitions };
}

/** Copies the fields, so that the labels and the value stay consistent if the leader changes during the scrape. */
function followed({ topic, partition, leaderId, lag }: Replica): FollowedPartition {
  return { topic, partition, leaderId, lag };
}

function topicIn(topics: Map<string, LocalTopic>, name: string): LocalTopic {
  let topic = topics.get(name);
  if (topic === undefined) {
    topic = { topic: name, size: 0, lowWatermarks: 0, highWatermarks: 0 };
    topics.set(name, topic);
  }
  return topic;
}

function byTopic({ groupId, members, partitions }: GroupLag): GroupTopic[] {
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  return Array.from(topics, ([topic, topicPartitions]) => ({ groupId, members, topic, partitions: topicPartitions }));
}
