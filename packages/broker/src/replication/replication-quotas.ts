/**
 * Replication quotas (KIP-73) limit the byte rate that this broker sends as a leader and receives as a follower for
 * throttled replicas. Topic configs select the throttled replicas and broker configs set the rates; both are dynamic.
 * The balancer's new replicas have a limit of their own, balancer.throttled.rate.
 */
import { ConfigResourceType, overrideOf, type Settings } from '@tidelog/config';
import { TokenBucket, WindowedRate, type Clock, type Millis } from '@tidelog/base';
import { isBalancerCopying, resourceOfKey, type MetadataDelta, type MetadataImage } from '@tidelog/metadata';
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
 * The leader paces the balancer's copies with small bursts. A throttled follower retries only after a second, and must
 * not lose that second's share.
 */
const balancerBurstMs = { leader: 20, follower: 1000 };
/** After a large batch at a low rate, this lets a higher rate take effect soon. */
const maxThrottleMs = 30_000;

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
    const bucket = (burstMs: Millis): TokenBucket =>
      new TokenBucket({ burstMs, initialCreditMs: 0, maxThrottleMs }, options.clock.monotonic());
    this.#balancerBuckets = { leader: bucket(balancerBurstMs.leader), follower: bucket(balancerBurstMs.follower) };
  }

  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    for (const key of delta.changes.configs.keys()) {
      const { resourceType, resourceName } = resourceOfKey(key);
      if (resourceType === ConfigResourceType.TOPIC) this.#onTopicConfigs(image, resourceName);
    }
  }

  /**
   * Returns how long the follower's replica must not get records: 0 if it may, and Infinity if the end is unknown. A
   * follower in the ISR is never throttled, because that would block every write with acks=all.
   */
  throttleMs(side: ReplicationSide, replica: Replica, followerId: number): Millis {
    const { clock, settings } = this.#options;
    const isListed = this.#isListed(side, replica) && !replica.inSyncReplicas.includes(followerId);
    if (isListed && this.#isExceeded(side)) return Infinity;
    if (!this.#isBalancerCopy(replica, followerId) || replica.waitsFor(followerId)) return 0;
    if (settings.current['balancer.mode'] === 'paused') return Infinity;
    return this.#balancerBuckets[side].throttleMs(clock.monotonic());
  }

  /** Records the bytes that a follower has fetched. Bytes to which no quota applies are ignored. */
  record(side: ReplicationSide, replica: Replica, followerId: number, bytes: number): void {
    const { clock, settings } = this.#options;
    if (this.#isBalancerCopy(replica, followerId)) {
      this.#balancerBuckets[side].take(bytes, settings.current['balancer.throttled.rate'], clock.monotonic());
    }
    if (this.#isListed(side, replica)) this.#measured[side].record(bytes, clock.monotonic());
  }

  #isExceeded(side: ReplicationSide): boolean {
    const { clock, settings } = this.#options;
    const { current } = settings;
    const rate =
      side === 'leader' ? current['leader.replication.throttled.rate'] : current['follower.replication.throttled.rate'];
    return this.#measured[side].perSecond(clock.monotonic()) > rate;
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
