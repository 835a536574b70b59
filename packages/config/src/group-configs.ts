/**
 * Group settings (Kafka: GroupConfig), each with the broker key that supplies its default. config-validation.ts checks
 * the values against the broker's min and max settings.
 */
import { boolean, int, list, long, string, synonym } from './config-spec.ts';

export const groupSpecs = {
  'consumer.assignment.interval.ms': int(1000, {
    min: 0,
    synonyms: [synonym('group.consumer.assignment.interval.ms')],
    doc: 'Minimum time between two assignment computations for the group.',
  }),
  'consumer.assignor.offload.enable': boolean(true, {
    synonyms: [synonym('group.consumer.assignor.offload.enable')],
    internal: true,
    doc: 'Whether assignments are computed in a background thread. Ignored.',
  }),
  'consumer.heartbeat.interval.ms': int(5000, {
    min: 1,
    synonyms: [synonym('group.consumer.heartbeat.interval.ms')],
    doc: 'Heartbeat interval for members of the group.',
  }),
  'consumer.session.timeout.ms': int(45_000, {
    min: 1,
    synonyms: [synonym('group.consumer.session.timeout.ms')],
    doc: 'Time without a heartbeat after which a member is removed from the group.',
  }),
  'errors.deadletterqueue.copy.record.enable': boolean(true, {
    doc: 'Whether a dead letter contains the key, value and headers of the original record.',
  }),
  'errors.deadletterqueue.topic.name': string('', {
    doc: 'Topic that receives the records that a share group rejects or fails to process.',
  }),
  'share.assignment.interval.ms': int(1000, {
    min: 0,
    synonyms: [synonym('group.share.assignment.interval.ms')],
    doc: 'Minimum time between two assignment computations for the group.',
  }),
  'share.assignor.offload.enable': boolean(true, {
    synonyms: [synonym('group.share.assignor.offload.enable')],
    internal: true,
    doc: 'Whether assignments are computed in a background thread. Ignored.',
  }),
  'share.auto.offset.reset': string('latest', {
    validator: { kind: 'offsetReset' },
    doc: 'Position at which a share group starts to consume a partition.',
  }),
  'share.delivery.count.limit': int(5, {
    min: 2,
    synonyms: [synonym('group.share.delivery.count.limit')],
    doc: 'Maximum deliveries of a record. If unset, it applies only with copies in a dead-letter topic.',
  }),
  'share.heartbeat.interval.ms': int(5000, {
    min: 1,
    synonyms: [synonym('group.share.heartbeat.interval.ms')],
    doc: 'Heartbeat interval for members of the group.',
  }),
  'share.isolation.level': string('read_committed', {
    oneOf: ['read_committed', 'read_uncommitted'],
    doc: 'Whether records of open or aborted transactions are delivered to the share group.',
  }),
  'share.partition.max.record.locks': int(2000, {
    min: 100,
    synonyms: [synonym('group.share.partition.max.record.locks')],
    doc: 'Maximum number of acquired records per share-partition.',
  }),
  'share.record.lock.duration.ms': int(30_000, {
    min: 1000,
    synonyms: [synonym('group.share.record.lock.duration.ms')],
    doc: 'Time for which a record stays locked for the share consumer that acquired it.',
  }),
  'share.renew.acknowledge.enable': boolean(true, { doc: 'Whether a share consumer may renew its lock on a record.' }),
  'share.retry.backoff.max.ms': long(3_600_000, {
    min: 0,
    doc: 'Maximum time before a released record is delivered again.',
  }),
  'share.retry.backoff.ms': long(1000, {
    min: 0,
    doc: 'Time before a released record is delivered again. It doubles with each delivery.',
  }),
  'share.session.timeout.ms': int(45_000, {
    min: 1,
    synonyms: [synonym('group.share.session.timeout.ms')],
    doc: 'Time without a heartbeat after which a member is removed from the group.',
  }),
  'streams.acceptable.recovery.lag': long(10_000, {
    min: 0,
    synonyms: [synonym('group.streams.acceptable.recovery.lag')],
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
  'streams.assignment.interval.ms': int(1000, {
    min: 0,
    synonyms: [synonym('group.streams.assignment.interval.ms')],
    doc: 'Minimum time between two assignment computations for the group.',
  }),
  'streams.assignor.name': string(null, { doc: 'Server-side assignor for the streams group.' }),
  'streams.assignor.offload.enable': boolean(true, {
    synonyms: [synonym('group.streams.assignor.offload.enable')],
    internal: true,
    doc: 'Whether assignments are computed in a background thread. Ignored.',
  }),
  'streams.heartbeat.interval.ms': int(5000, {
    min: 1,
    synonyms: [synonym('group.streams.heartbeat.interval.ms')],
    doc: 'Heartbeat interval for members of the group.',
  }),
  'streams.initial.rebalance.delay.ms': int(3000, {
    min: 0,
    synonyms: [synonym('group.streams.initial.rebalance.delay.ms')],
    doc: 'Time the coordinator waits for more members before the first assignment of a streams group.',
  }),
  'streams.num.standby.replicas': int(0, {
    min: 0,
    synonyms: [synonym('group.streams.num.standby.replicas')],
    doc: 'Number of standby replicas per task in a streams group.',
  }),
  'streams.num.warmup.replicas': int(2, {
    min: 0,
    synonyms: [synonym('group.streams.num.warmup.replicas')],
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
  'streams.rack.aware.assignment.tags': list([], {
    synonyms: [synonym('group.streams.rack.aware.assignment.tags')],
    doc: 'Client tags used for rack-aware placement of standby tasks.',
  }),
  'streams.session.timeout.ms': int(45_000, {
    min: 1,
    synonyms: [synonym('group.streams.session.timeout.ms')],
    doc: 'Time without a heartbeat after which a member is removed from the group.',
  }),
  'streams.task.offset.interval.ms': int(60_000, {
    min: 1,
    synonyms: [synonym('group.streams.task.offset.interval.ms')],
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
};
