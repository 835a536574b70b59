# Generated from deploy/alerts.yml.
# Prometheus alerting rules for Tidelog. alerts.test.yml tests them.
groups:
  # One rule per cause of the health model (docs/monitoring.md#health-model). "tidelog doctor" shows the details. While a
  # node has failed, the alerts for its consequences that need no separate action are suppressed.
  - name: tidelog-health
    rules:
      - alert: TidelogNoActiveController
        expr: max(tidelog_health_findings{cause="no-quorum"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no active controller
          description: Start the controllers that are down, or repair the network between them. If a majority is lost permanently, see docs/disaster-recovery.md.
      - alert: TidelogNetworkPartition
        expr: max(tidelog_health_findings{cause="network-partition"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Running nodes cannot reach each other
          description: Check the network, firewalls and inter-node TLS and SASL settings between these nodes.
      - alert: TidelogNodeDown
        expr: >-
          max(tidelog_health_findings{cause="node-down"}) > 0
          unless on() count(up{job="tidelog"} == 0) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A node is down
          description: Check the end of its log and start it. Its replicas catch up automatically.
      - alert: TidelogNodeUnresponsive
        expr: >-
          max(tidelog_health_findings{cause="node-unresponsive"}) > 0
          unless on() count(up{job="tidelog"} == 0) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A node does not respond
          description: Check whether its process is paused or blocked by a hung disk, and whether the network to its host works.
      - alert: TidelogWrongAdvertisedListener
        expr: max(tidelog_health_findings{cause="advertised-listener"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A running broker cannot be reached at its advertised address
          description: Correct advertised.listeners of the broker and restart it.
      - alert: TidelogDiskFailed
        expr: max by (instance) (tidelog_health_findings{cause="disk-failed"}) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }}: A log directory is offline'
          description: Replace the disk, leave the log directory empty and restart the broker.
      - alert: TidelogDiskFull
        expr: max by (instance) (tidelog_health_findings{cause="disk-full"}) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }}: A disk is nearly full, and the broker rejects writes to it'
          description: Delete records or topics, lower their retention, add disk space, or lower log.min.free.space. Writes resume automatically.
      - alert: TidelogDiskHung
        expr: max by (instance) (tidelog_health_findings{cause="disk-hung"}) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }}: A disk does not complete writes'
          description: Check the device or network volume. If it does not recover, remove it from log.dirs and restart the broker.
      - alert: TidelogDiskSlow
        expr: max by (instance) (tidelog_health_findings{cause="disk-slow"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}: A disk takes seconds to complete a write'
          description: Check the device, its I/O limits and the other processes that use it.
      - alert: TidelogFileDescriptorsExhausted
        expr: max by (instance) (tidelog_health_findings{cause="descriptors-exhausted"}) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }}: A node has run out of file descriptors'
          description: Raise the open file limit (ulimit -n) and restart the node, or lower max.connections.
      - alert: TidelogMetadataStale
        expr: max(tidelog_health_findings{cause="metadata-stale"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A running node does not receive or apply the cluster metadata
          description: Check its log, its metadata disk and its connection to the active controller, including the MTU.
      - alert: TidelogReplicationStalled
        expr: max(tidelog_health_findings{cause="replication-stalled"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A follower gets no responses to its replica fetches
          description: Check the CPU load and the logs of these brokers, and the network between them, including the MTU.
      - alert: TidelogBrokerFenced
        expr: max(tidelog_health_findings{cause="broker-fenced"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A running broker is fenced and serves no clients
          description: A starting broker is unfenced once it has caught up. Otherwise check its log and that its node.id is unique.
      - alert: TidelogBrokerDemoted
        expr: max(tidelog_health_findings{cause="broker-demoted"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The controller has demoted a broker that makes no progress
          description: Repair the cause. The controller lifts the demotion once the broker has stayed healthy.
      - alert: TidelogCertificateExpired
        expr: max by (instance) (tidelog_health_findings{cause="certificate-expired"}) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }}: A TLS certificate has expired'
          description: Replace the key store file. The node reloads it without a restart.
      - alert: TidelogOfflinePartitions
        expr: max(tidelog_health_findings{cause="offline-partitions"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Partitions are offline and cannot be read or written
          description: Restore the brokers that host their replicas. If those replicas are lost, "tidelog leader-election --election-type unclean" elects another one, which can lose records.
      - alert: TidelogUnderMinIsrPartitions
        expr: max(tidelog_health_findings{cause="under-min-isr"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Partitions are below min.insync.replicas and reject writes with acks=all
          description: Restore the missing replicas. Lowering min.insync.replicas restores writes but risks data loss.
      - alert: TidelogCommitStalled
        expr: max by (instance) (tidelog_health_findings{cause="commit-stalled"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }}: Partitions do not commit their records, so writes with acks=all time out'
          description: Check the disks, CPU load and network of the brokers that the partitions wait for.
      - alert: TidelogInternalTopicMissing
        expr: max(tidelog_health_findings{cause="internal-topic"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: An internal topic cannot be created, because its replication factor exceeds the number of brokers
          description: Lower the replication factor on every broker and restart them, or add brokers.
      - alert: TidelogHangingTransaction
        expr: >-
          max(tidelog_health_findings{cause="hanging-transaction"}) > 0
          or sum(kafka_server_replicamanager_partitionswithlatetransactionscount) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: A transaction that no coordinator knows blocks read_committed consumers
          description: Run "tidelog transactions find-hanging", which prints the command that aborts the transaction.
      - alert: TidelogLimitReached
        expr: max by (instance) (tidelog_health_findings{cause="limit-reached"}) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }}: A broker rejects clients because a limit is reached'
          description: Stop the client that uses up the limit, or raise the limit.
      - alert: TidelogBucketNotOwned
        expr: max(tidelog_health_findings{cause="bucket-not-owned"}) > 0
        labels: { severity: critical }
        annotations:
          summary: The cluster does not own its prefix in the bucket, so it is not backed up
          description: Run "tidelog doctor" for the reason, and see docs/troubleshooting.md#prefix-not-owned.
      - alert: TidelogBucketDenied
        expr: max(tidelog_health_findings{cause="bucket-denied"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The bucket rejects the credentials or does not exist
          description: Check remote.storage.url, the credentials and the bucket policy. Uploads resume automatically.
      - alert: TidelogBucketUnavailable
        expr: max(tidelog_health_findings{cause="bucket-unavailable"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The bucket is unavailable, so uploads and remote reads wait
          description: Check remote.storage.endpoint, the network and the object store. Watch the free disk space until uploads resume.
      - alert: TidelogHealthUnknown
        expr: max by (instance) (tidelog_health_findings{cause="unknown"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}: The state of the cluster is not fully known'
          description: Check the /readyz endpoint and the log of each broker.
      - alert: TidelogCorruptLog
        expr: max by (instance) (tidelog_health_findings{cause="corrupt-log"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}: A replica has a corrupt or unreadable log'
          description: The broker replicates it again if another replica is in sync (docs/troubleshooting.md#corrupt-segment).
      - alert: TidelogClockSkew
        expr: max(tidelog_health_findings{cause="clock-skew"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The clocks of the brokers differ
          description: Synchronize the clocks with NTP. Retention, transaction timeouts and tokens depend on them.
      - alert: TidelogReassignmentStuck
        expr: max(tidelog_health_findings{cause="stuck-reassignment"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A partition reassignment makes no progress
          description: Restore the target broker or raise the replication throttle. "tidelog reassign cancel" cancels it.
      - alert: TidelogUnderReplicatedPartitions
        expr: >-
          max(tidelog_health_findings{cause="under-replicated"}) > 0
          unless on() count(up{job="tidelog"} == 0) > 0
          unless on() max(tidelog_health_findings{cause=~"node-.*|network-partition|advertised-listener|broker-fenced|disk-.*"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Partitions are under-replicated
          description: Replicas catch up automatically. If they do not, check the disk, network and throttle of their broker.
      - alert: TidelogBackupLag
        expr: max(tidelog_health_findings{cause="backup-lag"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The recovery point is older than remote.tail.interval.ms allows
          description: Check the latency of the object store, the bandwidth to it, and the log of the node.
      - alert: TidelogLongTransaction
        expr: max(tidelog_health_findings{cause="open-transaction"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A long transaction blocks read_committed consumers
          description: Check its producer, which must commit or abort. The coordinator aborts it after transaction.timeout.ms.
      - alert: TidelogGroupBlocked
        expr: max(tidelog_health_findings{cause="group-blocked"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A consumer group is blocked by an open transaction
          description: Its read_committed consumers resume when the transaction is committed or aborted.
      - alert: TidelogGroupRebalancing
        expr: max(tidelog_health_findings{cause="group-rebalancing"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A consumer group does not finish rebalancing
          description: Look for a consumer that keeps restarting, or that exceeds max.poll.interval.ms or session.timeout.ms.
      - alert: TidelogGroupStalled
        expr: max(tidelog_health_findings{cause="group-stalled"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A consumer group has lag but commits no progress
          description: Look for a blocked handler, a record that the consumer cannot process, or an open transaction.
      - alert: TidelogDeadLettersFailing
        expr: max(tidelog_health_findings{cause="dead-letters-failing"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A share group cannot write its dead letters
          description: Check that the topic in errors.deadletterqueue.topic.name exists, is available and has errors.deadletterqueue.group.enable=true. The broker keeps the records and retries.
      - alert: TidelogQueueWithoutWorkers
        expr: max(tidelog_health_findings{cause="queue-without-workers"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A job queue has pending jobs but no workers
          description: Start its workers, or check their logs. "tidelog queues list" shows the job counts.
      - alert: TidelogLimitNearlyReached
        expr: max by (instance) (tidelog_health_findings{cause="limit-nearly-reached"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}: A node uses at least 80% of a limit'
          description: Raise the limit with "tidelog configs alter", which needs no restart, or stop the client that uses it up.
      - alert: TidelogClientThrottled
        expr: max(tidelog_health_findings{cause="client-throttled"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: A client exceeds its quota and is throttled
          description: Reduce its traffic, or raise the quota with "tidelog quotas".
      - alert: TidelogCertificateExpiring
        expr: max by (instance) (tidelog_health_findings{cause="certificate-expiring"}) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}: A TLS certificate expires within 30 days'
          description: Replace the key store file. The node reloads it without a restart.
      - alert: TidelogMisconfiguration
        expr: max(tidelog_health_findings{cause="misconfiguration"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A setting is likely to cause problems
          description: Run "tidelog doctor" for the setting and its fix.
      - alert: TidelogErrorsLogged
        expr: max by (instance) (tidelog_health_findings{cause="logged-error"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}: A node recently logged an error'
          description: See the log of the node for the full entry.
  # Conditions that need Prometheus: a failed scrape, or a trend over time.
  - name: tidelog
    rules:
      - alert: TidelogBrokerDown
        expr: up{job="tidelog"} == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is not responding'
          description: Check the end of its log and restart it. Until it is back, a second failure can make partitions unavailable.
      - alert: TidelogHealthMetricsMissing
        expr: >-
          absent(tidelog_health_findings)
          or (up{job="tidelog"} == 1 unless on (instance) tidelog_health_findings)
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: Prometheus receives no health findings, so the health alerts cannot fire
          description: Check the scrape targets, the relabeling rules and prometheus.max.scrape.bytes.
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
      - alert: TidelogDeadLettersWritten
        expr: >-
          sum by (topic) (
            max by (topic, partition) (kafka_log_log_logendoffset{topic=~"dlq[.].+"})
            - max by (topic, partition) (kafka_log_log_logendoffset{topic=~"dlq[.].+"} offset 15m)
          ) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Dead-letter topic {{ $labels.topic }} received records in the last 15 minutes'
          description: For a job queue, "tidelog queues dead" shows the errors, and "tidelog queues redrive" runs the jobs again.
      - alert: TidelogTooManyWaitingRecords
        expr: max by (group, topic) (tidelog_share_partition_read_ahead_stopped) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Share group {{ $labels.group }} has reached the limit of delayed records in a partition of {{ $labels.topic }}'
          description: Newer records are not delivered until some of the delayed ones are due. Add partitions to the topic.
      - alert: TidelogUnreadRecordsDeleted
        expr: increase(tidelog_retention_unread_bytes_total[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} deleted records that a group in retention.waits.for.groups had not read'
          description: Let the group catch up or raise retention.waits.max.bytes. The broker log names the topic and the group.
      # The minimum ignores the segments that wait briefly for their upload.
      - alert: TidelogUploadLagHigh
        expr: >-
          sum by (instance) (min_over_time(kafka_server_brokertopicmetrics_remotecopylagbytes{topic!=""}[10m])) > 2^30
          unless on() max(tidelog_health_findings{cause=~"bucket-.*"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B of segments that wait for their upload'
          description: Check remote.log.manager.copy.max.bytes.per.second, the bandwidth to the bucket and open transactions. These segments stay on disk.
      - alert: TidelogRemoteFetchErrors
        expr: >-
          sum by (topic) (increase(kafka_server_brokertopicmetrics_remotefetcherrors_total{topic!=""}[5m])) > 0
          unless on() max(tidelog_health_findings{cause=~"bucket-(denied|unavailable)"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Reads of topic {{ $labels.topic }} from the bucket keep failing'
          description: The broker log names the object. "tidelog remote verify" finds missing and corrupt objects.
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
