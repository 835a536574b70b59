/**
 * What Grafana shows, in a few words each: a figure for what has to be as it should, a graph for what moves. The files
 * in `deploy/grafana/dashboards` are made of it (dashboards.test.ts).
 */
import type { Dashboard } from './dashboard.ts';

const topic = 'topic=~"$topic",topic!=""';
const ofTopic = (name: string): string =>
  `sum by (topic) (rate(kafka_server_brokertopicmetrics_${name}_total{${topic}}[$__rate_interval]))`;
const all = (name: string): string =>
  `sum(rate(kafka_server_brokertopicmetrics_${name}_total{topic=""}[$__rate_interval]))`;
const slowest = (phase: string, request: string): string =>
  `max(kafka_network_requestmetrics_${phase}timems{request="${request}",quantile="0.99"})`;

/** Of 100 requests 99 take no longer; without those that are answered when there is news. */
const others = 'quantile="0.99",request!~"Fetch|.*Heartbeat|JoinGroup|SyncGroup"';

export const dashboards: readonly Dashboard[] = [
  {
    name: 'cluster',
    title: 'Tidelog: cluster',
    figures: [
      {
        title: 'Brokers',
        about: 'Brokers that answer.',
        of: { brokers: 'count(kafka_server_replicamanager_leadercount)' },
      },
      {
        title: 'Active controllers',
        about: 'One decides. None: the controllers have no majority.',
        mustBe: 1,
        of: { controllers: 'sum(kafka_controller_kafkacontroller_activecontrollercount)' },
      },
      {
        title: 'Offline partitions',
        about: 'Nobody leads them: they can be neither read nor written.',
        badFrom: 1,
        of: { partitions: 'max(kafka_controller_kafkacontroller_offlinepartitionscount)' },
      },
      {
        title: 'Under min.insync.replicas',
        about: 'Writes with acks=all are rejected.',
        badFrom: 1,
        of: { partitions: 'sum(kafka_server_replicamanager_underminisrpartitioncount)' },
      },
      {
        title: 'Under-replicated partitions',
        about: 'A replica is behind, or its broker is down.',
        badFrom: 1,
        of: { partitions: 'sum(kafka_server_replicamanager_underreplicatedpartitions)' },
      },
      {
        title: 'Broken log directories',
        about: 'Their disks have failed.',
        badFrom: 1,
        of: { directories: 'sum(kafka_log_logmanager_offlinelogdirectorycount)' },
      },
    ],
    graphs: [
      { title: 'Records written', unit: 'cps', about: 'By all producers.', of: { records: all('messagesin') } },
      {
        title: 'Traffic',
        unit: 'Bps',
        about: 'Replication comes on top of what producers write.',
        of: { written: all('bytesin'), read: all('bytesout'), replicated: all('replicationbytesin') },
      },
      {
        title: 'Partitions led',
        about: 'Uneven after a broker was away: they go back by themselves within five minutes.',
        of: { '{{instance}}': 'kafka_server_replicamanager_leadercount' },
      },
      {
        title: 'Replicas that fell behind and caught up',
        about: 'Both at once, again and again: a broker, its disk or its network is too slow.',
        of: {
          'fell behind': 'sum(rate(kafka_server_replicamanager_isrshrinks_total[$__rate_interval]))',
          'caught up': 'sum(rate(kafka_server_replicamanager_isrexpands_total[$__rate_interval]))',
        },
      },
      {
        title: 'Free disk space',
        unit: 'percentunit',
        about: 'Writes are rejected when it is gone.',
        of: { '{{instance}} {{path}}': 'tidelog_log_directory_free_bytes / tidelog_log_directory_size_bytes' },
      },
      {
        title: 'Groups that are furthest behind',
        unit: 's',
        about: 'For how long the oldest record that they have not read has been there.',
        of: { '{{group}}': 'topk(5, max by (group) (tidelog_group_lag_seconds))' },
      },
    ],
  },
  {
    name: 'topics',
    title: 'Tidelog: topics',
    choose: { topic: 'kafka_log_log_size' },
    figures: [
      {
        title: 'Topics',
        about: 'In the cluster.',
        of: { topics: 'max(kafka_controller_kafkacontroller_globaltopiccount)' },
      },
      {
        title: 'Partitions',
        about: 'Of the chosen topics.',
        of: { partitions: 'count(kafka_cluster_partition_replicascount{topic=~"$topic"})' },
      },
      {
        title: 'On disk',
        unit: 'bytes',
        about: 'All replicas of the chosen topics.',
        of: { bytes: 'sum(kafka_log_log_size{topic=~"$topic"})' },
      },
    ],
    graphs: [
      { title: 'Records written', unit: 'cps', about: 'By topic.', of: { '{{topic}}': ofTopic('messagesin') } },
      {
        title: 'Bytes written',
        unit: 'Bps',
        about: 'As they came, compressed or not.',
        of: { '{{topic}}': ofTopic('bytesin') },
      },
      {
        title: 'Bytes read',
        unit: 'Bps',
        about: 'By consumers, not by replicas.',
        of: { '{{topic}}': ofTopic('bytesout') },
      },
      {
        title: 'Writes rejected',
        about: 'The log of the broker, or of the producer, says why.',
        of: {
          rejected:
            'sum(rate(kafka_server_brokertopicmetrics_failedproducerequests_total{topic=""}[$__rate_interval]))',
        },
      },
      {
        title: 'Partitions without all their replicas',
        about: 'By topic.',
        of: { '{{topic}}': 'sum by (topic) (kafka_cluster_partition_underreplicated{topic=~"$topic"})' },
      },
      {
        title: 'Open transactions',
        about:
          'Late: who reads committed records waits for one that should be over (tidelog transactions find-hanging).',
        of: {
          open: 'sum(tidelog_transactions_open)',
          'partitions with a late one': 'sum(kafka_server_replicamanager_partitionswithlatetransactionscount)',
        },
      },
      {
        title: 'Size on disk',
        unit: 'bytes',
        about: 'Of one replica of each partition.',
        of: { '{{topic}}': 'sum by (topic) (max by (topic, partition) (kafka_log_log_size{topic=~"$topic"}))' },
      },
    ],
  },
  {
    name: 'groups',
    title: 'Tidelog: consumer groups',
    choose: { group: 'tidelog_group_lag' },
    figures: [
      {
        title: 'Groups',
        about: 'That brokers keep offsets of.',
        of: { groups: 'sum(kafka_coordinator_group_groupmetadatamanager_numgroups)' },
      },
      {
        title: 'Records not read',
        about: 'By the chosen groups.',
        of: { records: 'sum(tidelog_group_lag{group=~"$group"})' },
      },
      {
        title: 'Furthest behind',
        unit: 's',
        about: 'The oldest record that one of the chosen groups has not read has been there for so long.',
        of: { seconds: 'max(tidelog_group_lag_seconds{group=~"$group"})' },
      },
    ],
    graphs: [
      {
        title: 'Records not read',
        about: 'Growing: the consumers are slower than the producers, or none runs.',
        of: { '{{group}} {{topic}}': 'tidelog_group_lag{group=~"$group"}' },
      },
      {
        title: 'Behind in time',
        unit: 's',
        about: 'A straight line upwards: nothing is read at all.',
        of: { '{{group}} {{topic}}': 'tidelog_group_lag_seconds{group=~"$group"}' },
      },
      {
        title: 'Groups by state',
        about: 'Rebalancing for long: members come and go, or are slow to answer.',
        of: {
          '{{protocol}} {{state}}': 'sum by (protocol, state) (kafka_server_group_coordinator_metrics_group_count)',
        },
      },
      {
        title: 'Offsets committed',
        unit: 'cps',
        about: 'Requests to commit offsets.',
        of: {
          commits: 'sum(rate(kafka_network_requestmetrics_requests_total{request="OffsetCommit"}[$__rate_interval]))',
        },
      },
    ],
  },
  {
    name: 'quorum',
    title: 'Tidelog: quorum',
    figures: [
      {
        title: 'Leader',
        about: 'The node that decides.',
        mustBe: 1,
        of: { leaders: 'count(kafka_server_raftmetrics_current_state{current_state="leader"})' },
      },
      {
        title: 'Epoch',
        about: 'One more with each election.',
        of: { epoch: 'max(kafka_server_raftmetrics_current_epoch)' },
      },
      {
        title: 'Voters',
        about: 'More than half of them have to run.',
        of: { voters: 'max(kafka_server_raftmetrics_number_of_voters)' },
      },
    ],
    graphs: [
      {
        title: 'Behind the leader',
        about: 'Records of the metadata log that a node lacks.',
        of: {
          '{{instance}}':
            'scalar(max(kafka_server_raftmetrics_log_end_offset)) - kafka_server_raftmetrics_log_end_offset',
        },
      },
      {
        title: 'Commit latency',
        unit: 'ms',
        about: 'Until a majority has a decision on disk. High: slow disks, or a slow network.',
        of: {
          average: 'max(kafka_server_raftmetrics_commit_latency_avg)',
          longest: 'max(kafka_server_raftmetrics_commit_latency_max)',
        },
      },
      {
        title: 'Records appended',
        unit: 'cps',
        about: 'Decisions about the cluster.',
        of: { records: 'max(kafka_server_raftmetrics_append_records_rate)' },
      },
      {
        title: 'Elections of partition leaders',
        about: 'Unclean ones lose records.',
        of: {
          all: 'sum(rate(kafka_controller_controllerstats_leaderelectionrateandtimems_count[$__rate_interval]))',
          unclean: 'sum(rate(kafka_controller_controllerstats_uncleanleaderelections_total[$__rate_interval]))',
        },
      },
    ],
  },
  {
    name: 'requests',
    title: 'Tidelog: requests',
    figures: [
      {
        title: 'Write, 99 of 100',
        unit: 'ms',
        about: 'On the slowest broker, from the whole request received to its answer.',
        of: { ms: slowest('total', 'Produce') },
      },
      {
        title: 'Connections',
        about: 'Open now, of brokers to each other too.',
        of: { connections: 'sum(kafka_server_socket_server_metrics_connection_count)' },
      },
      {
        title: 'Least idle broker',
        unit: 'percentunit',
        about: 'Near 0 it is at its limit: add brokers, or partitions elsewhere.',
        of: { idle: 'min(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent)' },
      },
    ],
    graphs: [
      {
        title: 'Requests',
        unit: 'cps',
        about: 'By kind.',
        of: { '{{request}}': 'sum by (request) (rate(kafka_network_requestmetrics_requests_total[$__rate_interval]))' },
      },
      {
        title: 'Where the time of writes goes',
        unit: 'ms',
        about: '99 of 100, on the slowest broker. Waiting: for other replicas, mostly.',
        of: {
          'in line': slowest('requestqueue', 'Produce'),
          'at work': slowest('local', 'Produce'),
          waiting: slowest('remote', 'Produce'),
        },
      },
      {
        title: 'Slowest requests',
        unit: 'ms',
        about: '99 of 100. Fetches wait for records, which is as it should be.',
        of: {
          '{{request}}': `topk(8, max by (request) (kafka_network_requestmetrics_totaltimems{${others}}))`,
        },
      },
      {
        title: 'Connections made and rejected',
        about: 'Many new ones: clients that do not keep theirs.',
        of: {
          made: 'sum(rate(kafka_server_socket_server_metrics_connection_creation_total[$__rate_interval]))',
          rejected: 'sum(rate(kafka_network_acceptor_refusedconnections_total[$__rate_interval])) or vector(0)',
        },
      },
    ],
  },
  {
    name: 'process',
    title: 'Tidelog: processes',
    figures: [
      {
        title: 'Memory',
        unit: 'bytes',
        about: 'Of all nodes together.',
        of: { bytes: 'sum(process_resident_memory_bytes{job="tidelog"})' },
      },
      {
        title: 'Processor',
        unit: 'percentunit',
        about: 'Of one core, of the busiest node.',
        of: { cores: 'max(rate(process_cpu_seconds_total{job="tidelog"}[$__rate_interval]))' },
      },
      {
        title: 'Youngest node',
        unit: 's',
        about: 'Time since the last start of any of them.',
        of: { seconds: 'time() - max(process_start_time_seconds{job="tidelog"})' },
      },
    ],
    graphs: [
      {
        title: 'Processor',
        unit: 'percentunit',
        about: 'A node uses one core and a little.',
        of: { '{{instance}}': 'rate(process_cpu_seconds_total{job="tidelog"}[$__rate_interval])' },
      },
      {
        title: 'Memory',
        unit: 'bytes',
        about: 'Resident.',
        of: { '{{instance}}': 'process_resident_memory_bytes{job="tidelog"}' },
      },
      {
        title: 'Event loop: 99 of 100 waits',
        unit: 's',
        about: 'What holds the loop holds everybody. 10 ms is the resolution.',
        of: { '{{instance}}': 'nodejs_eventloop_lag_p99_seconds' },
      },
      {
        title: 'Open files',
        unit: 'percentunit',
        about: 'Of those that the process may open.',
        of: { '{{instance}}': 'process_open_fds{job="tidelog"} / process_max_fds{job="tidelog"}' },
      },
      {
        title: 'Disk',
        unit: 'Bps',
        about: 'Reads are few while consumers are at the end of their topics.',
        of: {
          '{{instance}} read': 'rate(kafka_server_kafkaserver_linux_disk_read_bytes[$__rate_interval])',
          '{{instance}} written': 'rate(kafka_server_kafkaserver_linux_disk_write_bytes[$__rate_interval])',
        },
      },
      {
        title: 'Reads from files',
        unit: 'Bps',
        about: 'By consumers that are behind; the others are served from memory.',
        of: { '{{instance}}': 'rate(tidelog_log_file_read_bytes_total[$__rate_interval])' },
      },
    ],
  },
];
