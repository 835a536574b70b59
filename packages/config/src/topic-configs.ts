/**
 * Topic settings (Kafka: LogConfig), each with the broker keys that supply its default, in order of precedence.
 *
 * `flush.before.ack` and `retention.waits.*` are specific to Tidelog. With `flush.before.ack`, every replica flushes a
 * record to disk before acknowledging it.
 */
import { arrayMax, boolean, double, int, list, long, longMax, string, synonym } from './config-spec.ts';

const minute = 60_000;
const hour = 60 * minute;

export const topicSpecs = {
  'cleanup.policy': list(['delete'], {
    oneOf: ['compact', 'delete'],
    synonyms: [synonym('log.cleanup.policy')],
    doc: '"delete" removes old segments, "compact" keeps the latest value per key, and "" keeps everything.',
  }),
  'compression.gzip.level': int(-1, {
    min: 1,
    max: 9,
    or: [-1],
    synonyms: [synonym('compression.gzip.level')],
    doc: 'Compression level used when the broker compresses with gzip.',
  }),
  'compression.lz4.level': int(9, {
    min: 1,
    max: 17,
    synonyms: [synonym('compression.lz4.level')],
    doc: 'Compression level used when the broker compresses with lz4.',
  }),
  'compression.type': string('producer', {
    oneOf: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    synonyms: [synonym('compression.type')],
    doc: 'Compression codec of stored batches. The value "producer" keeps the codec that the producer used.',
  }),
  'compression.zstd.level': int(3, {
    min: -131_072,
    max: 22,
    synonyms: [synonym('compression.zstd.level')],
    doc: 'Compression level used when the broker compresses with zstd.',
  }),
  'delete.retention.ms': long(86_400_000, {
    min: 0,
    synonyms: [synonym('log.cleaner.delete.retention.ms')],
    doc: 'Time for which tombstones are retained in a compacted topic.',
  }),
  'errors.deadletterqueue.group.enable': boolean(false, {
    doc: 'Whether share groups may use this topic as their dead-letter topic.',
  }),
  'file.delete.delay.ms': long(60_000, {
    min: 0,
    synonyms: [synonym('log.segment.delete.delay.ms')],
    doc: 'Delay before the files of a deleted segment are removed from disk.',
  }),
  'flush.before.ack': boolean(true, {
    synonyms: [synonym('log.flush.before.ack')],
    doc: 'Whether records are flushed to disk (fsync) before they are acknowledged.',
  }),
  'flush.messages': long(longMax, {
    min: 1,
    synonyms: [synonym('log.flush.interval.messages')],
    doc: 'Number of appended records after which a log is flushed to disk.',
  }),
  'flush.ms': long(longMax, {
    min: 0,
    synonyms: [synonym('log.flush.interval.ms'), synonym('log.flush.scheduler.interval.ms')],
    doc: 'Time after which appended records are flushed to disk.',
  }),
  'follower.replication.throttled.replicas': list([], {
    validator: { kind: 'throttledReplicas' },
    doc: 'Replicas whose inbound replication is throttled, as a list of partition:broker or *.',
  }),
  'index.interval.bytes': int(4096, {
    min: 0,
    synonyms: [synonym('log.index.interval.bytes')],
    doc: 'Number of log bytes between two offset index entries.',
  }),
  'internal.segment.bytes': int(null, {
    internal: true,
    doc: 'Overrides segment.bytes without enforcing its minimum. Intended for tests.',
  }),
  'job.queue.enable': boolean(false, {
    doc: 'Whether the topic is a job queue. It can be set only at creation, with cleanup.policy=compact.',
  }),
  'leader.replication.throttled.replicas': list([], {
    validator: { kind: 'throttledReplicas' },
    doc: 'Replicas whose outbound replication is throttled, as a list of partition:broker or *.',
  }),
  'local.retention.bytes': long(-2, {
    min: -2,
    synonyms: [synonym('log.local.retention.bytes')],
    doc: 'Local size above which uploaded segments are deleted from disk; -2 means retention.bytes.',
  }),
  'local.retention.ms': long(-2, {
    min: -2,
    synonyms: [synonym('log.local.retention.ms')],
    doc: 'Age after which uploaded segments are deleted from disk; -2 means retention.ms.',
  }),
  'max.compaction.lag.ms': long(longMax, {
    min: 1,
    synonyms: [synonym('log.cleaner.max.compaction.lag.ms')],
    doc: 'Age at which a record is compacted, even in an idle log. By default, there is no such deadline.',
  }),
  'max.decompressed.message.bytes': int(arrayMax, {
    min: 1,
    max: arrayMax,
    synonyms: [synonym('max.decompressed.message.bytes')],
    doc: "Maximum size of a record after decompression. The broker's limit applies if it is lower.",
  }),
  'max.message.bytes': int(1_048_588, {
    min: 0,
    synonyms: [synonym('message.max.bytes')],
    doc: 'Maximum size of a record batch, after compression.',
  }),
  'message.offset.gaps.enable': boolean(false, {
    doc: 'Whether producers may skip offsets, which the mirror does to preserve the offsets of its source.',
  }),
  'message.timestamp.after.max.ms': long(3_600_000, {
    min: 0,
    synonyms: [synonym('log.message.timestamp.after.max.ms')],
    doc: "Maximum time by which a record's timestamp may be later than the broker's clock.",
  }),
  'message.timestamp.before.max.ms': long(longMax, {
    min: 0,
    synonyms: [synonym('log.message.timestamp.before.max.ms')],
    doc: "Maximum time by which a record's timestamp may be earlier than the broker's clock.",
  }),
  'message.timestamp.type': string('CreateTime', {
    oneOf: ['CreateTime', 'LogAppendTime'],
    synonyms: [synonym('log.message.timestamp.type')],
    doc: 'Source of record timestamps: the producer (CreateTime) or the broker (LogAppendTime).',
  }),
  'min.cleanable.dirty.ratio': double(0.5, {
    min: 0,
    max: 1,
    synonyms: [synonym('log.cleaner.min.cleanable.ratio')],
    doc: 'Fraction of a log that must be uncompacted before the log is compacted.',
  }),
  'min.compaction.lag.ms': long(0, {
    min: 0,
    synonyms: [synonym('log.cleaner.min.compaction.lag.ms')],
    doc: 'Minimum time before a record becomes eligible for compaction.',
  }),
  'min.insync.replicas': int(1, {
    min: 1,
    synonyms: [synonym('min.insync.replicas')],
    doc: 'Minimum number of in-sync replicas required to accept a write with acks=all.',
  }),
  preallocate: boolean(false, {
    synonyms: [synonym('log.preallocate')],
    doc: 'Whether segment files are preallocated. Ignored: files grow as they are written.',
  }),
  'remote.copy.lag.bytes': long(-1, {
    min: -1,
    synonyms: [synonym('log.remote.copy.lag.bytes')],
    doc: 'Ignored: a segment is uploaded as soon as it is sealed.',
  }),
  'remote.copy.lag.ms': long(0, {
    min: -1,
    synonyms: [synonym('log.remote.copy.lag.ms')],
    doc: 'Ignored: a segment is uploaded as soon as it is sealed.',
  }),
  'remote.log.copy.disable': boolean(false, {
    doc: 'Whether to stop uploading. The records in remote storage remain readable.',
  }),
  'remote.log.delete.on.disable': boolean(false, {
    doc: 'Whether remote.storage.enable may be set to false, which deletes the remote records.',
  }),
  'remote.storage.enable': boolean(false, {
    doc: 'Whether the topic uses tiered storage. With remote.storage.url, it is set to true for new topics.',
  }),
  'retention.bytes': long(-1, {
    synonyms: [synonym('log.retention.bytes')],
    doc: 'Partition size above which the oldest segments are deleted; -1 means no limit.',
  }),
  'retention.ms': long(604_800_000, {
    min: -1,
    synonyms: [
      synonym('log.retention.ms'),
      synonym('log.retention.minutes', minute),
      synonym('log.retention.hours', hour),
    ],
    doc: 'Retention time of log segments; -1 means no limit.',
  }),
  'retention.waits.for.groups': list([], {
    doc: 'Groups whose unconsumed records are kept beyond retention.ms and retention.bytes.',
  }),
  'retention.waits.max.bytes': long(10_737_418_240, {
    min: 0,
    doc: 'Maximum number of extra bytes that a partition retains for retention.waits.for.groups.',
  }),
  'segment.bytes': int(1_073_741_824, {
    min: 1_048_576,
    synonyms: [synonym('log.segment.bytes')],
    doc: 'Size at which the active segment is rolled.',
  }),
  'segment.index.bytes': int(10_485_760, {
    min: 4,
    synonyms: [synonym('log.index.size.max.bytes')],
    doc: "Maximum size of a segment's index file.",
  }),
  'segment.jitter.ms': long(0, {
    min: 0,
    synonyms: [synonym('log.roll.jitter.ms'), synonym('log.roll.jitter.hours', hour)],
    doc: 'Maximum random jitter subtracted from the segment roll time.',
  }),
  'segment.ms': long(604_800_000, {
    min: 1,
    synonyms: [synonym('log.roll.ms'), synonym('log.roll.hours', hour)],
    doc: 'Age at which the active segment is rolled.',
  }),
  'unclean.leader.election.enable': boolean(false, {
    synonyms: [synonym('unclean.leader.election.enable')],
    doc: 'Whether a replica outside the ISR may be elected leader as a last resort. Can lose data.',
  }),
};
