/** Limits on the state that clients can create, and topic policies. These settings do not exist in Kafka. */
import { int, intMax, list, long } from '../config-spec.ts';

export const limitConfigs = {
  'memory.limit.bytes': long(null, {
    min: 1,
    doc: "Memory from which the buffer budgets are derived. If unset, the container's or machine's memory.",
  }),
  'max.groups.bytes': long(null, {
    min: 1,
    doc: 'Memory for the groups that a broker coordinates. If unset, 1/16 of the heap limit.',
  }),
  'max.group.members.bytes': long(null, {
    min: 1,
    doc: 'Memory for the group members that a broker coordinates. If unset, 1/16 of the heap limit.',
  }),
  'max.committed.offsets.bytes': long(null, {
    min: 1,
    doc: 'Memory for the committed offsets on a broker. If unset, 1/8 of the heap limit.',
  }),
  'max.transactional.ids.bytes': long(null, {
    min: 1,
    doc: 'Memory for the transactional IDs that a broker coordinates. If unset, 1/16 of the heap limit.',
  }),
  'max.transaction.partitions.bytes': long(null, {
    min: 1,
    doc: 'Memory for the partitions of open transactions. If unset, 1/64 of the heap limit.',
  }),
  'max.log.segments': long(null, {
    min: 1,
    doc: 'Segments on a broker above which rolls are postponed. If unset, one per 16 KiB of the heap limit.',
  }),
  'max.share.waiting.records': long(null, {
    min: 1,
    doc: 'Waiting and archiving records of share groups on a broker. If unset, one per 2 KiB of the heap limit.',
  }),
  'max.producer.ids': long(null, {
    min: 1,
    doc: 'Producer IDs on a broker, counted per replica. If unset, one per 4 KiB of the heap limit.',
  }),
  'producer.id.eviction.idle.ms': int(600_000, {
    min: 1000,
    doc: 'Idle time after which a producer ID is evicted while more than half of max.producer.ids is in use.',
  }),
  'max.broker.replicas': long(null, {
    min: 1,
    doc: 'Maximum number of replicas on a broker. If unset, one per 64 KiB of the heap limit.',
  }),
  'max.topic.configs.bytes': long(null, {
    min: 1,
    doc: 'Memory for the topic configs of the cluster. If unset, 1/32 of the heap limit.',
  }),
  'max.group.configs.bytes': long(null, {
    min: 1,
    doc: 'Memory for the group configs of the cluster. If unset, 1/128 of the heap limit.',
  }),
  'max.broker.configs.bytes': long(null, {
    min: 1,
    doc: 'Memory for the dynamic broker configs of the cluster. If unset, 1/256 of the heap limit.',
  }),
  'max.client.metrics.bytes': long(null, {
    min: 1,
    doc: 'Memory for the client metrics subscriptions. If unset, 1/256 of the heap limit.',
  }),
  'max.client.quotas.bytes': long(null, {
    min: 1,
    doc: 'Memory for the client quotas of the cluster. If unset, 1/64 of the heap limit.',
  }),
  'max.scram.credentials.bytes': long(null, {
    min: 1,
    doc: 'Memory for the SCRAM credentials of the cluster. If unset, 1/64 of the heap limit.',
  }),
  'max.acls.bytes': long(null, {
    min: 1,
    doc: 'Memory for the ACLs of the cluster. If unset, 1/32 of the heap limit.',
  }),
  'max.delegation.tokens': int(10_000, { min: 0, doc: 'Maximum number of delegation tokens in the cluster.' }),
  'max.delegation.tokens.per.user': int(1000, {
    min: 0,
    doc: 'Maximum number of delegation tokens that one principal has requested.',
  }),
  'max.delegation.token.bytes': int(4096, {
    min: 1,
    doc: 'Maximum size of the owner, requester and renewers of a delegation token.',
  }),
  'prometheus.max.scrape.bytes': long(134_217_728, {
    min: 1,
    doc: 'Size of a /metrics response above which the remaining series are omitted.',
  }),
  'topic.policy.min.replication.factor': int(1, { min: 1, doc: 'Minimum replication factor of a topic.' }),
  'topic.policy.max.partitions': int(intMax, { min: 1, doc: 'Maximum number of partitions of a topic.' }),
  'topic.policy.max.cluster.partitions': int(intMax, { min: 1, doc: 'Maximum number of partitions of all topics.' }),
  'topic.policy.allowed.configs': list([], {
    doc: 'Allowed values of topic settings, each as key=min..max or key=value|value.',
  }),
};
