/**
 * Settings for tiered storage. `remote.storage.*` is specific to Tidelog, and the rest is Kafka's
 * RemoteLogManagerConfig (KIP-405). Kafka's settings for plugins and the index cache are accepted but ignored.
 */
import { boolean, double, int, long, longMax, string } from '../config-spec.ts';

const doc = 'Ignored: tiered storage is built in and has no equivalent of this setting.';

export const tieredStorageConfigs = {
  'remote.storage.url': string(null, {
    nonEmpty: true,
    doc: 'Bucket for tiered storage and backup, as s3://bucket/prefix or file:///path. Set it on every node.',
  }),
  'remote.storage.endpoint': string(null, {
    nonEmpty: true,
    doc: 'URL of an S3-compatible service. If unset, Amazon S3 is used.',
  }),
  'remote.storage.addressing.style': string('auto', {
    oneOf: ['auto', 'path', 'virtual'],
    doc: 'Whether requests name the bucket in the path or in the host name.',
  }),
  'remote.storage.sse': string(null, {
    oneOf: ['AES256', 'aws:kms', 'aws:kms:dsse'],
    doc: "Server-side encryption that each upload requests. If unset, the bucket's default encryption applies.",
  }),
  'remote.storage.sse.kms.key.id': string(null, {
    nonEmpty: true,
    doc: "ID or ARN of the KMS key for remote.storage.sse. If unset, the store's default key is used.",
  }),
  'remote.storage.request.timeout.ms': int(5000, {
    min: 1,
    max: 3_600_000,
    doc: 'Time without progress after which a request to the bucket is retried.',
  }),
  'remote.storage.region': string(null, {
    nonEmpty: true,
    doc: "Region of the bucket. If unset, it comes from the AWS SDK's environment variables and files.",
  }),
  'remote.history.ms': long(86_400_000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'How far back a restore can go. Deleted records stay in the bucket for this long.',
  }),
  'remote.tail.interval.ms': int(5000, {
    min: 10,
    doc: 'How often new records and metadata changes are backed up to remote storage.',
  }),
  'remote.gc.delay.ms': int(3_600_000, {
    min: 10,
    update: 'cluster-wide',
    doc: 'Time between garbage collections in the bucket. Objects also outlast remote.history.ms by this time.',
  }),
  'remote.segment.max.age.ms': long(3_600_000, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Age at which the active segment of a tiered partition is sealed and uploaded, even if it is idle.',
  }),
  'remote.compacted.upload.interval.ms': long(3_600_000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Minimum time between the uploads of a whole compacted partition that follow a cleaning.',
  }),
  'remote.upload.check.interval.ms': long(1000, {
    min: 1,
    internal: true,
    doc: 'Interval at which a broker checks for segments to seal and upload.',
  }),
  'log.local.retention.bytes': long(-2, {
    min: -2,
    update: 'cluster-wide',
    doc: 'Default for the topic setting local.retention.bytes.',
  }),
  'log.local.retention.ms': long(-2, {
    min: -2,
    update: 'cluster-wide',
    doc: 'Default for the topic setting local.retention.ms.',
  }),
  'log.remote.copy.lag.bytes': long(-1, { min: -1, update: 'cluster-wide', doc }),
  'log.remote.copy.lag.ms': long(0, { min: -1, update: 'cluster-wide', doc }),
  'remote.fetch.cache.bytes': long(64 * 1024 * 1024, {
    min: 1024 * 1024,
    doc: 'Memory for records that consumers read from the bucket, including read-ahead and downloads in flight.',
  }),
  'remote.fetch.max.wait.ms': int(500, { min: 1, update: 'cluster-wide', doc }),
  'remote.list.offsets.request.timeout.ms': long(30_000, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Maximum time that a timestamp lookup waits for the bucket. A request can set a shorter timeout.',
  }),
  'remote.log.index.file.cache.total.size.bytes': long(1_073_741_824, {
    min: 1,
    update: 'cluster-wide',
    doc,
  }),
  'remote.log.index.file.cache.ttl.ms': long(900_000, { min: -1, internal: true, doc }),
  'remote.log.manager.copier.thread.pool.size': int(10, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Number of partitions that one broker uploads concurrently.',
  }),
  'remote.log.manager.copy.max.bytes.per.second': long(longMax, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Maximum rate at which one broker uploads records, in segments and in tails.',
  }),
  'remote.log.manager.copy.quota.window.num': int(11, { min: 1, doc }),
  'remote.log.manager.copy.quota.window.size.seconds': int(1, { min: 1, doc }),
  'remote.log.manager.expiration.thread.pool.size': int(10, { min: 1, update: 'cluster-wide', doc }),
  'remote.log.manager.fetch.max.bytes.per.second': long(longMax, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Maximum rate at which one broker downloads records for consumers.',
  }),
  'remote.log.manager.fetch.quota.window.num': int(11, { min: 1, doc }),
  'remote.log.manager.fetch.quota.window.size.seconds': int(1, { min: 1, doc }),
  'remote.log.manager.follower.thread.pool.size': int(2, { min: 1, update: 'cluster-wide', doc }),
  'remote.log.manager.task.interval.ms': long(30_000, { min: 1, doc }),
  'remote.log.manager.task.retry.backoff.max.ms': long(30_000, { min: 1, internal: true, doc }),
  'remote.log.manager.task.retry.backoff.ms': long(500, { min: 1, internal: true, doc }),
  'remote.log.manager.task.retry.jitter': double(0.2, { min: 0, max: 0.5, internal: true, doc }),
  'remote.log.manager.thread.pool.size': int(2, { min: 1, doc }),
  'remote.log.metadata.custom.metadata.max.bytes': int(128, { min: 0, doc }),
  'remote.log.metadata.manager.class.name': string(
    'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager',
    { nonEmpty: true, doc },
  ),
  'remote.log.metadata.manager.class.path': string(null, { doc }),
  'remote.log.metadata.manager.impl.prefix': string('rlmm.config.', { nonEmpty: true, doc }),
  'remote.log.metadata.manager.listener.name': string(null, { nonEmpty: true, doc }),
  'remote.log.reader.max.pending.tasks': int(100, { min: 1, doc }),
  'remote.log.reader.threads': int(10, { min: 1, update: 'cluster-wide', doc }),
  'remote.log.storage.manager.class.name': string(null, { nonEmpty: true, doc }),
  'remote.log.storage.manager.class.path': string(null, { doc }),
  'remote.log.storage.manager.impl.prefix': string('rsm.config.', { nonEmpty: true, doc }),
  'remote.log.storage.system.enable': boolean(false, { doc }),
};
