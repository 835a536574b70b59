/** Exports Kafka's broker-metadata-metrics, which show how far this node has applied the metadata log. */
import type { Metrics } from '@tidelog/base';
import type { MetadataLoader } from '@tidelog/metadata';

export function exposeMetadata(metrics: Metrics, loader: MetadataLoader): void {
  const gauge = (name: string, help: string, read: () => number): void =>
    metrics.gaugeOf({ name: `kafka_server_brokermetadatametrics_last_applied_record_${name}`, help }, read);
  gauge('offset', 'Offset of the last applied metadata record.', () => loader.image.offset);
  gauge(
    'timestamp',
    'Timestamp of the last applied metadata record, in ms since the Unix epoch.',
    () => loader.lastLoadedTimestamp,
  );
}
