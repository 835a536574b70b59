/**
 * Settings for replication and leader election (Kafka: ReplicationConfigs). Tidelog has no counterpart of Kafka's
 * purgatories, so their settings are accepted but ignored.
 */
import { boolean, int, long, string } from '../config-spec.ts';

export const replicationConfigs = {
  'auto.leader.rebalance.enable': boolean(true, {
    doc: 'Whether leadership is periodically moved back to the preferred replicas.',
  }),
  'controller.socket.timeout.ms': int(30_000, { doc: 'Timeout for requests to the controller.' }),
  'default.replication.factor': int(3, {
    doc: 'Replication factor of new topics. If unset, it is at most the number of brokers.',
  }),
  'min.insync.replicas.auto.enable': boolean(false, {
    update: 'cluster-wide',
    internal: true,
    doc: 'Set by a new cluster until min.insync.replicas is set. The minimum then suits each new topic.',
  }),
  'delete.records.purgatory.purge.interval.requests': int(1, {
    doc: "Purge interval of Kafka's queue of delayed requests. Ignored because Tidelog does not need it.",
  }),
  'fetch.purgatory.purge.interval.requests': int(1000, {
    doc: "Purge interval of Kafka's queue of delayed requests. Ignored because Tidelog does not need it.",
  }),
  'follower.fetch.last.tiered.offset.enable': boolean(false, {
    update: 'cluster-wide',
    doc: 'Ignored: an empty follower always starts at the end of the remote log.',
  }),
  'inter.broker.listener.name': string(null, { doc: 'Name of the listener used for inter-broker traffic.' }),
  'leader.imbalance.check.interval.seconds': long(300, {
    min: 1,
    doc: 'Interval between checks for partitions that are not led by their preferred replica.',
  }),
  'num.replica.fetchers': int(1, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Number of fetcher threads per source broker. Ignored: one connection per leader is used.',
  }),
  'producer.purgatory.purge.interval.requests': int(1000, {
    doc: "Purge interval of Kafka's queue of delayed requests. Ignored because Tidelog does not need it.",
  }),
  'replica.fetch.backoff.ms': int(1000, {
    min: 0,
    doc: 'Time a follower waits before fetching a partition again after an error.',
  }),
  'replica.fetch.max.bytes': int(4_194_304, {
    min: 0,
    doc: 'Maximum number of bytes per partition that a follower fetches in one request.',
  }),
  'replica.fetch.min.bytes': int(1, {
    doc: "Minimum number of bytes for which the leader waits before responding to a follower's fetch.",
  }),
  'replica.fetch.response.max.bytes': int(10_485_760, {
    min: 0,
    doc: "Maximum total size of the response to a follower's fetch.",
  }),
  'replica.fetch.wait.max.ms': int(500, {
    doc: "Maximum time the leader waits for data before responding to a follower's fetch.",
  }),
  'replica.high.watermark.checkpoint.interval.ms': long(5000, {
    doc: 'Interval at which high watermarks are checkpointed.',
  }),
  'replica.lag.time.max.ms': long(30_000, {
    doc: 'Time after which a follower that has not caught up is removed from the ISR.',
  }),
  'replica.selector.class': string(null, {
    oneOf: ['org.apache.kafka.common.replica.RackAwareReplicaSelector', ''],
    doc: 'Policy that selects the preferred read replica for a consumer.',
  }),
  'replica.socket.receive.buffer.bytes': int(65_536, {
    doc: "Socket buffer size. Ignored: the operating system's default is used.",
  }),
  'replica.socket.timeout.ms': int(30_000, {
    doc: "Network timeout for a follower's fetch. Ignored.",
  }),
  'security.inter.broker.protocol': string('PLAINTEXT', {
    oneOf: ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'],
    doc: 'Security protocol for inter-broker traffic, used if inter.broker.listener.name is not set.',
  }),
  'unclean.leader.election.enable': boolean(false, {
    update: 'cluster-wide',
    doc: 'Whether a replica outside the ISR may be elected leader as a last resort. Can lose data.',
  }),
  'unclean.leader.election.interval.ms': long(300_000, {
    min: 1,
    internal: true,
    doc: 'Interval at which the controller retries leader election for partitions without a leader.',
  }),
};
