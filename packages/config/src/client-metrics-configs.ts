/**
 * Settings for client metrics subscriptions (Kafka: ClientMetricsConfigs; KIP-714). They have no broker-level defaults.
 */
import { int, list } from './config-spec.ts';

export const clientMetricsSpecs = {
  'interval.ms': int(300_000, { doc: 'Interval at which matching clients push their metrics.' }),
  match: list([], { doc: 'Selects the clients of this subscription, as a list of attribute=pattern.' }),
  metrics: list([], { doc: 'Name prefixes of the metrics that clients push.' }),
};
