/**
 * The share-partitions that are loaded on this broker, like Kafka's SharePartitionManager. A share-partition is loaded
 * by its first ShareFetch and dropped when the leader epoch ends or no member has used it for five minutes.
 */
import { groupConfigValues, type GroupConfigValues } from '@tidelog/config';
import { shareVersionOf } from '@tidelog/coordinator';
import {
  PeriodicTask,
  RateLimitedLog,
  registerLimit,
  type Logger,
  type Metrics,
  type Millis,
  type NextRun,
} from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import type { SharePartitionConfig } from './core/delivery-policy.ts';
import { WaitingLimit } from './core/waiting-limit.ts';
import { DeadLetterWriter, type DeadLetterServices } from './dead-letter-writer.ts';
import { IndexedBatchCache } from './indexed-batch-cache.ts';
import type { ShareDeps } from './share-deps.ts';
import { ShareMetrics, type SharePartitionStats } from './share-metrics.ts';
import { SharePartition } from './share-partition.ts';

/** The first share.version with dead-letter topics (KIP-1191). */
const deadLettersSince = 2;

export interface SharePartitionManagerOptions
  extends DeadLetterServices, Pick<ShareDeps, 'world' | 'replicas' | 'remoteReads' | 'persister'> {
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const idleMs: Millis = 300_000;
const evictionIntervalMs: Millis = 60_000;
/** Clients choose group IDs, so the cache of their configurations is cleared at this size. */
const maxCachedConfigs = 2000;

export class SharePartitionManager {
  readonly #options: SharePartitionManagerOptions;
  readonly #deps: ShareDeps;
  readonly #deadLetters: DeadLetterWriter;
  readonly #groups = new Map<string, Map<Replica, SharePartition>>();
  readonly #groupConfigs = new Map<string, GroupConfigValues>();
  #configuredImage: MetadataImage;
  readonly #eviction: PeriodicTask;

  constructor(options: SharePartitionManagerOptions) {
    this.#options = options;
    this.#eviction = new PeriodicTask(options.world, { intervalMs: evictionIntervalMs, run: () => this.#evictIdle() });
    const { world, logger, metrics, replicas, remoteReads, persister } = options;
    const log = new RateLimitedLog(world, logger);
    const limit = options.settings.stateLimit('share_waiting_records');
    const waitingLimit = new WaitingLimit(limit.max);
    registerLimit(metrics, { ...limit, measure: () => waitingLimit.used });
    const shareMetrics = new ShareMetrics(metrics, { stats: () => this.stats() });
    this.#deps = {
      world,
      logger,
      log,
      metrics: shareMetrics,
      replicas,
      remoteReads,
      persister,
      waitingLimit,
      indexedBatches: new IndexedBatchCache(),
    };
    this.#deadLetters = new DeadLetterWriter({ ...options, ...this.#deps });
    this.#configuredImage = replicas.image;
  }

  /** Returns the share-partition if it is loaded or loading for the replica's current leader epoch. */
  get(groupId: string, replica: Replica): SharePartition | undefined {
    const partition = this.#groups.get(groupId)?.get(replica);
    if (partition === undefined || partition.error === ErrorCode.NONE) return partition;
    partition.close(partition.error);
    return undefined;
  }

  /** Returns the share-partition of a leader replica. A new one loads its state when `verify` is called. */
  open(groupId: string, replica: Replica): SharePartition {
    const known = this.get(groupId, replica);
    if (known !== undefined) return known;
    const group = this.#groups.get(groupId) ?? new Map<Replica, SharePartition>();
    const partition = new SharePartition(this.#deps, {
      key: { groupId, topicId: replica.topicId, partition: replica.partition },
      replica,
      config: this.#partitionConfigOf(groupId),
      deadLetters: this.#deadLetters,
      onClosed: () => {
        group.delete(replica);
        if (group.size === 0) this.#groups.delete(groupId);
      },
    });
    this.#groups.set(groupId, group.set(replica, partition));
    this.#eviction.startIfIdle(evictionIntervalMs);
    return partition;
  }

  groupConfigOf(groupId: string): GroupConfigValues {
    const cached = this.#groupConfigs.get(groupId);
    if (cached !== undefined) return cached;
    const { replicas, settings } = this.#options;
    const config = groupConfigValues(settings.contextOf(replicas.image.configs), groupId);
    // Dead-letter topics require share.version 2.
    const effective =
      shareVersionOf(replicas.image) >= deadLettersSince
        ? config
        : { ...config, 'errors.deadletterqueue.topic.name': '' };
    if (this.#groupConfigs.size >= maxCachedConfigs) this.#groupConfigs.clear();
    this.#groupConfigs.set(groupId, effective);
    return effective;
  }

  /** Releases all records that the member holds on this broker. */
  releaseMember(groupId: string, memberId: string): void {
    for (const partition of this.#groups.get(groupId)?.values() ?? []) partition.releaseMember(memberId);
  }

  /** Applies changed configurations. Call it after the replicas have received the image. */
  onMetadata(image: MetadataImage): void {
    const previous = this.#configuredImage;
    this.#configuredImage = image;
    if (image.configs === previous.configs && shareVersionOf(image) === shareVersionOf(previous)) return;
    this.#groupConfigs.clear();
    for (const partition of this.#all()) {
      partition.configure(this.#partitionConfigOf(partition.key.groupId));
    }
  }

  /** Delivers the records that a jump of the wall clock has made due, which otherwise takes up to a second. */
  onClockChanged(): void {
    for (const partition of this.#all()) {
      partition.onTime();
      partition.onStateChanged();
    }
  }

  *stats(): Generator<SharePartitionStats> {
    for (const partition of this.#all()) {
      const stats = partition.stats();
      if (stats !== undefined) yield stats;
    }
  }

  close(): void {
    this.#eviction.stop();
    for (const partition of this.#all()) partition.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** A job queue uses `groupConfigOf` instead: its limit always applies, because it keeps its dead jobs. */
  #partitionConfigOf(groupId: string): SharePartitionConfig {
    const { replicas, settings } = this.#options;
    const isLimitSet =
      replicas.image.configs.group(groupId).has('share.delivery.count.limit') ||
      settings.staticConfig.has('group.share.delivery.count.limit');
    return { ...this.groupConfigOf(groupId), isLimitImplicit: !isLimitSet };
  }

  *#all(): Generator<SharePartition> {
    for (const group of this.#groups.values()) yield* group.values();
  }

  #evictIdle(): NextRun {
    const idleSince = this.#options.world.clock.monotonic() - idleMs;
    for (const partition of this.#all()) partition.evictIfIdle(idleSince);
    return { delayMs: this.#groups.size === 0 ? Infinity : evictionIntervalMs };
  }
}
