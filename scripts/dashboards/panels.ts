/**
 * The panels of the Grafana dashboards. dashboards.test.ts generates the files in `deploy/grafana/dashboards` from
 * these definitions.
 */
import type { Dashboard } from './dashboard.ts';
import { shareGroupsDashboard } from './share-group-panels.ts';

const topic = 'topic=~"$topic",topic!=""';
const ofTopic = (name: string): string =>
  `sum by (topic) (rate(kafka_server_brokertopicmetrics_${name}_total{${topic}}[$__rate_interval]))`;
const all = (name: string): string =>
  `sum(rate(kafka_server_brokertopicmetrics_${name}_total{topic=""}[$__rate_interval]))`;
const ofActiveController = (metric: string): string =>
  `max(${metric} and kafka_controller_kafkacontroller_activecontrollercount == 1)`;
const slowest = (phase: string, request: string): string =>
  `max(kafka_network_requestmetrics_${phase}timems{request="${request}",quantile="0.99"})`;

/**
 * A PromQL label selector for p99 latency. It excludes the APIs that are meant to wait, such as long polls and
 * rebalances.
 */
const others = 'quantile="0.99",request!~"Fetch|.*Heartbeat|JoinGroup|SyncGroup"';

export const dashboards: readonly Dashboard[] = [
  {
    name: 'cluster',
    title: 'Tidelog: cluster',
    stats: [
      {
        title: 'Brokers',
        description: 'The number of brokers that respond to scrapes.',
        queries: { brokers: 'count(kafka_server_replicamanager_leadercount) or 0 * max(up)' },
      },
      {
        title: 'Active controllers',
        description: 'Must be 1. A value of 0 means that the controller quorum has no majority.',
        mustBe: 1,
        isClusterWide: true,
        queries: { controllers: 'sum(kafka_controller_kafkacontroller_activecontrollercount)' },
      },
      {
        title: 'Offline partitions',
        description: 'Partitions without a leader. They cannot be read or written.',
        redFrom: 1,
        isClusterWide: true,
        queries: { partitions: ofActiveController('kafka_controller_kafkacontroller_offlinepartitionscount') },
      },
      {
        title: 'Under min.insync.replicas',
        description: 'Partitions that reject writes with acks=all because too few replicas are in sync.',
        redFrom: 1,
        queries: { partitions: 'sum(kafka_server_replicamanager_underminisrpartitioncount)' },
      },
      {
        title: 'Under-replicated partitions',
        description: 'Partitions with a replica that is lagging or whose broker is down.',
        redFrom: 1,
        queries: { partitions: 'sum(kafka_server_replicamanager_underreplicatedpartitions)' },
      },
      {
        title: 'Offline log directories',
        description: 'Log directories whose disk has failed.',
        redFrom: 1,
        queries: { directories: 'sum(kafka_log_logmanager_offlinelogdirectorycount)' },
      },
    ],
    graphs: [
      {
        title: 'Records produced',
        unit: 'cps',
        description: 'Records produced per second, across all topics.',
        queries: { records: all('messagesin') },
      },
      {
        title: 'Traffic',
        unit: 'Bps',
        description: 'Bytes per second produced, consumed and replicated between brokers.',
        queries: { produced: all('bytesin'), consumed: all('bytesout'), replicated: all('replicationbytesin') },
      },
      {
        title: 'Partition leaders per broker',
        description: 'Leadership is uneven after a broker restart. The controller rebalances it within five minutes.',
        queries: { '{{instance}}': 'kafka_server_replicamanager_leadercount' },
      },
      {
        title: 'ISR shrinks and expansions',
        description: 'Repeated shrinks and expansions indicate a slow broker, disk or network.',
        queries: {
          shrinks: 'sum(rate(kafka_server_replicamanager_isrshrinks_total[$__rate_interval]))',
          expansions: 'sum(rate(kafka_server_replicamanager_isrexpands_total[$__rate_interval]))',
        },
      },
      {
        title: 'Oldest uncommitted write',
        unit: 's',
        description: 'The age of the oldest record that a leader has not committed. Writes with acks=all wait as long.',
        queries: { '{{instance}}': 'tidelog_oldest_uncommitted_write_seconds' },
      },
      {
        title: 'Demoted brokers',
        description: 'Brokers whose leaderships the controller has moved because they made no progress.',
        queries: { brokers: ofActiveController('tidelog_healing_demoted_brokers') },
      },
      {
        title: 'Disk latency',
        unit: 'ms',
        description: 'The p99 duration of asynchronous disk operations, by directory.',
        queries: { '{{instance}} {{directory}}': 'tidelog_disk_operation_ms{quantile="0.99"}' },
      },
      {
        title: 'Oldest disk operation',
        unit: 's',
        description: 'The age of the oldest unfinished operation. It keeps growing for a hung disk.',
        queries: { '{{instance}} {{directory}}': 'tidelog_disk_oldest_operation_seconds' },
      },
      {
        title: 'Free disk space',
        unit: 'percentunit',
        description: 'A broker rejects writes when its free space falls below log.min.free.space.',
        queries: { '{{instance}} {{path}}': 'tidelog_log_directory_free_bytes / tidelog_log_directory_size_bytes' },
      },
      {
        title: 'Highest consumer lag',
        unit: 's',
        description: 'The age of the oldest unread record, for the five groups with the highest lag.',
        queries: { '{{group}}': 'topk(5, max by (group) (tidelog_group_lag_seconds))' },
      },
    ],
  },
  {
    name: 'topics',
    title: 'Tidelog: topics',
    variables: { topic: 'kafka_log_log_size' },
    stats: [
      {
        title: 'Topics',
        description: 'The number of topics in the cluster.',
        queries: { topics: 'max(kafka_controller_kafkacontroller_globaltopiccount)' },
      },
      {
        title: 'Partitions',
        description: 'The number of partitions of the selected topics.',
        queries: { partitions: 'count(kafka_cluster_partition_replicascount{topic=~"$topic"})' },
      },
      {
        title: 'Disk usage',
        unit: 'bytes',
        description: 'The total size of all replicas of the selected topics.',
        queries: { bytes: 'sum(kafka_log_log_size{topic=~"$topic"})' },
      },
    ],
    graphs: [
      {
        title: 'Records produced',
        unit: 'cps',
        description: 'Records produced per second, by topic.',
        queries: { '{{topic}}': ofTopic('messagesin') },
      },
      {
        title: 'Produce throughput',
        unit: 'Bps',
        description: 'Bytes received from producers, after any compression by the producer.',
        queries: { '{{topic}}': ofTopic('bytesin') },
      },
      {
        title: 'Consume throughput',
        unit: 'Bps',
        description: 'Bytes sent to consumers. Replication traffic is excluded.',
        queries: { '{{topic}}': ofTopic('bytesout') },
      },
      {
        title: 'Failed produce requests',
        description: "The broker's log or the producer's log has the cause.",
        queries: {
          rejected:
            'sum(rate(kafka_server_brokertopicmetrics_failedproducerequests_total{topic=""}[$__rate_interval]))',
        },
      },
      {
        title: 'Under-replicated partitions',
        description: 'The number of under-replicated partitions, by topic.',
        queries: { '{{topic}}': 'sum by (topic) (kafka_cluster_partition_underreplicated{topic=~"$topic"})' },
      },
      {
        title: 'Open transactions',
        description:
          'A late transaction blocks read_committed consumers. Find it with tidelog transactions find-hanging.',
        queries: {
          open: 'sum(tidelog_transactions_open)',
          'partitions with late transactions': 'sum(kafka_server_replicamanager_partitionswithlatetransactionscount)',
        },
      },
      {
        title: 'Size on disk',
        unit: 'bytes',
        description: 'The size of each topic, counting one replica per partition.',
        queries: { '{{topic}}': 'sum by (topic) (max by (topic, partition) (kafka_log_log_size{topic=~"$topic"}))' },
      },
    ],
  },
  {
    name: 'groups',
    title: 'Tidelog: consumer groups',
    variables: { group: 'tidelog_group_lag' },
    stats: [
      {
        title: 'Groups',
        description: 'The number of consumer groups.',
        queries: { groups: 'sum(kafka_coordinator_group_groupmetadatamanager_numgroups)' },
      },
      {
        title: 'Consumer lag (records)',
        description: 'The total number of records that the selected groups have not consumed.',
        queries: { records: 'sum(tidelog_group_lag{group=~"$group"})' },
      },
      {
        title: 'Maximum consumer lag (time)',
        unit: 's',
        description: 'The age of the oldest record that any selected group has not consumed.',
        queries: { seconds: 'max(tidelog_group_lag_seconds{group=~"$group"})' },
      },
    ],
    graphs: [
      {
        title: 'Consumer lag (records)',
        description: 'Growing lag means that the consumers are slower than the producers or are not running.',
        queries: { '{{group}} {{topic}}': 'tidelog_group_lag{group=~"$group"}' },
      },
      {
        title: 'Consumer lag (time)',
        unit: 's',
        description: 'A steadily rising line means that the group is not consuming at all.',
        queries: { '{{group}} {{topic}}': 'tidelog_group_lag_seconds{group=~"$group"}' },
      },
      {
        title: 'Groups by state',
        description: 'Long rebalances indicate members that restart frequently or respond slowly.',
        queries: {
          '{{protocol}} {{state}}': 'sum by (protocol, state) (kafka_server_group_coordinator_metrics_group_count)',
        },
      },
      {
        title: 'Offset commits',
        unit: 'cps',
        description: 'OffsetCommit requests per second.',
        queries: {
          commits: 'sum(rate(kafka_network_requestmetrics_requests_total{request="OffsetCommit"}[$__rate_interval]))',
        },
      },
    ],
  },
  shareGroupsDashboard,
  {
    name: 'quorum',
    title: 'Tidelog: quorum',
    stats: [
      {
        title: 'Leader',
        description: 'The number of quorum leaders. Must be 1.',
        mustBe: 1,
        isClusterWide: true,
        queries: {
          leaders: 'count(kafka_server_raftmetrics_current_state{current_state="leader"}) or 0 * max(up == 1)',
        },
      },
      {
        title: 'Epoch',
        description: "The quorum's leader epoch, which increases with every election.",
        queries: { epoch: 'max(kafka_server_raftmetrics_current_epoch)' },
      },
      {
        title: 'Voters',
        description: 'The number of voters. A majority of them must be running.',
        queries: { voters: 'max(kafka_server_raftmetrics_number_of_voters)' },
      },
    ],
    graphs: [
      {
        title: 'Metadata lag',
        description: 'The number of metadata records by which each node lags the leader.',
        queries: {
          '{{instance}}':
            'scalar(max(kafka_server_raftmetrics_log_end_offset)) - kafka_server_raftmetrics_log_end_offset',
        },
      },
      {
        title: 'Commit latency',
        unit: 'ms',
        description:
          'The time until a majority of voters has a record on disk. High values indicate a slow disk or network.',
        queries: {
          average: 'max(kafka_server_raftmetrics_commit_latency_avg)',
          maximum: 'max(kafka_server_raftmetrics_commit_latency_max)',
        },
      },
      {
        title: 'Records appended',
        unit: 'cps',
        description: 'Metadata records appended per second.',
        queries: { records: 'max(kafka_server_raftmetrics_append_records_rate)' },
      },
      {
        title: 'Partition leader elections',
        description: 'An unclean election can lose committed records.',
        queries: {
          all: 'sum(rate(kafka_controller_controllerstats_leaderelectionrateandtimems_count[$__rate_interval]))',
          unclean: 'sum(rate(kafka_controller_controllerstats_uncleanleaderelections_total[$__rate_interval]))',
        },
      },
    ],
  },
  {
    name: 'requests',
    title: 'Tidelog: requests',
    stats: [
      {
        title: 'Produce latency (p99)',
        unit: 'ms',
        description: 'The p99 latency of Produce requests on the slowest broker.',
        queries: { ms: slowest('total', 'Produce') },
      },
      {
        title: 'Connections',
        description: 'Open connections, including those between brokers.',
        queries: { connections: 'sum(kafka_server_socket_server_metrics_connection_count)' },
      },
      {
        title: 'Least idle broker',
        unit: 'percentunit',
        description: 'The idle time of the busiest broker. Near 0, add brokers or reassign partitions.',
        queries: { idle: 'min(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent)' },
      },
    ],
    graphs: [
      {
        title: 'Requests',
        unit: 'cps',
        description: 'Requests per second, by API.',
        queries: {
          '{{request}}': 'sum by (request) (rate(kafka_network_requestmetrics_requests_total[$__rate_interval]))',
        },
      },
      {
        title: 'Produce latency by phase',
        unit: 'ms',
        description: 'p99 on the slowest broker. Remote time is mostly spent waiting for replication.',
        queries: {
          queue: slowest('requestqueue', 'Produce'),
          local: slowest('local', 'Produce'),
          remote: slowest('remote', 'Produce'),
        },
      },
      {
        title: 'Slowest requests',
        unit: 'ms',
        description:
          'p99 latency by API. Fetch, heartbeat and rebalance requests are excluded because they wait by design.',
        queries: {
          '{{request}}': `topk(8, max by (request) (kafka_network_requestmetrics_totaltimems{${others}}))`,
        },
      },
      {
        title: 'Connections created and rejected',
        description: 'A high creation rate indicates clients that do not reuse their connections.',
        queries: {
          created: 'sum(rate(kafka_server_socket_server_metrics_connection_creation_total[$__rate_interval]))',
          rejected: 'sum(rate(kafka_network_acceptor_refusedconnections_total[$__rate_interval])) or 0 * max(up == 1)',
        },
      },
    ],
  },
  {
    name: 'process',
    title: 'Tidelog: processes',
    stats: [
      {
        title: 'Memory',
        unit: 'bytes',
        description: 'The total resident memory of all nodes.',
        queries: { bytes: 'sum(process_resident_memory_bytes)' },
      },
      {
        title: 'CPU',
        unit: 'percentunit',
        description: 'CPU usage of the busiest node, as a share of one core.',
        queries: { cores: 'max(rate(process_cpu_seconds_total[$__rate_interval]))' },
      },
      {
        title: 'Shortest uptime',
        unit: 's',
        description: 'The time since the most recent start of any node.',
        queries: { seconds: 'time() - max(process_start_time_seconds)' },
      },
    ],
    graphs: [
      {
        title: 'CPU',
        unit: 'percentunit',
        description: 'A node can use slightly more than one core.',
        queries: { '{{instance}}': 'rate(process_cpu_seconds_total[$__rate_interval])' },
      },
      {
        title: 'Memory',
        unit: 'bytes',
        description: 'Resident memory of each node.',
        queries: { '{{instance}}': 'process_resident_memory_bytes' },
      },
      {
        title: 'Event loop lag (p99)',
        unit: 'ms',
        description: 'Event loop lag delays every request on the broker. It is sampled twice per second.',
        queries: { '{{instance}}': 'tidelog_event_loop_lag_ms{quantile="0.99"}' },
      },
      {
        title: 'Open files',
        unit: 'percentunit',
        description: 'Open file descriptors as a share of the process limit.',
        queries: { '{{instance}}': 'process_open_fds / process_max_fds' },
      },
      {
        title: 'Disk',
        unit: 'Bps',
        description: 'Disk reads are rare while consumers are caught up.',
        queries: {
          '{{instance}} read': 'rate(kafka_server_kafkaserver_linux_disk_read_bytes[$__rate_interval])',
          '{{instance}} written': 'rate(kafka_server_kafkaserver_linux_disk_write_bytes[$__rate_interval])',
        },
      },
      {
        title: 'Segment file reads',
        unit: 'Bps',
        description: 'Only lagging consumers read from segment files. Other consumers are served from memory.',
        queries: { '{{instance}}': 'rate(tidelog_log_file_read_bytes_total[$__rate_interval])' },
      },
    ],
  },
];
