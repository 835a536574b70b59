/** The exporter metrics that common dashboards and alerts query, with the labels that they filter and group by. */
const topicPartition = ['topic', 'partition'];

export const exporterNames: Readonly<Record<string, readonly string[]>> = {
  kafka_brokers: [],
  kafka_broker_info: ['id', 'address'],
  kafka_topic_partitions: ['topic'],
  kafka_topic_partition_current_offset: topicPartition,
  kafka_topic_partition_oldest_offset: topicPartition,
  kafka_topic_partition_leader: topicPartition,
  kafka_topic_partition_replicas: topicPartition,
  kafka_topic_partition_in_sync_replica: topicPartition,
  kafka_topic_partition_leader_is_preferred: topicPartition,
  kafka_topic_partition_under_replicated_partition: topicPartition,
  kafka_consumergroup_current_offset: ['consumergroup', ...topicPartition],
  kafka_consumergroup_current_offset_sum: ['consumergroup', 'topic'],
  kafka_consumergroup_lag: ['consumergroup', ...topicPartition],
  kafka_consumergroup_lag_sum: ['consumergroup', 'topic'],
  kafka_consumergroup_members: ['consumergroup'],

  kafka_server_replicamanager_underreplicatedpartitions: [],
  kafka_controller_kafkacontroller_activecontrollercount: [],
  kafka_server_brokertopicmetrics_bytesin_total: [],
  kafka_network_requestmetrics_totaltimems: ['request', 'quantile'],
  kafka_server_raftmetrics_current_state: ['current_state'],
};
