/**
 * Settings for quotas, replication throttling and metrics (Kafka: QuotaConfig, MetricConfigs and the dynamic throttle
 * rates). Tidelog serves metrics at /metrics, so the settings for Java metrics reporters are accepted but ignored.
 */
import { className, int, list, long, longMax, string } from '../config-spec.ts';

export const quotaAndMetricConfigs = {
  'kafka.metrics.polling.interval.secs': int(10, {
    min: 1,
    doc: 'Polling interval of Java metrics reporters. Ignored.',
  }),
  'kafka.metrics.reporters': list([], {
    doc: 'Java metrics reporters. Ignored: metrics are served at /metrics.',
  }),
  'metric.reporters': list(['org.apache.kafka.common.metrics.JmxReporter'], {
    update: 'cluster-wide',
    doc: 'Java metrics reporters. Ignored: metrics are served at /metrics.',
  }),
  'metrics.num.samples': int(2, { min: 1, doc: 'Number of samples kept per metric. Ignored.' }),
  'metrics.recording.level': string('INFO', {
    doc: 'Level of detail of the recorded metrics. Ignored.',
  }),
  'metrics.sample.window.ms': long(30_000, {
    min: 1,
    doc: 'Duration of one metric sample. Ignored.',
  }),
  'telemetry.max.bytes': int(1_048_576, {
    min: 1,
    doc: 'Maximum size of a telemetry payload pushed by a client.',
  }),
  'alter.log.dirs.replication.quota.window.num': int(11, {
    min: 1,
    doc: 'Number of sample windows for throttling replica moves between log directories.',
  }),
  'alter.log.dirs.replication.quota.window.size.seconds': int(1, {
    min: 1,
    doc: 'Duration of one sample window for throttling replica moves between log directories.',
  }),
  'client.quota.callback.class': className(null, {
    doc: 'Java plugin that computes client quotas. Not supported.',
  }),
  'controller.quota.window.num': int(11, {
    min: 1,
    doc: 'Number of sample windows for controller mutation quotas.',
  }),
  'controller.quota.window.size.seconds': int(1, {
    min: 1,
    doc: 'Duration of one sample window for controller mutation quotas.',
  }),
  'quota.window.num': int(11, { min: 1, doc: 'Number of sample windows for client quotas.' }),
  'quota.window.size.seconds': int(1, {
    min: 1,
    doc: 'Duration of one sample window for client quotas.',
  }),
  'replication.quota.window.num': int(11, {
    min: 1,
    doc: 'Number of sample windows for replication throttling.',
  }),
  'replication.quota.window.size.seconds': int(1, {
    min: 1,
    doc: 'Duration of one sample window for replication throttling.',
  }),
  'follower.replication.throttled.rate': long(longMax, {
    min: 0,
    update: 'cluster-wide',
    doc: "Maximum inbound replication rate for this broker's throttled replicas, in bytes per second.",
  }),
  'leader.replication.throttled.rate': long(longMax, {
    min: 0,
    update: 'cluster-wide',
    doc: "Maximum outbound replication rate for this broker's throttled replicas, in bytes per second.",
  }),
  'replica.alter.log.dirs.io.max.bytes.per.second': long(longMax, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum rate of replica moves between log directories, in bytes per second.',
  }),
};
