/**
 * The capacity limits of a node. The component that enforces a limit registers it here, which exports its
 * `tidelog_state_*` gauges and makes the health monitor warn before the limit is reached.
 */
import { noMetrics, type Metrics } from '../world/metrics.ts';

/** The share of a limit from which a node warns. */
export const limitWarningRatio = 0.8;

export interface Limit {
  /** The limited state, for example `committed_offsets`. It is the middle of the metric names. */
  readonly kind: string;
  readonly unit: 'bytes' | 'entries';
  /** How messages name the setting, for example `max.producer.ids` or `acls in max.state.bytes`. */
  readonly setting: string;
  /** Returns the value in effect, which follows the dynamic configuration. */
  readonly max: () => number;
  /** Returns the current usage. */
  readonly measure: () => number;
}

/** Each node has one `Metrics`, which all of its components share. */
const limitsByNode = new WeakMap<Metrics, Map<string, Limit>>();

export function registerLimit(metrics: Metrics, limit: Limit): void {
  if (metrics === noMetrics) return;
  const { kind, unit, setting, max, measure } = limit;
  const prefix = `tidelog_state_${kind}`;
  metrics.gaugeOf({ name: `${prefix}_used_${unit}`, help: `Current usage of ${setting}.` }, measure);
  metrics.gaugeOf({ name: `${prefix}_max_${unit}`, help: `The value of ${setting}.` }, max);
  limitsByNode.set(metrics, (limitsByNode.get(metrics) ?? new Map<string, Limit>()).set(kind, limit));
}

export function registeredLimits(metrics: Metrics): Iterable<Limit> {
  return limitsByNode.get(metrics)?.values() ?? [];
}
