/**
 * Settings for consumer, share and streams groups (Kafka: GroupCoordinatorConfig; KIP-848, KIP-932, KIP-1071). The min
 * and max settings limit the values that an individual group may configure (see group-configs.ts).
 */
import { boolean, className, int, intMax, list, long, string } from '../config-spec.ts';

export const modernGroupConfigs = {
  'group.consumer.assignment.interval.ms': int(1000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Minimum time between two assignment computations for a consumer group.',
  }),
  'group.consumer.assignor.offload.enable': boolean(true, {
    update: 'cluster-wide',
    internal: true,
    doc: 'Whether assignments are computed in a background thread. Ignored.',
  }),
  'group.consumer.assignors': list(['uniform', 'range'], {
    oneOf: [
      'uniform',
      'range',
      'org.apache.kafka.coordinator.group.assignor.UniformAssignor',
      'org.apache.kafka.coordinator.group.assignor.RangeAssignor',
    ],
    doc: 'Server-side assignors for consumer groups. The first one is the default.',
  }),
  'group.consumer.heartbeat.interval.ms': int(5000, {
    min: 1,
    doc: 'Heartbeat interval for members of consumer groups.',
  }),
  'group.consumer.max.assignment.interval.ms': int(15_000, {
    min: 0,
    doc: 'Maximum assignment interval that a consumer group may configure.',
  }),
  'group.consumer.max.heartbeat.interval.ms': int(15_000, {
    min: 1,
    doc: 'Maximum heartbeat interval that a consumer group may configure.',
  }),
  'group.consumer.max.session.timeout.ms': int(60_000, {
    min: 1,
    doc: 'Maximum session timeout that a consumer group may configure.',
  }),
  'group.consumer.max.size': int(intMax, { min: 1, doc: 'Maximum number of members in a consumer group.' }),
  'group.consumer.migration.policy': string('bidirectional', {
    oneOf: ['disabled', 'downgrade', 'upgrade', 'bidirectional'],
    ignoreCase: true,
    doc: 'Allowed directions of online migration between the classic and consumer group protocols.',
  }),
  'group.consumer.min.assignment.interval.ms': int(0, {
    min: 0,
    doc: 'Minimum assignment interval that a consumer group may configure.',
  }),
  'group.consumer.min.heartbeat.interval.ms': int(5000, {
    min: 1,
    doc: 'Minimum heartbeat interval that a consumer group may configure.',
  }),
  'group.consumer.min.session.timeout.ms': int(45_000, {
    min: 1,
    doc: 'Minimum session timeout that a consumer group may configure.',
  }),
  'group.consumer.regex.refresh.interval.ms': int(600_000, {
    min: 10_000,
    internal: true,
    doc: 'Interval at which regex subscriptions are resolved again.',
  }),
  'group.consumer.session.timeout.ms': int(45_000, {
    min: 1,
    doc: 'Time without a heartbeat after which a member is removed from a consumer group.',
  }),
  'group.share.assignment.interval.ms': int(1000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Minimum time between two assignment computations for a share group.',
  }),
  'group.share.assignor.offload.enable': boolean(true, {
    update: 'cluster-wide',
    internal: true,
    doc: 'Whether assignments are computed in a background thread. Ignored.',
  }),
  'group.share.assignors': list(['simple'], { doc: 'Server-side assignor for share groups.' }),
  'group.share.heartbeat.interval.ms': int(5000, { min: 1, doc: 'Heartbeat interval for members of share groups.' }),
  'group.share.initialize.retry.interval.ms': int(30_000, {
    min: 1,
    internal: true,
    doc: 'Interval at which the initialization of a share partition is retried.',
  }),
  'group.share.max.assignment.interval.ms': int(15_000, {
    min: 0,
    doc: 'Maximum assignment interval that a share group may configure.',
  }),
  'group.share.max.heartbeat.interval.ms': int(15_000, {
    min: 1,
    doc: 'Maximum heartbeat interval that a share group may configure.',
  }),
  'group.share.max.session.timeout.ms': int(60_000, {
    min: 1,
    doc: 'Maximum session timeout that a share group may configure.',
  }),
  'group.share.max.size': int(200, { min: 1, max: 1000, doc: 'Maximum number of members in a share group.' }),
  'group.share.min.assignment.interval.ms': int(0, {
    min: 0,
    doc: 'Minimum assignment interval that a share group may configure.',
  }),
  'group.share.min.heartbeat.interval.ms': int(5000, {
    min: 1,
    doc: 'Minimum heartbeat interval that a share group may configure.',
  }),
  'group.share.min.session.timeout.ms': int(45_000, {
    min: 1,
    doc: 'Minimum session timeout that a share group may configure.',
  }),
  'group.share.session.timeout.ms': int(45_000, {
    min: 1,
    doc: 'Time without a heartbeat after which a member is removed from a share group.',
  }),
  'group.streams.acceptable.recovery.lag': long(10_000, {
    min: 0,
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
  'group.streams.assignment.interval.ms': int(1000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Minimum time between two assignment computations for a streams group.',
  }),
  'group.streams.assignor.offload.enable': boolean(true, {
    update: 'cluster-wide',
    internal: true,
    doc: 'Whether assignments are computed in a background thread. Ignored.',
  }),
  'group.streams.assignors': list(['sticky'], {
    doc: 'Server-side assignors for streams groups. The first one is the default.',
  }),
  'group.streams.heartbeat.interval.ms': int(5000, {
    min: 1,
    doc: 'Heartbeat interval for members of streams groups.',
  }),
  'group.streams.initial.rebalance.delay.ms': int(3000, {
    min: 0,
    doc: 'Time the coordinator waits for more members before the first assignment of a streams group.',
  }),
  'group.streams.max.assignment.interval.ms': int(15_000, {
    min: 0,
    doc: 'Maximum assignment interval that a streams group may configure.',
  }),
  'group.streams.max.heartbeat.interval.ms': int(15_000, {
    min: 1,
    doc: 'Maximum heartbeat interval that a streams group may configure.',
  }),
  'group.streams.max.session.timeout.ms': int(60_000, {
    min: 1,
    doc: 'Maximum session timeout that a streams group may configure.',
  }),
  'group.streams.max.size': int(intMax, { min: 1, doc: 'Maximum number of members in a streams group.' }),
  'group.streams.max.standby.replicas': int(2, {
    min: 0,
    doc: 'Maximum number of standby replicas that a streams group may configure.',
  }),
  'group.streams.max.warmup.replicas': int(20, {
    min: 0,
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
  'group.streams.min.assignment.interval.ms': int(0, {
    min: 0,
    doc: 'Minimum assignment interval that a streams group may configure.',
  }),
  'group.streams.min.heartbeat.interval.ms': int(5000, {
    min: 1,
    doc: 'Minimum heartbeat interval that a streams group may configure.',
  }),
  'group.streams.min.session.timeout.ms': int(45_000, {
    min: 1,
    doc: 'Minimum session timeout that a streams group may configure.',
  }),
  'group.streams.min.task.offset.interval.ms': int(15_000, {
    min: 1,
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
  'group.streams.num.standby.replicas': int(0, {
    min: 0,
    doc: 'Number of standby replicas per task in a streams group.',
  }),
  'group.streams.num.warmup.replicas': int(2, {
    min: 0,
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
  'group.streams.rack.aware.assignment.tags': list([], {
    doc: 'Client tags used for rack-aware placement of standby tasks.',
  }),
  'group.streams.session.timeout.ms': int(45_000, {
    min: 1,
    doc: 'Time without a heartbeat after which a member is removed from a streams group.',
  }),
  'group.streams.task.offset.interval.ms': int(60_000, {
    min: 1,
    internal: true,
    doc: 'Ignored because Tidelog does not support warm-up tasks in streams groups.',
  }),
  'group.streams.topology.description.plugin.class': className(null, {
    doc: 'Java plugin that stores topology descriptions. Ignored.',
  }),
};
