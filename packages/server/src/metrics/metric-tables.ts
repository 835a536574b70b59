/**
 * Metrics with one series per topic, partition or group. The same value can be exported under the names and labels of
 * Kafka's JMX exporter and kafka_exporter, so that existing dashboards keep working.
 */
import type { Labels } from '@tidelog/base';
import type { Collection, Sample } from './metrics-registry.ts';

/** A naming convention. `prometheus.names` selects which ones are exported; `tidelog` is always exported. */
type NameSet = 'tidelog' | 'kafka' | 'kafka-exporter';

/** Returns a metric's value for one item, or undefined to omit the series. */
type ReadValue<Item> = (item: Item) => number | undefined;

/** The metrics of one naming convention that share their labels, with one series per item. */
export interface MetricTable<Item> {
  readonly set: NameSet;
  readonly labels: (item: Item) => Labels;
  /** Keyed by metric name. A name that ends in `_total` is a counter; any other is a gauge. */
  readonly metrics: Readonly<Record<string, readonly [help: string, read: ReadValue<Item>]>>;
}

/** Converts metric tables to metric families, for the enabled naming conventions. */
export class TableCollector {
  readonly #sets: ReadonlySet<string>;

  constructor(sets: readonly string[]) {
    this.#sets = new Set(['tidelog', ...sets]);
  }

  *collect<Item>(tables: readonly MetricTable<Item>[], items: readonly Item[]): Collection {
    for (const table of tables) {
      if (!this.#sets.has(table.set)) continue;
      const cache: Labels[] = [];
      const labelsOf = (item: Item, index: number): Labels => (cache[index] ??= table.labels(item));
      for (const [name, [help, read]] of Object.entries(table.metrics)) {
        const type = name.endsWith('_total') ? 'counter' : 'gauge';
        yield { name, help, type, samples: samplesOf(items, read, labelsOf) };
      }
    }
  }
}

function* samplesOf<Item>(
  items: readonly Item[],
  read: ReadValue<Item>,
  labelsOf: (item: Item, index: number) => Labels,
): Generator<Sample> {
  for (const [index, item] of items.entries()) {
    const value = read(item);
    if (value !== undefined && !Number.isNaN(value)) yield { labels: labelsOf(item, index), value };
  }
}
