/** A Metrics implementation that lets a test read the callback-based gauges and counters, as a scrape would. */
import { must, noMetrics, type Metrics, type Reading } from '@tidelog/base';

export interface ReadableMetrics extends Metrics {
  read(name: string): Reading;
}

export function readableMetrics(): ReadableMetrics {
  const readings = new Map<string, () => Reading>();
  const keep: Metrics['gaugeOf'] = ({ name }, read) => void readings.set(name, read);
  return { ...noMetrics, gaugeOf: keep, counterOf: keep, read: (name) => must(readings.get(name))() };
}
