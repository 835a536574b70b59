# Prometheus alerting rules for Tidelog. Each root cause raises one alert: while a broker is down, the alerts for
# under-replicated partitions and fenced brokers are suppressed. alerts.test.yml tests the rules.
groups:
  - name: tidelog
    rules:
      - alert: TidelogBrokerDown
        expr: up{job="tidelog"} == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is not responding'
          description: Check the end of its log and restart it. Until it is back, a second failure can make partitions unavailable.
      - alert: TidelogNoActiveController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The cluster has {{ $value }} active controllers instead of 1'
          description: Start the controllers that are down. Metadata cannot change until a majority of them is running.
      - alert: TidelogOfflinePartitions
        expr: max(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions are offline and cannot be read or written'
          description: Start the brokers that host their replicas (tidelog topics describe --unavailable-partitions).
      - alert: TidelogUnderMinIsrPartitions
        expr: sum(kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions are below min.insync.replicas and reject writes with acks=all'
          description: Restore the brokers that are down or lagging. Lowering min.insync.replicas restores writes but risks data loss.
      - alert: TidelogUnderReplicatedPartitions
        expr: >-
          sum(kafka_server_replicamanager_underreplicatedpartitions) > 0
          unless on() count(up{job="tidelog"} == 0) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions are under-replicated although all brokers are running'
          description: Check the cluster dashboard for a broker with a full disk, a slow disk or a slow network.
      - alert: TidelogBrokerFenced
        expr: >-
          max(kafka_controller_kafkacontroller_fencedbrokercount) > 0
          unless on() count(up{job="tidelog"} == 0) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} brokers are running but fenced by the controller'
          description: Check that the brokers can reach the controllers. The /readyz endpoint of each broker reports the cause.
      - alert: TidelogDiskFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: { severity: critical }
        annotations:
          summary: 'A log directory on {{ $labels.instance }} is offline'
          description: Replace the disk, leave the log directory empty and restart the broker.
      - alert: TidelogDiskFull
        expr: tidelog_log_directory_nearly_full > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.path }} on {{ $labels.instance }} is nearly full, and the broker is rejecting writes'
          description: Delete records or topics, or reduce retention. Writes resume automatically (docs/troubleshooting.md#disk-full).
      - alert: TidelogDiskSpaceLow
        expr: >-
          tidelog_log_directory_free_bytes / tidelog_log_directory_size_bytes < 0.1
          unless tidelog_log_directory_nearly_full > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.path }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} free space'
          description: Reduce retention.bytes or retention.ms of large topics, or reassign partitions, before the broker rejects writes.
      - alert: TidelogConsumerLagHigh
        expr: max by (group, topic) (tidelog_group_lag_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Group {{ $labels.group }} lags by {{ $value | humanizeDuration }} on topic {{ $labels.topic }}'
          description: Check that its consumers are running and making progress (tidelog groups describe). If they are, add consumers.
      - alert: TidelogUnreadRecordsDeleted
        expr: increase(tidelog_retention_unread_bytes_total[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} deleted records that a group in retention.waits.for.groups had not read'
          description: Let the group catch up or raise retention.waits.max.bytes. The broker log names the topic and the group.
      - alert: TidelogHangingTransaction
        expr: sum(kafka_server_replicamanager_partitionswithlatetransactionscount) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions have an overdue transaction that blocks read_committed consumers'
          description: Run tidelog transactions find-hanging, which also prints the command to abort the transaction.
      - alert: TidelogUncleanElection
        expr: sum(increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanize }} partitions had an unclean leader election and may have lost records'
          description: Identify the producers of these partitions and resend their recent records if possible.
      - alert: TidelogBrokerBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has been more than 90% busy for 10 minutes'
          description: Reassign partitions to other brokers (tidelog reassign), or run another broker on the same host.
      - alert: TidelogFileDescriptorsLow
        expr: process_open_fds{job="tidelog"} / process_max_fds{job="tidelog"} > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is using {{ $value | humanizePercentage }} of its file descriptor limit'
          description: Raise the limit (ulimit -n or LimitNOFILE) and restart the node.
