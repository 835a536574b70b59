/**
 * Replication quotas (KIP-73) limit the byte rate that this broker sends as a leader and receives as a follower for
 * throttled replicas. Topic configs select the throttled replicas and broker configs set the rates; both are dynamic.
 * The balancer's new replicas have a limit of their own, balancer.throttled.rate.
 */
import { ConfigResourceType, overrideOf, type Settings } from '@tidelog/config';
import { TokenBucket, WindowedRate, type Clock } from '@tidelog/base';
import {
  balancerThrottle,
  isBalancerCopying,
  resourceOfKey,
  type MetadataDelta,
  type MetadataImage,
} from '@tidelog/metadata';
import type { Replica } from './replica.ts';

export type ReplicationSide = 'leader' | 'follower';

export interface ReplicationQuotasOptions {
  readonly clock: Clock;
  readonly settings: Settings;
  readonly image: () => MetadataImage;
}

type Throttled = 'all' | ReadonlySet<number>;

const sides = ['leader', 'follower'] as const;
/**
 * A throttled follower retries after up to a second, and must not lose that second's share. The maximum lets a higher
 * rate take effect soon.
 */
const balancerBucket = { burstMs: 1000, initialCreditMs: 0, maxThrottleMs: 30_000 };

export class ReplicationQuotas {
  readonly #options: ReplicationQuotasOptions;
  readonly #measured: Readonly<Record<ReplicationSide, WindowedRate>>;
  readonly #balancerBuckets: Readonly<Record<ReplicationSide, TokenBucket>>;
  /** The throttled partitions on this broker, by topic name. */
  readonly #throttled = { leader: new Map<string, Throttled>(), follower: new Map<string, Throttled>() };

  constructor(options: ReplicationQuotasOptions) {
    this.#options = options;
    const { current } = options.settings;
    const sampling = {
      windows: current['replication.quota.window.num'],
      windowMs: current['replication.quota.window.size.seconds'] * 1000,
    };
    this.#measured = { leader: new WindowedRate(sampling), follower: new WindowedRate(sampling) };
    const bucket = (): TokenBucket => new TokenBucket(balancerBucket, options.clock.monotonic());
    this.#balancerBuckets = { leader: bucket(), follower: bucket() };
  }

  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    for (const key of delta.changes.configs.keys()) {
      const { resourceType, resourceName } = resourceOfKey(key);
      if (resourceType === ConfigResourceType.TOPIC) this.#onTopicConfigs(image, resourceName);
    }
  }

  /**
   * Returns true if the follower's replica must not get records now. A follower in the ISR is never throttled, because
   * that would block every write with acks=all.
   */
  isThrottled(side: ReplicationSide, replica: Replica, followerId: number): boolean {
    const { clock, settings } = this.#options;
    if (this.#isBalancerCopy(replica, followerId)) {
      const isPaused = settings.current['balancer.mode'] === 'paused';
      if (isPaused || this.#balancerBuckets[side].throttleMs(clock.monotonic()) > 0) return true;
    }
    if (!this.#isListed(side, replica) || replica.inSyncReplicas.includes(followerId)) return false;
    const { current } = settings;
    const rate =
      side === 'leader' ? current['leader.replication.throttled.rate'] : current['follower.replication.throttled.rate'];
    return this.#measured[side].perSecond(clock.monotonic()) > rate;
  }

  /** Records the bytes that a follower has fetched. Bytes to which no quota applies are ignored. */
  record(side: ReplicationSide, replica: Replica, followerId: number, bytes: number): void {
    const { clock, settings, image } = this.#options;
    if (this.#isBalancerCopy(replica, followerId))
      this.#balancerBuckets[side].take(bytes, balancerThrottle(image().balancer, settings.current), clock.monotonic());
    if (this.#isListed(side, replica)) this.#measured[side].record(bytes, clock.monotonic());
  }

  #isListed(side: ReplicationSide, { topic, partition }: Replica): boolean {
    const throttled = this.#throttled[side].get(topic);
    return throttled !== undefined && (throttled === 'all' || throttled.has(partition));
  }

  #isBalancerCopy({ topicId, partition, core }: Replica, followerId: number): boolean {
    // This spares ordinary replication the lookup in the image.
    if (core.assignment?.addingReplicas?.includes(followerId) !== true) return false;
    const current = this.#options.image().topics.partition(topicId, partition);
    return current !== undefined && isBalancerCopying(current, followerId);
  }

  #onTopicConfigs(image: MetadataImage, topic: string): void {
    for (const side of sides) {
      const entries = overrideOf('topic', image.configs.topic(topic), `${side}.replication.throttled.replicas`) ?? [];
      const throttled = parseThrottledReplicas(entries, this.#options.settings.nodeId);
      if (throttled === undefined) this.#throttled[side].delete(topic);
      else this.#throttled[side].set(topic, throttled);
    }
  }
}

/** Parses `partition:broker` entries or `*`, and returns this broker's throttled partitions, or undefined if none. */
function parseThrottledReplicas(entries: readonly string[], nodeId: number): Throttled | undefined {
  if (entries.includes('*')) return 'all';
  const partitions = new Set<number>();
  for (const entry of entries) {
    const [partition, broker] = entry.split(':');
    if (broker !== undefined && Number(broker) === nodeId) partitions.add(Number(partition));
  }
  return partitions.size === 0 ? undefined : partitions;
}
