/** Limits on the state that clients can create, and topic policies. These settings do not exist in Kafka. */
import { int, intMax, list, long } from '../config-spec.ts';

export const limitConfigs = {
  'memory.limit.bytes': long(null, {
    min: 1,
    doc: "Memory from which the buffer budgets are derived. If unset, the container's or machine's memory.",
  }),
  'max.state.bytes': list([], {
    validator: { kind: 'stateBudgets' },
    update: 'cluster-wide',
    doc: 'Memory for each kind of state, as in acls:1048576. Other kinds get a share of the heap.',
  }),
  'max.log.segments': long(null, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Segments on a broker above which rolls are postponed. If unset, one per 16 KiB of the heap limit.',
  }),
  'max.share.waiting.records': long(null, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Waiting and archiving records of share groups on a broker. If unset, one per 2 KiB of the heap limit.',
  }),
  'max.producer.ids': long(null, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Producer IDs on a broker, counted per replica. If unset, one per KiB of the heap limit.',
  }),
  'producer.id.eviction.idle.ms': int(600_000, {
    min: 1000,
    doc: 'Idle time after which a producer ID is evicted while more than half of max.producer.ids is in use.',
  }),
  'transactional.id.eviction.idle.ms': int(86_400_000, {
    min: 1000,
    update: 'cluster-wide',
    doc: 'Idle time after which a transactional ID is evicted while more than 90% of its budget is in use.',
  }),
  'max.broker.replicas': long(null, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Maximum number of replicas on a broker. If unset, one per 64 KiB of the heap limit.',
  }),
  'max.delegation.tokens': int(10_000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum number of delegation tokens in the cluster.',
  }),
  'max.delegation.tokens.per.user': int(1000, {
    min: 0,
    update: 'cluster-wide',
    doc: 'Maximum number of delegation tokens that one principal has requested.',
  }),
  'max.delegation.token.bytes': int(4096, {
    min: 1,
    internal: true,
    doc: 'Maximum size of the owner, requester and renewers of a delegation token.',
  }),
  'prometheus.max.scrape.bytes': long(134_217_728, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Size of a /metrics response above which the remaining series are omitted.',
  }),
  'topic.policy.min.replication.factor': int(1, { min: 1, doc: 'Minimum replication factor of a topic.' }),
  'topic.policy.max.partitions': int(intMax, { min: 1, doc: 'Maximum number of partitions of a topic.' }),
  'topic.policy.max.cluster.partitions': int(intMax, { min: 1, doc: 'Maximum number of partitions of all topics.' }),
  'topic.policy.allowed.configs': list([], {
    doc: 'Allowed values of topic settings, each as key=min..max or key=value|value.',
  }),
};
