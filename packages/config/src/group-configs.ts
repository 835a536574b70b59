/**
 * Keys of groups (Kafka: GroupConfig), each with the broker key that supplies its default.
 *
 * A value must lie within the min and max keys of the broker: config-validation.ts.
 */
import { boolean, int, list, long, string, synonym } from './config-spec.ts';

export const groupSpecs = {
  'consumer.assignment.interval.ms': int(1000, {
    min: 0,
    synonyms: [synonym('group.consumer.assignment.interval.ms')],
    doc: 'The least time between two assignments.',
  }),
  'consumer.assignor.offload.enable': boolean(true, {
    synonyms: [synonym('group.consumer.assignor.offload.enable')],
    internal: true,
    doc: 'Assignments are computed on the event loop here.',
  }),
  'consumer.heartbeat.interval.ms': int(5000, {
    min: 1,
    synonyms: [synonym('group.consumer.heartbeat.interval.ms')],
    doc: 'Heartbeat interval of the members.',
  }),
  'consumer.session.timeout.ms': int(45_000, {
    min: 1,
    synonyms: [synonym('group.consumer.session.timeout.ms')],
    doc: 'A member silent for this long is removed.',
  }),
  'errors.deadletterqueue.copy.record.enable': boolean(false, {
    doc: 'Part of dead-letter topics of share groups, which are not offered.',
  }),
  'errors.deadletterqueue.topic.name': string('', {
    doc: 'Part of dead-letter topics of share groups, which are not offered.',
  }),
  'share.assignment.interval.ms': int(1000, {
    min: 0,
    synonyms: [synonym('group.share.assignment.interval.ms')],
    doc: 'The least time between two assignments.',
  }),
  'share.assignor.offload.enable': boolean(true, {
    synonyms: [synonym('group.share.assignor.offload.enable')],
    internal: true,
    doc: 'Assignments are computed on the event loop here.',
  }),
  'share.auto.offset.reset': string('latest', {
    validator: { kind: 'offsetReset' },
    doc: 'Where a share group begins to read.',
  }),
  'share.delivery.count.limit': int(5, {
    min: 2,
    synonyms: [synonym('group.share.delivery.count.limit')],
    doc: 'How often a record is delivered at most.',
  }),
  'share.heartbeat.interval.ms': int(5000, {
    min: 1,
    synonyms: [synonym('group.share.heartbeat.interval.ms')],
    doc: 'Heartbeat interval of the members.',
  }),
  'share.isolation.level': string('read_uncommitted', {
    oneOf: ['read_committed', 'read_uncommitted'],
    doc: 'Whether records of open or aborted transactions are delivered.',
  }),
  'share.partition.max.record.locks': int(2000, {
    min: 100,
    synonyms: [synonym('group.share.partition.max.record.locks')],
    doc: 'Records of a partition that may be in flight.',
  }),
  'share.record.lock.duration.ms': int(30_000, {
    min: 1000,
    synonyms: [synonym('group.share.record.lock.duration.ms')],
    doc: 'How long a record is locked for the consumer that got it.',
  }),
  'share.renew.acknowledge.enable': boolean(true, { doc: 'Whether a consumer may extend its lock.' }),
  'share.session.timeout.ms': int(45_000, {
    min: 1,
    synonyms: [synonym('group.share.session.timeout.ms')],
    doc: 'A member silent for this long is removed.',
  }),
  'streams.acceptable.recovery.lag': long(10_000, {
    min: 0,
    synonyms: [synonym('group.streams.acceptable.recovery.lag')],
    internal: true,
    doc: 'Part of warm-up tasks of streams groups, which are not offered.',
  }),
  'streams.assignment.interval.ms': int(1000, {
    min: 0,
    synonyms: [synonym('group.streams.assignment.interval.ms')],
    doc: 'The least time between two assignments.',
  }),
  'streams.assignor.name': string(null, { doc: 'The assignor of the group.' }),
  'streams.assignor.offload.enable': boolean(true, {
    synonyms: [synonym('group.streams.assignor.offload.enable')],
    internal: true,
    doc: 'Assignments are computed on the event loop here.',
  }),
  'streams.heartbeat.interval.ms': int(5000, {
    min: 1,
    synonyms: [synonym('group.streams.heartbeat.interval.ms')],
    doc: 'Heartbeat interval of the members.',
  }),
  'streams.initial.rebalance.delay.ms': int(3000, {
    min: 0,
    synonyms: [synonym('group.streams.initial.rebalance.delay.ms')],
    doc: 'How long the first assignment waits for more members.',
  }),
  'streams.num.standby.replicas': int(0, {
    min: 0,
    synonyms: [synonym('group.streams.num.standby.replicas')],
    doc: 'Standby replicas of each task.',
  }),
  'streams.num.warmup.replicas': int(2, {
    min: 0,
    synonyms: [synonym('group.streams.num.warmup.replicas')],
    internal: true,
    doc: 'Part of warm-up tasks of streams groups, which are not offered.',
  }),
  'streams.rack.aware.assignment.tags': list([], {
    synonyms: [synonym('group.streams.rack.aware.assignment.tags')],
    importance: 'low',
    doc: 'Client tags over which standby tasks are spread.',
  }),
  'streams.session.timeout.ms': int(45_000, {
    min: 1,
    synonyms: [synonym('group.streams.session.timeout.ms')],
    doc: 'A member silent for this long is removed.',
  }),
  'streams.task.offset.interval.ms': int(60_000, {
    min: 1,
    synonyms: [synonym('group.streams.task.offset.interval.ms')],
    internal: true,
    doc: 'Part of warm-up tasks of streams groups, which are not offered.',
  }),
};
