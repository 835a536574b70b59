/**
 * Settings for classic groups, the group coordinator and `__consumer_offsets` (Kafka: GroupCoordinatorConfig). As in
 * Kafka, the compression codec is given as a number.
 */
import { int, intMax, list, long, short } from '../config-spec.ts';

export const groupCoordinatorConfigs = {
  'group.coordinator.append.linger.ms': int(-1, {
    min: -1,
    doc: 'Time the coordinator batches records before appending them; -1 selects it adaptively.',
  }),
  'group.coordinator.background.threads': int(2, {
    min: 1,
    doc: 'Number of background threads. Ignored: Tidelog runs on a single event loop.',
  }),
  'group.coordinator.cached.buffer.max.bytes': int(1_048_588, {
    min: 524_288,
    update: 'cluster-wide',
    doc: 'Maximum size of the write buffers that the coordinator caches. Ignored.',
  }),
  'group.coordinator.rebalance.protocols': list(['classic', 'consumer', 'streams'], {
    oneOf: ['consumer', 'classic', 'share', 'streams'],
    doc: 'Group rebalance protocols that the coordinator enables.',
  }),
  'group.coordinator.threads': int(4, {
    min: 1,
    doc: 'Number of coordinator threads. Ignored: Tidelog runs on a single event loop.',
  }),
  'group.initial.rebalance.delay.ms': int(3000, {
    doc: 'Time the coordinator waits for more members before the first rebalance of a group.',
  }),
  'group.max.session.timeout.ms': int(1_800_000, {
    doc: 'Maximum session timeout that a member of a classic group may request.',
  }),
  'group.max.size': int(intMax, { min: 1, doc: 'Maximum number of members in a classic group.' }),
  'group.min.session.timeout.ms': int(6000, {
    doc: 'Minimum session timeout that a member of a classic group may request.',
  }),
  'offset.metadata.max.bytes': int(4096, {
    doc: 'Maximum size of the metadata string in an offset commit.',
  }),
  'offsets.commit.timeout.ms': int(5000, {
    min: 1,
    doc: 'Time an offset commit waits for replication before it fails.',
  }),
  'offsets.load.buffer.size': int(5_242_880, {
    min: 1,
    doc: 'Number of bytes per read when the coordinator loads group state.',
  }),
  'offsets.retention.check.interval.ms': long(600_000, {
    min: 1,
    doc: 'Interval between checks for expired offsets.',
  }),
  'offsets.retention.minutes': int(10_080, {
    min: 1,
    doc: 'Retention of the offsets of an empty group. If unset, they are kept until memory is needed.',
  }),
  'offsets.topic.compression.codec': int(0, {
    min: 0,
    max: 4,
    doc: 'Compression codec of __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  }),
  'offsets.topic.num.partitions': int(50, {
    min: 1,
    doc: 'Partition count of __consumer_offsets.',
  }),
  'offsets.topic.replication.factor': short(3, {
    min: 1,
    doc: 'Replication factor of __consumer_offsets.',
  }),
  'offsets.topic.segment.bytes': int(4_194_304, {
    min: 1_048_576,
    doc: 'Segment size of __consumer_offsets.',
  }),
};
