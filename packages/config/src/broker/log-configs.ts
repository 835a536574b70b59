/**
 * Settings for partition logs and the log cleaner (Kafka: the server part of LogConfig, and CleanerConfig). Most of
 * them are defaults for topic settings, and topic-configs.ts lists them as synonyms of those topic settings.
 */
import { boolean, className, double, doubleMax, int, list, long, longMax, string } from '../config-spec.ts';

export const logConfigs = {
  'alter.config.policy.class.name': className(null, {
    doc: 'Java plugin that validates configuration changes. Not supported.',
  }),
  'auto.create.topics.enable': boolean(true, {
    doc: 'Whether a topic is created automatically when a client requests its metadata.',
  }),
  'cordoned.log.dirs': list([], { update: 'per-broker', doc: 'Log directories in which no new replicas are placed.' }),
  'create.topic.policy.class.name': className(null, {
    doc: 'Java plugin that validates topic creation. Not supported.',
  }),
  'log.cleanup.policy': list(['delete'], {
    oneOf: ['compact', 'delete'],
    update: 'cluster-wide',
    doc: 'Default cleanup policy: "delete" removes old segments, and "compact" keeps the latest value per key.',
  }),
  'log.dir': list(['/tmp/kafka-logs'], {
    doc: 'Directory for partition data, used if log.dirs is not set.',
  }),
  'log.dir.failure.timeout.ms': long(30_000, {
    min: 1,
    doc: 'Time after which a broker that cannot report a failed log directory shuts down. Ignored.',
  }),
  'log.dirs': list(null, { doc: 'Directories for partition data.' }),
  'log.flush.interval.messages': long(longMax, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Number of appended records after which a log is flushed to disk.',
  }),
  'log.flush.interval.ms': long(null, {
    update: 'cluster-wide',
    doc: 'Time after which appended records are flushed to disk.',
  }),
  'log.flush.offset.checkpoint.interval.ms': int(60_000, {
    min: 0,
    doc: 'Interval at which growing logs are synced and checkpointed, which limits what crash recovery reads.',
  }),
  'log.flush.scheduler.interval.ms': long(longMax, {
    doc: 'Interval between checks for logs that need to be flushed.',
  }),
  'log.flush.start.offset.checkpoint.interval.ms': int(60_000, {
    min: 0,
    doc: 'Interval at which log start offsets are checkpointed. Ignored.',
  }),
  'log.index.interval.bytes': int(4096, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Number of log bytes between two offset index entries.',
  }),
  'log.index.size.max.bytes': int(10_485_760, {
    min: 4,
    update: 'cluster-wide',
    doc: "Maximum size of a segment's index file.",
  }),
  'log.initial.task.delay.ms': long(30_000, {
    min: 0,
    internal: true,
    doc: 'Delay after startup before background log tasks begin.',
  }),
  'log.message.timestamp.after.max.ms': long(3_600_000, {
    min: 0,
    update: 'cluster-wide',
    doc: "Maximum time by which a record's timestamp may be later than the broker's clock.",
  }),
  'log.message.timestamp.before.max.ms': long(longMax, {
    min: 0,
    update: 'cluster-wide',
    doc: "Maximum time by which a record's timestamp may be earlier than the broker's clock.",
  }),
  'log.message.timestamp.type': string('CreateTime', {
    oneOf: ['CreateTime', 'LogAppendTime'],
    update: 'cluster-wide',
    doc: 'Source of record timestamps: the producer (CreateTime) or the broker (LogAppendTime).',
  }),
  'log.preallocate': boolean(false, {
    update: 'cluster-wide',
    doc: 'Whether segment files are preallocated. Ignored: files grow as they are written.',
  }),
  'log.retention.auto.enable': boolean(false, {
    update: 'cluster-wide',
    internal: true,
    doc: 'Set by a restore until log.retention.ms is set. The stored value then counts as the default.',
  }),
  'log.retention.bytes': long(-1, {
    update: 'cluster-wide',
    doc: 'Partition size above which the oldest segments are deleted; -1 means no limit.',
  }),
  'log.retention.check.interval.ms': long(300_000, {
    min: 1,
    doc: 'Interval between checks for segments that exceed the retention limits.',
  }),
  'log.retention.hours': int(168, { doc: 'Retention time of log segments, in hours.' }),
  'log.retention.minutes': int(null, {
    doc: 'Retention time of log segments, in minutes. Overrides log.retention.hours.',
  }),
  'log.retention.ms': long(null, {
    update: 'cluster-wide',
    doc: 'Retention time of log segments; -1 means no limit. Overrides the minutes and hours settings.',
  }),
  'log.roll.hours': int(168, {
    min: 1,
    doc: 'Age at which the active segment is rolled, in hours.',
  }),
  'log.roll.jitter.hours': int(0, {
    min: 0,
    doc: 'Maximum random jitter subtracted from the segment roll time, in hours.',
  }),
  'log.roll.jitter.ms': long(null, {
    update: 'cluster-wide',
    doc: 'Maximum random jitter subtracted from the segment roll time. Overrides log.roll.jitter.hours.',
  }),
  'log.roll.ms': long(null, {
    update: 'cluster-wide',
    doc: 'Age at which the active segment is rolled. Overrides log.roll.hours.',
  }),
  'log.segment.bytes': int(1_073_741_824, {
    min: 1_048_576,
    update: 'cluster-wide',
    doc: 'Size at which the active segment is rolled.',
  }),
  'log.segment.delete.delay.ms': long(60_000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Delay before the files of a deleted segment are removed from disk.',
  }),
  'min.insync.replicas': int(1, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Minimum number of in-sync replicas required to accept a write with acks=all.',
  }),
  'num.partitions': int(1, { min: 1, doc: 'Default partition count for new topics.' }),
  'num.recovery.threads.per.data.dir': int(2, {
    min: 1,
    doc: 'Number of logs per log directory that are recovered concurrently at startup.',
  }),
  'log.cleaner.backoff.ms': long(15_000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Time the log cleaner sleeps when no log needs compaction.',
  }),
  'log.cleaner.dedupe.buffer.size': long(134_217_728, {
    update: 'cluster-wide',
    doc: 'Memory for the offset map that the log cleaner uses to deduplicate keys.',
  }),
  'log.cleaner.delete.retention.ms': long(86_400_000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Time for which tombstones are retained in a compacted topic.',
  }),
  'log.cleaner.enable': boolean(true, { doc: 'Whether the log cleaner runs. Without it, no topic is compacted.' }),
  'log.cleaner.io.buffer.load.factor': double(0.9, {
    min: 0.01,
    max: 1,
    update: 'cluster-wide',
    doc: "Maximum load factor of the log cleaner's offset map.",
  }),
  'log.cleaner.io.buffer.size': int(524_288, {
    min: 0,
    update: 'cluster-wide',
    doc: "Size of the log cleaner's I/O buffer.",
  }),
  'log.cleaner.io.max.bytes.per.second': double(doubleMax, {
    min: 1,
    or: [-1],
    update: 'cluster-wide',
    doc: "Throttle on the log cleaner's combined read and write rate; -1 means no limit.",
  }),
  'log.cleaner.max.compaction.lag.ms': long(longMax, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Age at which a record is compacted, even in an idle log. By default, there is no such deadline.',
  }),
  'log.cleaner.min.cleanable.ratio': double(0.5, {
    min: 0,
    max: 1,
    update: 'cluster-wide',
    doc: 'Fraction of a log that must be uncompacted before the log is compacted.',
  }),
  'log.cleaner.min.compaction.lag.ms': long(0, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Minimum time before a record becomes eligible for compaction.',
  }),
  'log.cleaner.threads': int(1, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Number of log cleaner threads. Ignored: compaction runs in time slices on the event loop.',
  }),
};
