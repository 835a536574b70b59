# What somebody should hear of, and what to do then. One cause makes one alert: where a broker is down, what follows from
# it (replicas that are missing, a fenced broker) is not told as well. Tested with alerts.test.yml.
groups:
  - name: tidelog
    rules:
      - alert: TidelogBrokerDown
        expr: up{job="tidelog"} == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          do: Start it again, and read the end of its log. Until then a second one that fails may stop writes.
      - alert: TidelogNoActiveController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} controllers are active, not 1'
          do: Start the controllers that are down. More than half of them have to run before anything can change.
      - alert: TidelogOfflinePartitions
        expr: max(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions can be neither read nor written'
          do: Start the brokers that have their replicas (tidelog topics describe --unavailable-partitions).
      - alert: TidelogWritesRejected
        expr: sum(kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have fewer replicas in sync than min.insync.replicas, and reject acks=all'
          do: Bring back the brokers that are down or behind; lowering min.insync.replicas gives up what it protects.
      - alert: TidelogReplicasBehind
        expr: >-
          sum(kafka_server_replicamanager_underreplicatedpartitions) > 0
          unless on() count(up{job="tidelog"} == 0) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions lack a replica, though every broker answers'
          do: Look for a broker with a full or slow disk, or a slow network (dashboard "cluster", free disk space).
      - alert: TidelogBrokerFenced
        expr: >-
          max(kafka_controller_kafkacontroller_fencedbrokercount) > 0
          unless on() count(up{job="tidelog"} == 0) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} brokers run, but the controller does not hear of them'
          do: Check that they reach the controllers' addresses; /readyz of a broker says what it waits for.
      - alert: TidelogDiskFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: { severity: critical }
        annotations:
          summary: A log directory of {{ $labels.instance }} is offline
          do: Replace the disk, leave its directory empty and start the broker again.
      - alert: TidelogDiskFull
        expr: tidelog_log_directory_nearly_full > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.path }} of {{ $labels.instance }} is nearly full and takes no records of producers'
          do: Delete records or topics, or lower their retention; then it goes on by itself (docs/troubleshooting.md, "When a disk is full").
      - alert: TidelogDiskFillsUp
        expr: >-
          tidelog_log_directory_free_bytes / tidelog_log_directory_size_bytes < 0.1
          unless tidelog_log_directory_nearly_full > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} are free on {{ $labels.path }} of {{ $labels.instance }}'
          do: Lower retention.bytes or retention.ms of large topics, or move partitions away, before writes are rejected.
      - alert: TidelogGroupBehind
        expr: max by (group, topic) (tidelog_group_lag_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.group }} has not read records of {{ $labels.topic }} that are {{ $value | humanizeDuration }} old'
          do: See whether its consumers run and get on (tidelog groups describe); if they do, add some.
      - alert: TidelogUnreadDeleted
        expr: increase(tidelog_retention_unread_bytes_total[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has deleted records that a group of retention.waits.for.groups had yet to read'
          do: Let the group catch up, or raise retention.waits.max.bytes where the disks have room; the log names topic and group.
      - alert: TidelogTransactionHangs
        expr: sum(kafka_server_replicamanager_partitionswithlatetransactionscount) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions have a transaction that should be over, and readers of committed records wait'
          do: Find it with tidelog transactions find-hanging, which also says how to end it.
      - alert: TidelogUncleanElection
        expr: sum(increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanize }} partitions got a leader that was not in sync, and may have lost records'
          do: Find out which producers wrote to them last, and whether they can send again.
      - alert: TidelogBrokerBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has been at its limit for ten minutes'
          do: Move partitions to other brokers (tidelog reassign), or run another broker on the same host.
      - alert: TidelogFilesRunOut
        expr: process_open_fds{job="tidelog"} / process_max_fds{job="tidelog"} > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanizePercentage }} of its files open'
          do: Raise the limit (ulimit -n, LimitNOFILE) and start it again.
