/**
 * Bounds the producer state of a broker's replicas. Above half of `max.producer.ids`, producers that have been idle for
 * `producer.id.eviction.idle.ms` are evicted. At the limit, new producers are rejected. Eviction is early expiration:
 * each replica decides on its own, and the log contents do not change.
 */
import type { Settings } from '@tidelog/config';
import { monitoredLimit, Scheduler, sumOf, type Counter, type Logger, type Metrics, type World } from '@tidelog/core';
import { ProducerLimit, type LogStore, type PartitionLog } from '@tidelog/log';

export interface ProducerEvictionDeps {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly settings: Settings;
  readonly store: Pick<LogStore, 'producerRules'>;
  readonly replicas: { all(): Iterable<{ readonly log: PartitionLog | undefined }> };
}

export class ProducerEviction {
  readonly #deps: ProducerEvictionDeps;
  readonly #evicted: Counter;

  /** Installs the limit in the log store. */
  constructor(deps: ProducerEvictionDeps) {
    this.#deps = deps;
    deps.store.producerRules.limit = new ProducerLimit(
      monitoredLimit(deps, { ...deps.settings.stateLimit('producer_ids'), measure: () => this.#count() }),
    );
    this.#evicted = deps.metrics.counter({
      name: 'tidelog_state_producer_ids_evicted_total',
      help: 'Idle producer IDs that were evicted before producer.id.expiration.ms.',
    });
  }

  /** Evicts the producers that have not written since the previous run. Runs every `producer.id.eviction.idle.ms`. */
  async run(): Promise<void> {
    const { world, logger, settings, replicas } = this.#deps;
    const max = settings.stateLimit('producer_ids').max();
    const idleMs = settings.current['producer.id.eviction.idle.ms'];
    const shouldEvict = this.#count() > max / 2;
    const scheduler = Scheduler.of(world);
    let evicted = 0;
    for (const replica of Array.from(replicas.all())) {
      evicted += replica.log?.evictIdleProducers({ shouldEvict, idleSince: world.clock.wall() - idleMs }) ?? 0;
      if (scheduler.mustYield) await scheduler.yield();
    }
    if (evicted === 0) return;
    this.#evicted.add(evicted);
    logger.warn(
      { evicted },
      `evicted producer IDs that were idle for ${idleMs} ms because more than half of max.producer.ids ` +
        `(${max}) is in use. Stop the client that creates producers, or raise the limit`,
    );
  }

  #count(): number {
    return sumOf(this.#deps.replicas.all(), ({ log }) => log?.producers.size ?? 0);
  }
}
