/**
 * Settings for share partitions and the share coordinator (Kafka: ShareGroupConfig, ShareCoordinatorConfig; KIP-932).
 * The min and max settings limit the values that an individual group may configure (see group-configs.ts).
 */
import { boolean, int, short, string } from '../config-spec.ts';

export const shareConfigs = {
  'errors.deadletterqueue.auto.create.topics.enable': boolean(false, {
    update: 'cluster-wide',
    doc: 'Whether the broker creates the dead-letter topic of a share group if it is missing.',
  }),
  'errors.deadletterqueue.topic.name.prefix': string('dlq.', {
    update: 'cluster-wide',
    doc: 'Prefix that the name of a dead-letter topic must have. If empty, any name is allowed.',
  }),
  'group.share.delivery.count.limit': int(5, {
    min: 2,
    max: 10,
    doc: 'Maximum deliveries of a record. If unset, it applies only with copies in a dead-letter topic.',
  }),
  'group.share.dlq.manager.class.name': string('org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager', {
    internal: true,
    doc: 'Java plugin that writes dead letters. Ignored.',
  }),
  'group.share.max.delivery.count.limit': int(10, {
    min: 5,
    max: 25,
    doc: 'Maximum delivery count limit that a share group may configure.',
  }),
  'group.share.max.partition.max.record.locks': int(4000, {
    min: 2000,
    max: 10_000,
    doc: 'Maximum record lock limit that a share group may configure.',
  }),
  'group.share.max.record.lock.duration.ms': int(60_000, {
    min: 30_000,
    max: 3_600_000,
    doc: 'Maximum record lock duration that a share group may configure.',
  }),
  'group.share.max.share.sessions': int(2000, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Maximum number of share sessions per broker.',
  }),
  'group.share.min.delivery.count.limit': int(2, {
    min: 2,
    max: 5,
    doc: 'Minimum delivery count limit that a share group may configure.',
  }),
  'group.share.min.partition.max.record.locks': int(100, {
    min: 100,
    max: 2000,
    doc: 'Minimum record lock limit that a share group may configure.',
  }),
  'group.share.min.record.lock.duration.ms': int(15_000, {
    min: 1000,
    max: 30_000,
    doc: 'Minimum record lock duration that a share group may configure.',
  }),
  'group.share.partition.max.record.locks': int(2000, {
    min: 100,
    max: 10_000,
    doc: 'Maximum number of acquired records per share-partition.',
  }),
  'group.share.persister.class.name': string('org.apache.kafka.server.share.persister.DefaultStatePersister', {
    internal: true,
    doc: 'Java plugin that persists share group state. Ignored.',
  }),
  'group.share.record.lock.duration.ms': int(30_000, {
    min: 1000,
    max: 3_600_000,
    doc: 'Time for which a record stays locked for the share consumer that acquired it.',
  }),
  'share.fetch.purgatory.purge.interval.requests': int(1000, {
    doc: "Purge interval of Kafka's queue of delayed requests. Ignored because Tidelog does not need it.",
  }),
  'share.coordinator.append.linger.ms': int(-1, {
    min: -1,
    doc: 'Time the coordinator batches records before appending them; -1 selects it adaptively.',
  }),
  'share.coordinator.cached.buffer.max.bytes': int(1_048_588, {
    min: 524_288,
    update: 'cluster-wide',
    doc: 'Maximum size of the write buffers that the coordinator caches. Ignored.',
  }),
  'share.coordinator.cold.partition.snapshot.interval.ms': int(300_000, {
    min: 1,
    internal: true,
    doc: 'Interval at which snapshots of idle share partitions are written.',
  }),
  'share.coordinator.load.buffer.size': int(5_242_880, {
    min: 1,
    doc: 'Number of bytes per read when the coordinator loads share group state.',
  }),
  'share.coordinator.snapshot.update.records.per.snapshot': int(500, {
    min: 0,
    max: 500,
    doc: 'Number of update records after which a snapshot is written. Large states take more.',
  }),
  'share.coordinator.state.topic.compression.codec': int(0, {
    doc: 'Compression codec of the share state topic: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  }),
  'share.coordinator.state.topic.min.isr': short(2, {
    min: 1,
    doc: 'min.insync.replicas of the share state topic.',
  }),
  'share.coordinator.state.topic.num.partitions': int(50, {
    min: 1,
    doc: 'Partition count of the share state topic.',
  }),
  'share.coordinator.state.topic.prune.interval.ms': int(300_000, {
    min: 1,
    internal: true,
    doc: 'Interval at which obsolete records are pruned from the share state topic.',
  }),
  'share.coordinator.state.topic.replication.factor': short(3, {
    min: 1,
    doc: 'Replication factor of the share state topic.',
  }),
  'share.coordinator.state.topic.segment.bytes': int(16_777_216, {
    min: 1_048_576,
    doc: 'Segment size of the share state topic.',
  }),
  'share.coordinator.threads': int(1, {
    min: 1,
    doc: 'Number of coordinator threads. Ignored: Tidelog runs on a single event loop.',
  }),
  'share.coordinator.write.timeout.ms': int(5000, {
    min: 1,
    doc: 'Time a write of share group state waits for replication before it fails.',
  }),
};
