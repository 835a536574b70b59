/** The exporter metrics that common dashboards and alerts query, with the labels that they filter and group by. */
const topicPartition = ['topic', 'partition'];
const topicPartitionOfMinion = ['topic_name', 'partition_id'];
const group = ['group_id', 'topic_name'];
const lagExporter = ['cluster_name', 'group'];
const lagExporterPartition = [...lagExporter, 'topic', 'partition', 'member_host', 'consumer_id', 'client_id'];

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

  kminion_exporter_up: ['version'],
  kminion_exporter_offset_consumer_records_consumed_total: [],
  kminion_kafka_cluster_info: ['cluster_version', 'broker_count', 'controller_id', 'cluster_id'],
  kminion_kafka_broker_info: ['broker_id', 'address', 'port', 'rack_id', 'is_controller'],
  kminion_kafka_broker_log_dir_size_total_bytes: ['broker_id', 'address', 'port', 'rack_id'],
  kminion_kafka_topic_log_dir_size_total_bytes: ['topic_name'],
  kminion_kafka_topic_info: ['topic_name', 'partition_count', 'replication_factor', 'cleanup_policy'],
  kminion_kafka_topic_partition_low_water_mark: topicPartitionOfMinion,
  kminion_kafka_topic_partition_high_water_mark: topicPartitionOfMinion,
  kminion_kafka_topic_low_water_mark_sum: ['topic_name'],
  kminion_kafka_topic_high_water_mark_sum: ['topic_name'],
  kminion_kafka_consumer_group_info: ['group_id', 'protocol', 'protocol_type', 'state', 'coordinator_id'],
  kminion_kafka_consumer_group_members: ['group_id'],
  kminion_kafka_consumer_group_empty_members: ['group_id'],
  kminion_kafka_consumer_group_topic_members: group,
  kminion_kafka_consumer_group_topic_assigned_partitions: group,
  kminion_kafka_consumer_group_topic_offset_sum: group,
  kminion_kafka_consumer_group_topic_partition_lag: [...group, 'partition_id'],
  kminion_kafka_consumer_group_topic_lag: group,
  kminion_kafka_consumer_group_offset_commits_total: ['group_id'],

  kafka_consumergroup_group_offset: lagExporterPartition,
  kafka_consumergroup_group_lag: lagExporterPartition,
  kafka_consumergroup_group_lag_seconds: lagExporterPartition,
  kafka_consumergroup_group_max_lag: [...lagExporter, 'is_simple_consumer'],
  kafka_consumergroup_group_max_lag_seconds: [...lagExporter, 'is_simple_consumer'],
  kafka_consumergroup_group_sum_lag: lagExporter,
  kafka_consumergroup_group_topic_sum_lag: [...lagExporter, 'topic'],
  kafka_partition_latest_offset: ['cluster_name', ...topicPartition],
  kafka_partition_earliest_offset: ['cluster_name', ...topicPartition],
  kafka_consumergroup_poll_time_ms: ['cluster_name'],

  kafka_server_replicamanager_underreplicatedpartitions: [],
  kafka_controller_kafkacontroller_activecontrollercount: [],
  kafka_server_brokertopicmetrics_bytesin_total: [],
  kafka_network_requestmetrics_totaltimems: ['request', 'quantile'],
  kafka_server_raftmetrics_current_state: ['current_state'],
};
