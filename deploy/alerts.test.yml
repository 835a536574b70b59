# promtool test rules deploy/alerts.test.yml
#
# Three brokers in good health; then one is stopped: the controller fences it, and its replicas are missing everywhere.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: all is well
    interval: 15s
    input_series:
      - { series: 'up{job="tidelog",instance="a"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="b"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="c"}', values: '1x80' }
      - { series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="a"}', values: '1x80' }
      - { series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}', values: '0x80' }
      - { series: 'kafka_controller_kafkacontroller_offlinepartitionscount{instance="a"}', values: '0x80' }
      - { series: 'kafka_controller_kafkacontroller_fencedbrokercount{instance="a"}', values: '0x80' }
      - { series: 'kafka_server_replicamanager_underreplicatedpartitions{instance="a"}', values: '0x80' }
      - { series: 'kafka_server_replicamanager_underminisrpartitioncount{instance="a"}', values: '0x80' }
      - { series: 'tidelog_group_lag_seconds{instance="a",group="g",topic="t"}', values: '3x80' }
    alert_rule_test:
      - { eval_time: 15m, alertname: TidelogBrokerDown }
      - { eval_time: 15m, alertname: TidelogNoActiveController }
      - { eval_time: 15m, alertname: TidelogOfflinePartitions }
      - { eval_time: 15m, alertname: TidelogWritesRejected }
      - { eval_time: 15m, alertname: TidelogReplicasBehind }
      - { eval_time: 15m, alertname: TidelogBrokerFenced }
      - { eval_time: 15m, alertname: TidelogGroupBehind }

  - name: a broker is stopped
    interval: 15s
    input_series:
      - { series: 'up{job="tidelog",instance="a"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="b"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="c"}', values: '1x8 0x72' }
      - { series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="a"}', values: '1x80' }
      - { series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}', values: '0x80' }
      - { series: 'kafka_controller_kafkacontroller_offlinepartitionscount{instance="a"}', values: '0x80' }
      - { series: 'kafka_controller_kafkacontroller_fencedbrokercount{instance="a"}', values: '0x8 1x72' }
      - { series: 'kafka_server_replicamanager_underreplicatedpartitions{instance="a"}', values: '0x8 40x72' }
      - { series: 'kafka_server_replicamanager_underminisrpartitioncount{instance="a"}', values: '0x80' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TidelogBrokerDown
        exp_alerts:
          - exp_labels: { severity: warning, job: tidelog, instance: c }
            exp_annotations:
              summary: c does not answer
              do: Start it again, and read the end of its log. Until then a second one that fails may stop writes.
      - { eval_time: 15m, alertname: TidelogNoActiveController }
      - { eval_time: 15m, alertname: TidelogOfflinePartitions }
      - { eval_time: 15m, alertname: TidelogWritesRejected }
      - { eval_time: 15m, alertname: TidelogReplicasBehind }
      - { eval_time: 15m, alertname: TidelogBrokerFenced }

  - name: a replica is behind though its broker answers
    interval: 15s
    input_series:
      - { series: 'up{job="tidelog",instance="a"}', values: '1x80' }
      - { series: 'kafka_server_replicamanager_underreplicatedpartitions{instance="a"}', values: '40x80' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TidelogReplicasBehind
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 40 partitions lack a replica, though every broker answers
              do: Look for a broker with a full or slow disk, or a slow network (dashboard "cluster", free disk space).

  - name: a disk fills up, and is nearly full in the end
    interval: 15s
    input_series:
      - { series: 'tidelog_log_directory_size_bytes{instance="a",path="/data"}', values: '100x80' }
      - { series: 'tidelog_log_directory_free_bytes{instance="a",path="/data"}', values: '5x40 0x40' }
      - { series: 'tidelog_log_directory_nearly_full{instance="a",path="/data"}', values: '0x40 1x40' }
    alert_rule_test:
      - { eval_time: 8m, alertname: TidelogDiskFull }
      - eval_time: 8m
        alertname: TidelogDiskFillsUp
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, path: /data }
            exp_annotations:
              summary: 5% are free on /data of a
              do: Lower retention.bytes or retention.ms of large topics, or move partitions away, before writes are rejected.
      - { eval_time: 18m, alertname: TidelogDiskFillsUp }
      - eval_time: 18m
        alertname: TidelogDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, path: /data }
            exp_annotations:
              summary: /data of a is nearly full and takes no records of producers
              do: Delete records or topics, or lower their retention; then it goes on by itself (docs/troubleshooting.md, "When a disk is full").

  - name: retention does not wait any longer for a group, and deletes what it has not read
    interval: 15s
    input_series:
      - { series: 'tidelog_retention_unread_bytes_total{instance="a"}', values: '0x40 5000x80' }
      - { series: 'tidelog_retention_unread_bytes_total{instance="b"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 9m, alertname: TidelogUnreadDeleted }
      - eval_time: 12m
        alertname: TidelogUnreadDeleted
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: a has deleted records that a group of retention.waits.for.groups had yet to read
              do: Let the group catch up, or raise retention.waits.max.bytes where the disks have room; the log names topic and group.
      - { eval_time: 29m, alertname: TidelogUnreadDeleted }
