/**
 * Bounds the producer state of a broker's replicas. Above half of `max.producer.ids`, producers that have been idle for
 * `producer.id.eviction.idle.ms` are evicted. At the limit, new producers are rejected. Eviction is early expiration:
 * each replica decides on its own, and the log contents do not change.
 */
import { monitoredLimit, type Counter, type Logger, type Metrics, type Millis, type World } from '@tidelog/core';
import { ProducerLimit, type LogStore, type PartitionLog } from '@tidelog/log';

export interface ProducerEvictionConfig {
  /** max.producer.ids */
  readonly max: number;
  /** producer.id.eviction.idle.ms */
  readonly idleMs: Millis;
}

export interface ProducerEvictionDeps {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly config: ProducerEvictionConfig;
  readonly store: Pick<LogStore, 'producerRules'>;
  readonly replicas: { all(): Iterable<{ readonly log: PartitionLog | undefined }> };
}

/** The number of producers to check before yielding to the event loop. */
const producersPerSlice = 20_000;

export class ProducerEviction {
  readonly #deps: ProducerEvictionDeps;
  readonly #evicted: Counter;

  /** Installs the limit in the log store. */
  constructor(deps: ProducerEvictionDeps) {
    this.#deps = deps;
    const { max } = deps.config;
    const options = { kind: 'producer_ids', unit: 'entries', setting: 'max.producer.ids', max } as const;
    deps.store.producerRules.limit = new ProducerLimit(
      monitoredLimit(deps, { ...options, measure: () => this.#count() }),
    );
    this.#evicted = deps.metrics.counter({
      name: 'tidelog_state_producer_ids_evicted_total',
      help: 'Idle producer IDs that were evicted before producer.id.expiration.ms.',
    });
  }

  /** Evicts the producers that have not written since the previous call. Call it every `idleMs`. */
  async run(): Promise<void> {
    const { world, logger, config, replicas } = this.#deps;
    const shouldEvict = this.#count() > config.max / 2;
    let evicted = 0;
    let checked = 0;
    for (const replica of Array.from(replicas.all())) {
      if (shouldEvict) checked += replica.log?.producerCount ?? 0;
      evicted += replica.log?.evictIdleProducers({ shouldEvict, idleSince: world.clock.wall() - config.idleMs }) ?? 0;
      if (checked < producersPerSlice) continue;
      checked = 0;
      await new Promise<void>((resolve) => void world.timers.after(0, resolve));
    }
    if (evicted === 0) return;
    this.#evicted.add(evicted);
    logger.warn(
      { evicted },
      `evicted producer IDs that were idle for ${config.idleMs} ms because more than half of max.producer.ids ` +
        `(${config.max}) is in use. Stop the client that creates producers, or raise the limit`,
    );
  }

  #count(): number {
    let count = 0;
    for (const { log } of this.#deps.replicas.all()) count += log?.producerCount ?? 0;
    return count;
  }
}
