/**
 * Bounds the producer state of a broker's replicas. Above half of `max.producer.ids`, producers that have been idle for
 * `producer.id.eviction.idle.ms` are evicted. At the limit, new producers are rejected. Eviction is early expiration:
 * each replica decides on its own, and the log contents do not change. The store's ProducerBudget bounds the producers
 * that arrive without admission, and this class reports its evictions too.
 */
import type { Settings } from '@tidelog/config';
import { monitoredLimit, Scheduler, sumOf, type Logger, type Metrics, type World } from '@tidelog/base';
import { ProducerLimit, type LogStore, type PartitionLog } from '@tidelog/log';

export interface ProducerEvictionDeps {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly settings: Settings;
  readonly store: Pick<LogStore, 'producerRules' | 'producerBudget'>;
  readonly replicas: { all(): Iterable<{ readonly log: PartitionLog | undefined }> };
}

export class ProducerEviction {
  readonly #deps: ProducerEvictionDeps;
  #evictedIdle = 0;
  #logged = 0;

  /** Installs the limit in the log store. */
  constructor(deps: ProducerEvictionDeps) {
    this.#deps = deps;
    deps.store.producerRules.limit = new ProducerLimit(
      monitoredLimit(deps, { ...deps.settings.stateLimit('producer_ids'), measure: () => this.#count() }),
    );
    deps.metrics.counterOf(
      {
        name: 'tidelog_state_producer_ids_evicted_total',
        help: 'Idle producer IDs that were evicted before producer.id.expiration.ms.',
      },
      () => this.#evicted,
    );
  }

  /** Call it once the broker has caught up with the metadata, which can change max.producer.ids. */
  onSettingsKnown(): void {
    const { store, settings } = this.#deps;
    store.producerBudget.setLimit(settings.stateLimit('producer_ids').max);
  }

  /** Evicts the producers that have not written since the previous run. Runs every `producer.id.eviction.idle.ms`. */
  async run(): Promise<void> {
    const { world, logger, settings, replicas, store } = this.#deps;
    const max = settings.stateLimit('producer_ids').max();
    const idleMs = settings.current['producer.id.eviction.idle.ms'];
    const shouldEvict = store.producerBudget.isOverThreshold;
    const scheduler = Scheduler.of(world);
    for (const replica of Array.from(replicas.all())) {
      this.#evictedIdle +=
        replica.log?.evictIdleProducers({ shouldEvict, idleSince: world.clock.wall() - idleMs }) ?? 0;
      if (scheduler.mustYield) await scheduler.yield();
    }
    const evicted = this.#evicted - this.#logged;
    if (evicted === 0) return;
    this.#logged += evicted;
    logger.warn(
      { evicted },
      `evicted producer IDs that were idle because more than half of max.producer.ids (${max}) was in use. ` +
        'If this repeats, stop the client that creates producers, or raise the limit',
    );
  }

  get #evicted(): number {
    return this.#evictedIdle + this.#deps.store.producerBudget.evicted;
  }

  #count(): number {
    return sumOf(this.#deps.replicas.all(), ({ log }) => log?.producers.size ?? 0);
  }
}
