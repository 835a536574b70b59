# promtool test rules deploy/alerts.test.yml
#
# Each test feeds sample metrics to the rules in alerts.yml and checks which alerts fire.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a healthy cluster raises no alert
    interval: 15s
    input_series:
      - { series: 'up{job="tidelog",instance="a"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="b"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="c"}', values: '1x80' }
      - { series: 'tidelog_health_findings{instance="a",cause="node-down"}', values: '0x80' }
      - { series: 'tidelog_health_findings{instance="a",cause="under-replicated"}', values: '0x80' }
      - { series: 'tidelog_group_lag_seconds{instance="a",group="g",topic="t"}', values: '3x80' }
    alert_rule_test:
      - { eval_time: 15m, alertname: TidelogBrokerDown }
      - { eval_time: 15m, alertname: TidelogNoActiveController }
      - { eval_time: 15m, alertname: TidelogOfflinePartitions }
      - { eval_time: 15m, alertname: TidelogUnderMinIsrPartitions }
      - { eval_time: 15m, alertname: TidelogUnderReplicatedPartitions }
      - { eval_time: 15m, alertname: TidelogNodeDown }
      - { eval_time: 15m, alertname: TidelogConsumerLagHigh }

  - name: a stopped broker raises only TidelogBrokerDown
    interval: 15s
    input_series:
      - { series: 'up{job="tidelog",instance="a"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="b"}', values: '1x80' }
      - { series: 'up{job="tidelog",instance="c"}', values: '1x8 0x72' }
      - { series: 'tidelog_health_findings{instance="a",cause="node-down"}', values: '0x8 1x72' }
      - { series: 'tidelog_health_findings{instance="a",cause="under-replicated"}', values: '0x8 1x72' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TidelogBrokerDown
        exp_alerts:
          - exp_labels: { severity: warning, job: tidelog, instance: c }
            exp_annotations:
              summary: c is not responding
              description: Check the end of its log and restart it. Until it is back, a second failure can make partitions unavailable.
      - { eval_time: 15m, alertname: TidelogNoActiveController }
      - { eval_time: 15m, alertname: TidelogOfflinePartitions }
      - { eval_time: 15m, alertname: TidelogUnderMinIsrPartitions }
      - { eval_time: 15m, alertname: TidelogUnderReplicatedPartitions }
      - { eval_time: 15m, alertname: TidelogNodeDown }

  - name: a lagging replica on a running broker raises TidelogUnderReplicatedPartitions
    interval: 15s
    input_series:
      - { series: 'up{job="tidelog",instance="a"}', values: '1x80' }
      - { series: 'tidelog_health_findings{instance="a",cause="under-replicated"}', values: '1x80' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TidelogUnderReplicatedPartitions
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Partitions are under-replicated
              description: Replicas catch up automatically. If they do not, check the disk, network and throttle of their broker.

  - name: a filling disk raises TidelogDiskSpaceLow and then TidelogDiskFull
    interval: 15s
    input_series:
      - { series: 'tidelog_log_directory_size_bytes{instance="a",path="/data"}', values: '100x80' }
      - { series: 'tidelog_log_directory_free_bytes{instance="a",path="/data"}', values: '5x40 0x40' }
      - { series: 'tidelog_log_directory_nearly_full{instance="a",path="/data"}', values: '0x40 1x40' }
      - { series: 'tidelog_health_findings{instance="a",cause="disk-full"}', values: '0x40 1x40' }
    alert_rule_test:
      - { eval_time: 8m, alertname: TidelogDiskFull }
      - eval_time: 8m
        alertname: TidelogDiskSpaceLow
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, path: /data }
            exp_annotations:
              summary: /data on a has 5% free space
              description: Reduce retention.bytes or retention.ms of large topics, or reassign partitions, before the broker rejects writes.
      - { eval_time: 18m, alertname: TidelogDiskSpaceLow }
      - eval_time: 18m
        alertname: TidelogDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: 'a: A disk is nearly full, and the broker rejects writes to it'
              description: Delete records or topics, lower their retention, add disk space, or lower log.min.free.space. Writes resume automatically.

  - name: deleting unread records raises TidelogUnreadRecordsDeleted
    interval: 15s
    input_series:
      - { series: 'tidelog_retention_unread_bytes_total{instance="a"}', values: '0x40 5000x80' }
      - { series: 'tidelog_retention_unread_bytes_total{instance="b"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 9m, alertname: TidelogUnreadRecordsDeleted }
      - eval_time: 12m
        alertname: TidelogUnreadRecordsDeleted
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: a deleted records that a group in retention.waits.for.groups had not read
              description: Let the group catch up or raise retention.waits.max.bytes. The broker log names the topic and the group.
      - { eval_time: 29m, alertname: TidelogUnreadRecordsDeleted }

  - name: a bucket outage raises TidelogBucketUnavailable, and no alerts for its consequences
    interval: 15s
    input_series:
      - { series: 'tidelog_health_findings{instance="a",cause="bucket-unavailable"}', values: '1x160' }
      - { series: 'kafka_server_brokertopicmetrics_remotecopylagbytes{instance="a",topic="t"}', values: '2e9+1e8x160' }
      - { series: 'kafka_server_brokertopicmetrics_remotefetcherrors_total{instance="a",topic="t"}', values: '0+1x160' }
    alert_rule_test:
      - { eval_time: 4m, alertname: TidelogBucketUnavailable }
      - eval_time: 6m
        alertname: TidelogBucketUnavailable
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The bucket is unavailable, so uploads and remote reads wait
              description: Check remote.storage.endpoint, the network and the object store. Watch the free disk space until uploads resume.
      - { eval_time: 30m, alertname: TidelogUploadLagHigh }
      - { eval_time: 30m, alertname: TidelogRemoteFetchErrors }

  - name: slow uploads and a missing object raise alerts although the bucket is available
    interval: 15s
    input_series:
      - { series: 'tidelog_health_findings{instance="a",cause="backup-lag"}', values: '1x80' }
      - { series: 'kafka_server_brokertopicmetrics_remotecopylagbytes{instance="a",topic="t"}', values: '2147483648x80' }
      - { series: 'kafka_server_brokertopicmetrics_remotecopylagbytes{instance="b",topic="t"}', values: '0x20 4e9x60' }
      - { series: 'kafka_server_brokertopicmetrics_remotefetcherrors_total{instance="a",topic="t"}', values: '0+1x80' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TidelogBackupLag
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The recovery point is older than remote.tail.interval.ms allows
              description: Check the latency of the object store, the bandwidth to it, and the log of the node.
      - eval_time: 15m
        alertname: TidelogUploadLagHigh
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: a has 2GiB of segments that wait for their upload
              description: Check remote.log.manager.copy.max.bytes.per.second, the bandwidth to the bucket and open transactions. These segments stay on disk.
      - eval_time: 15m
        alertname: TidelogRemoteFetchErrors
        exp_alerts:
          - exp_labels: { severity: warning, topic: t }
            exp_annotations:
              summary: Reads of topic t from the bucket keep failing
              description: The broker log names the object. "tidelog remote verify" finds missing and corrupt objects.

  - name: a new dead letter raises TidelogDeadLettersWritten for 15 minutes
    interval: 15s
    input_series:
      - { series: 'kafka_log_log_logendoffset{instance="a",topic="dlq.emails",partition="0"}', values: '7x80 8x80' }
      # A replica that catches up has not received a new dead letter.
      - { series: 'kafka_log_log_logendoffset{instance="b",topic="dlq.emails",partition="0"}', values: '0x64 7x15 8x80' }
      - { series: 'kafka_log_log_logendoffset{instance="a",topic="emails",partition="0"}', values: '0+100x160' }
    alert_rule_test:
      - { eval_time: 19m, alertname: TidelogDeadLettersWritten }
      - eval_time: 22m
        alertname: TidelogDeadLettersWritten
        exp_alerts:
          - exp_labels: { severity: warning, topic: dlq.emails }
            exp_annotations:
              summary: Dead-letter topic dlq.emails received records in the last 15 minutes
              description: For a job queue, "tidelog queues dead" shows the errors, and "tidelog queues redrive" runs the jobs again.
      - { eval_time: 38m, alertname: TidelogDeadLettersWritten }

  - name: the queue alerts ignore conditions that last only a few minutes
    interval: 15s
    input_series:
      - { series: 'tidelog_health_findings{instance="a",cause="queue-without-workers"}', values: '1x12 0x4 1x64' }
      - { series: 'tidelog_health_findings{instance="a",cause="dead-letters-failing"}', values: '1x12 0x4 1x64' }
      - { series: 'tidelog_share_partition_read_ahead_stopped{group="g",topic="t",partition="0"}', values: '1x12 0x4 1x64' }
    alert_rule_test:
      - { eval_time: 3m, alertname: TidelogQueueWithoutWorkers }
      - { eval_time: 3m, alertname: TidelogDeadLettersFailing }
      - { eval_time: 3m, alertname: TidelogTooManyWaitingRecords }
      - eval_time: 18m
        alertname: TidelogQueueWithoutWorkers
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A job queue has pending jobs but no workers
              description: Start its workers, or check their logs. "tidelog queues list" shows the job counts.
      - eval_time: 18m
        alertname: TidelogDeadLettersFailing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A share group cannot write its dead letters
              description: Check that the topic in errors.deadletterqueue.topic.name exists, is available and has errors.deadletterqueue.group.enable=true. The broker keeps the records and retries.
      - eval_time: 18m
        alertname: TidelogTooManyWaitingRecords
        exp_alerts:
          - exp_labels: { severity: warning, group: g, topic: t }
            exp_annotations:
              summary: Share group g has reached the limit of delayed records in a partition of t
              description: Newer records are not delivered until some of the delayed ones are due. Add partitions to the topic.

  - name: a slow disk raises its own alert, and those for the stalled commits and the demotion
    interval: 15s
    input_series:
      - { series: 'tidelog_health_findings{instance="c",cause="disk-slow"}', values: '0x4 1x40' }
      - { series: 'tidelog_health_findings{instance="c",cause="commit-stalled"}', values: '0x4 1x8 0x32' }
      - { series: 'tidelog_health_findings{instance="a",cause="broker-demoted"}', values: '0x12 1x32' }
      - { series: 'tidelog_health_findings{instance="c",cause="broker-demoted"}', values: '0x12 1x32' }
    alert_rule_test:
      - { eval_time: 2m, alertname: TidelogDiskSlow }
      - eval_time: 2m
        alertname: TidelogCommitStalled
        exp_alerts:
          - exp_labels: { severity: critical, instance: c }
            exp_annotations:
              summary: 'c: Partitions do not commit their records, so writes with acks=all time out'
              description: Check the disks, CPU load and network of the brokers that the partitions wait for.
      - { eval_time: 10m, alertname: TidelogCommitStalled }
      - eval_time: 10m
        alertname: TidelogDiskSlow
        exp_alerts:
          - exp_labels: { severity: warning, instance: c }
            exp_annotations:
              summary: 'c: A disk takes seconds to complete a write'
              description: Check the device, its I/O limits and the other processes that use it.
      - eval_time: 10m
        alertname: TidelogBrokerDemoted
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The controller has demoted a broker that makes no progress
              description: Repair the cause. The controller lifts the demotion once the broker has stayed healthy.

  - name: missing evidence of health raises an alert
    interval: 15s
    input_series:
      - { series: 'tidelog_health_findings{instance="a",cause="unknown"}', values: '1x60 stale' }
    alert_rule_test:
      - { eval_time: 14m, alertname: TidelogHealthMetricsMissing }
      - eval_time: 14m
        alertname: TidelogHealthUnknown
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a: The state of the cluster is not fully known'
              description: Check the /readyz endpoint and the log of each broker.
      - eval_time: 30m
        alertname: TidelogHealthMetricsMissing
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Prometheus receives no health findings, so the health alerts cannot fire
              description: Check the scrape targets, the relabeling rules and prometheus.max.scrape.bytes.
