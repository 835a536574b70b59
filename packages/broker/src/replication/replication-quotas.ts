/**
 * Replication quotas (KIP-73) limit the byte rate that this broker sends as a leader and receives as a follower for
 * throttled replicas. Topic configs select the throttled replicas and broker configs set the rates; both are dynamic.
 * Callers apply the throttle only to lagging replicas.
 */
import { ConfigResourceType, overrideOf, type Settings } from '@tidelog/config';
import { WindowedRate, type Clock } from '@tidelog/base';
import { resourceOfKey, type MetadataDelta, type MetadataImage } from '@tidelog/metadata';

export type ReplicationSide = 'leader' | 'follower';

export interface ReplicationQuotasOptions {
  readonly clock: Clock;
  readonly settings: Settings;
}

type Throttled = 'all' | ReadonlySet<number>;

const sides = ['leader', 'follower'] as const;

export class ReplicationQuotas {
  readonly #options: ReplicationQuotasOptions;
  readonly #measured: Readonly<Record<ReplicationSide, WindowedRate>>;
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
  }

  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    for (const key of delta.changes.configs.keys()) {
      const { resourceType, resourceName } = resourceOfKey(key);
      if (resourceType === ConfigResourceType.TOPIC) this.#onTopicConfigs(image, resourceName);
    }
  }

  isThrottled(side: ReplicationSide, topic: string, partition: number): boolean {
    const throttled = this.#throttled[side].get(topic);
    return throttled !== undefined && (throttled === 'all' || throttled.has(partition));
  }

  isExceeded(side: ReplicationSide): boolean {
    const { clock, settings } = this.#options;
    const { current } = settings;
    const rate =
      side === 'leader' ? current['leader.replication.throttled.rate'] : current['follower.replication.throttled.rate'];
    return this.#measured[side].perSecond(clock.monotonic()) > rate;
  }

  /** Records replicated bytes. Bytes of partitions that are not throttled are ignored. */
  record(side: ReplicationSide, { topic, partition }: { topic: string; partition: number }, bytes: number): void {
    if (!this.isThrottled(side, topic, partition)) return;
    this.#measured[side].record(bytes, this.#options.clock.monotonic());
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
