# Generated from deploy/alerts.yml.
# Prometheus alerting rules for Tidelog. See docs/operate/monitoring.md#alerts.
#
# A critical alert reports harm, once per cluster. A warning reports a fault or a risk, and "tidelog doctor" explains both.
#
# The rules form one group because their order matters: "unless ... ALERTS" suppresses the consequences of an earlier alert
# while that alert fires, and for two more minutes of recovery. The label tidelog_scope marks the alerts that have such
# consequences. min_over_time() adds to the "for" duration of a single condition.
#
# Every selector of a metric names the job, and every aggregation keeps the target label kafka_cluster, so that one Prometheus
# can watch several clusters. test/conformance/src/monitoring/alerts.conformance.ts tests every rule.
groups:
  - name: tidelog
    rules:
      # Present if the active controller can reach a majority of the voters, or if most nodes can reach the active controller.
      - record: cluster:tidelog_has_controller
        expr: >-
          group by (job, kafka_cluster) (
            tidelog_health_findings{job="tidelog",cause="no-quorum"} == 0
            and on (kafka_cluster, instance) kafka_controller_kafkacontroller_activecontrollercount{job="tidelog"} == 1
            or avg by (job, kafka_cluster) (tidelog_health_findings{job="tidelog",cause="no-quorum"}) < 0.5
          )
      - record: node:tidelog_isolated
        expr: >-
          group by (job, kafka_cluster, instance) (tidelog_health_findings{job="tidelog",cause="no-quorum"} > 0)
          and on (kafka_cluster) cluster:tidelog_has_controller{job="tidelog"}
      # The majority's view. An isolated node has outdated metadata, so only its findings about its own resources count.
      - record: node:tidelog_findings
        expr: >-
          max by (job, kafka_cluster, instance, cause) (
            tidelog_health_findings{job="tidelog",cause=~"(disk|descriptors|certificate|limit|corrupt|logged)-.+|broker-busy"}
            or tidelog_health_findings{job="tidelog"} unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
          )
      - record: cluster:tidelog_findings
        expr: max by (job, kafka_cluster, cause) (node:tidelog_findings{job="tidelog"})

      # Service discovery can drop the targets of a failed cluster, so the rule remembers each cluster for a day.
      - alert: TidelogClusterDown
        expr: >-
          (group by (kafka_cluster) (last_over_time(up{job="tidelog"}[1d])) unless group by (kafka_cluster) (up{job="tidelog"} == 1))
          or absent_over_time(up{job="tidelog"}[1d])
        for: 30s
        labels: { severity: critical, tidelog_scope: cluster }
        annotations:
          summary: No node of the cluster responds to Prometheus
          description: Start the nodes. If they are running, check the scrape targets and the network, because the other alerts have no data.
          runbook_url: docs/operate/troubleshooting.md#cluster-down
      # A node responds to scrapes while it loads its logs, but reports no health findings until it has loaded them.
      - alert: TidelogClusterNotStarting
        expr: >-
          (
            group by (kafka_cluster) (max_over_time(up{job="tidelog"}[5m]) == 1)
            unless group by (kafka_cluster) (last_over_time(tidelog_health_findings{job="tidelog"}[5m]))
            or count by (kafka_cluster) (changes(process_start_time_seconds{job="tidelog"}[15m]) > 3)
            > count by (kafka_cluster) (up{job="tidelog"}) / 2
          )
          unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",tidelog_scope="cluster",alertname!="TidelogClusterNotStarting"}[2m])
        for: 5m
        labels: { severity: critical, tidelog_scope: cluster }
        annotations:
          summary: No node reports a completed startup, or most nodes keep restarting
          description: Check the end of the log of each node's previous run.
          runbook_url: docs/operate/troubleshooting.md#node-down
      - alert: TidelogNoActiveController
        expr: >-
          group by (kafka_cluster) (cluster:tidelog_findings{job="tidelog",cause="no-quorum"} > 0)
          unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",alertname="TidelogClusterDown"}[2m])
        for: 30s
        labels: { severity: critical, tidelog_scope: cluster }
        annotations:
          summary: The cluster has no active controller
          description: Run "tidelog doctor", which names the controllers that are down or unreachable.
          causes: &causes >-
            {{ range $i, $found := printf "cluster:tidelog_findings{kafka_cluster=%q} > 0" $labels.kafka_cluster | query | sortByLabel "cause" -}}
            {{ if $i }}, {{ end }}{{ $found.Labels.cause }}{{ end }}
          runbook_url: docs/operate/troubleshooting.md#no-active-controller
      # The active controller's count covers a cluster in which only dedicated controllers are running. A broker with a hung
      # disk keeps only the leaderships that no other broker can take.
      - alert: TidelogPartitionsUnavailable
        expr: >-
          group by (kafka_cluster) (
            cluster:tidelog_findings{job="tidelog",cause=~"offline-partitions|under-min-isr|commit-stalled"} > 0
            or kafka_controller_kafkacontroller_offlinepartitionscount{job="tidelog"} > 0
            and kafka_controller_kafkacontroller_activecontrollercount{job="tidelog"} == 1
            or node:tidelog_findings{job="tidelog",cause="disk-hung"} > 0
            and on (kafka_cluster, instance) kafka_server_replicamanager_leadercount{job="tidelog"} > 0
            unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
          )
          unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",alertname=~"Tidelog(ClusterDown|NoActiveController)"}[2m])
        for: 30s
        labels: { severity: critical, tidelog_scope: cluster }
        annotations:
          summary: Partitions cannot be read, or cannot be written with acks=all
          description: Run "tidelog doctor", which names the partitions and the brokers that they wait for.
          causes: *causes
          runbook_url: docs/operate/troubleshooting.md#offline-or-under-replicated-partitions
      - alert: TidelogDiskFull
        expr: >-
          group by (kafka_cluster) (cluster:tidelog_findings{job="tidelog",cause="disk-full"} > 0)
          unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",tidelog_scope="cluster"}[2m])
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A disk is nearly full, and its node rejects writes to it
          description: Run "tidelog doctor", which names the disk and its largest topics.
          runbook_url: docs/operate/troubleshooting-storage.md#disk-full
      - alert: TidelogClientsRejected
        expr: >-
          group by (kafka_cluster) (cluster:tidelog_findings{job="tidelog",cause=~"advertised-listener|certificate-expired|descriptors-exhausted|identity-provider|limit-reached"} > 0)
          unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",tidelog_scope="cluster"}[2m])
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Clients cannot connect to a node, or a limit rejects their requests
          description: Run "tidelog doctor", which names the address, the certificate, the identity provider or the limit.
          causes: *causes
          runbook_url: docs/operate/troubleshooting.md#runbooks
      - alert: TidelogClientsBlocked
        expr: >-
          group by (kafka_cluster) (
            cluster:tidelog_findings{job="tidelog",cause=~"internal-topic|hanging-transaction"} > 0
            or (
              cluster:tidelog_findings{job="tidelog",cause="queue-offline"} > 0
              or kafka_server_replicamanager_partitionswithlatetransactionscount{job="tidelog"} > 0
              unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
            )
            unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",tidelog_scope="cluster"}[2m])
          )
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Clients wait for a hanging transaction, an internal topic or an offline job queue
          description: Run "tidelog doctor", which names the transaction, the topic or the queue.
          causes: *causes
          runbook_url: docs/operate/troubleshooting.md#runbooks
      - alert: TidelogBackupStopped
        expr: >-
          group by (kafka_cluster) (
            cluster:tidelog_findings{job="tidelog",cause=~"bucket-not-owned|bucket-denied"} > 0
            or min_over_time(cluster:tidelog_findings{job="tidelog",cause="bucket-unavailable"}[4m]) > 0
          )
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The cluster cannot write to its bucket, so new records are neither tiered nor backed up
          description: Run "tidelog doctor" for the error and the backup checkpoint. Watch the free disk space until uploads resume.
          causes: *causes
          runbook_url: docs/operate/troubleshooting-storage.md#bucket-unavailable-or-access-denied
      # increase() misses an event before the first scrape or during a gap, so the rule also compares with the last known value.
      - alert: TidelogUncleanElection
        expr: >-
          group by (kafka_cluster) (
            increase(kafka_controller_controllerstats_uncleanleaderelections_total{job="tidelog"}[10m]) > 0
            or last_over_time(kafka_controller_controllerstats_uncleanleaderelections_total{job="tidelog"}[10m]) > 0
            unless last_over_time(kafka_controller_controllerstats_uncleanleaderelections_total{job="tidelog"}[10m])
            == last_over_time(kafka_controller_controllerstats_uncleanleaderelections_total{job="tidelog"}[1d] offset 10m)
          )
        labels: { severity: critical }
        annotations:
          summary: Partitions had an unclean leader election and may have lost records
          description: The log of the active controller names the partitions.
          runbook_url: docs/operate/troubleshooting.md#unclean-leader-election
      - alert: TidelogUnreadRecordsDeleted
        expr: >-
          group by (kafka_cluster) (
            increase(tidelog_retention_unread_bytes_total{job="tidelog"}[15m]) > 0
            or last_over_time(tidelog_retention_unread_bytes_total{job="tidelog"}[15m]) > 0
            unless last_over_time(tidelog_retention_unread_bytes_total{job="tidelog"}[15m])
            == last_over_time(tidelog_retention_unread_bytes_total{job="tidelog"}[1d] offset 15m)
          )
        labels: { severity: critical }
        annotations:
          summary: Retention deleted records that a group in retention.waits.for.groups had not read
          description: Let the group catch up or raise retention.waits.max.bytes. The broker log names the topic and the group.
          runbook_url: docs/operate/troubleshooting-clients.md#unread-records-deleted

      - alert: TidelogNodeDown
        expr: >-
          group by (kafka_cluster, instance) (up{job="tidelog"} == 0 or changes(process_start_time_seconds{job="tidelog"}[15m]) > 3)
          and on (kafka_cluster) up{job="tidelog"} == 1
        for: 30s
        labels: { severity: warning, tidelog_scope: node }
        annotations:
          summary: '{{ $labels.instance }} does not respond, or has restarted more than three times in 15 minutes'
          description: Check the end of its log. Until it is back, a second failure can make partitions unavailable.
          runbook_url: docs/operate/troubleshooting.md#node-down
      - alert: TidelogDiskFault
        expr: >-
          node:tidelog_findings{job="tidelog",cause=~"disk-failed|disk-full|disk-hung"} > 0
          or min_over_time(node:tidelog_findings{job="tidelog",cause="disk-slow"}[2m]) > 0
        labels: { severity: warning, tidelog_scope: node }
        annotations:
          summary: '{{ $labels.instance }} has a problem with a disk ({{ $labels.cause }})'
          description: Run "tidelog doctor", which names the directory and the error.
          runbook_url: docs/operate/troubleshooting.md#runbooks
      - alert: TidelogNodeIsolated
        expr: >-
          node:tidelog_isolated{job="tidelog"}
          unless on (kafka_cluster, instance) last_over_time(ALERTS{alertstate="firing",alertname="TidelogDiskFault"}[2m])
        for: 30s
        labels: { severity: warning, tidelog_scope: node }
        annotations:
          summary: '{{ $labels.instance }} has no contact with the active controller'
          description: Run "tidelog doctor", which names the connections that fail.
          runbook_url: docs/operate/troubleshooting.md#isolated-node
      - alert: TidelogNodeDegraded
        expr: >-
          group by (kafka_cluster) (
            cluster:tidelog_findings{job="tidelog",cause="advertised-listener"} > 0
            unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",alertname="TidelogClientsRejected"}[2m])
            or cluster:tidelog_findings{job="tidelog",cause=~"network-partition|metadata-stale|replication-stalled"} > 0
            unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",alertname=~"Tidelog(NodeIsolated|NoActiveController)"}[2m])
            or cluster:tidelog_findings{job="tidelog",cause=~"node-down|node-unresponsive|broker-demoted"} > 0
            unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",alertname=~"Tidelog(NodeDown|DiskFault|NodeIsolated|NoActiveController)"}[2m])
          )
        for: 1m
        labels: { severity: warning, tidelog_scope: node }
        annotations:
          summary: A node is unreachable for other nodes, or makes no progress
          description: Run "tidelog doctor", which names the node.
          causes: *causes
          runbook_url: docs/operate/troubleshooting.md#runbooks
      - alert: TidelogReplicasNotInSync
        expr: >-
          group by (kafka_cluster) (
            cluster:tidelog_findings{job="tidelog",cause=~"under-replicated|broker-fenced"} > 0
            unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",tidelog_scope="node"}[2m])
            or min_over_time(cluster:tidelog_findings{job="tidelog",cause="stuck-reassignment"}[10m]) > 0
            or tidelog_balancer_waits{job="tidelog",obstacle="stalled"} and tidelog_balancer_waits{job="tidelog",obstacle="stalled"} offset 10m
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Replicas do not catch up with their leaders
          description: Run "tidelog doctor", which names the partitions and the brokers.
          causes: *causes
          runbook_url: docs/operate/troubleshooting.md#offline-or-under-replicated-partitions
      - alert: TidelogRecordsUnreadable
        expr: >-
          group by (kafka_cluster, instance) (node:tidelog_findings{job="tidelog",cause="corrupt-log"} > 0)
          or group by (kafka_cluster) (min_over_time(cluster:tidelog_findings{job="tidelog",cause="bucket-lost-objects"}[10m]) > 0)
          or group by (kafka_cluster, topic) (
            increase(kafka_server_brokertopicmetrics_remotefetcherrors_total{job="tidelog",topic!=""}[5m]) > 0
            and increase(kafka_server_brokertopicmetrics_remotefetcherrors_total{job="tidelog",topic!=""}[5m] offset 5m) > 0
          )
          unless on (kafka_cluster) cluster:tidelog_findings{job="tidelog",cause=~"bucket-denied|bucket-unavailable|bucket-lost-objects"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Records{{ with $labels.topic }} of {{ . }}{{ end }} cannot be read from {{ or $labels.instance "the bucket" }}'
          description: The broker log names the file or the object. Run "tidelog doctor", and "tidelog backup verify" for the bucket.
          causes: *causes
          runbook_url: docs/operate/troubleshooting.md#runbooks
      - alert: TidelogBackupLag
        expr: >-
          group by (kafka_cluster) (
            cluster:tidelog_findings{job="tidelog",cause="backup-lag"} > 0
            or min_over_time(cluster:tidelog_findings{job="tidelog",cause="bucket-read-only"}[10m]) > 0
            or sum by (kafka_cluster, instance) (min_over_time(kafka_server_brokertopicmetrics_remotecopylagbytes{job="tidelog",topic!=""}[15m])) > 2^30
          )
          unless on (kafka_cluster) last_over_time(ALERTS{alertstate="firing",alertname=~"Tidelog(BackupStopped|NoActiveController)"}[2m])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The backup or the upload of segments lags
          description: Run "tidelog backup status" for the backup checkpoint and the upload lag of each broker.
          causes: *causes
          runbook_url: docs/operate/troubleshooting-storage.md#bucket-unavailable-or-access-denied
      # A pass of the garbage collector continues after a failed deletion, so the next error can be an hour later.
      - alert: TidelogBucketCleanupErrors
        expr: >-
          sum by (kafka_cluster) (increase(tidelog_remote_backup_errors_total{job="tidelog",operation="collect"}[90m])) > 0
          unless on (kafka_cluster) cluster:tidelog_findings{job="tidelog",cause=~"bucket-denied|bucket-unavailable"} > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: The garbage collector keeps failing, so the bucket grows and keeps deleted records
          description: The log of the active controller names the object and the error.
          runbook_url: docs/operate/troubleshooting-storage.md#bucket-unavailable-or-access-denied
      # The errors must last for ten minutes, so that a deploy that fences the previous instances raises nothing.
      # The second condition finds infrequent writers: writes were rejected in each of three consecutive hours.
      - alert: TidelogRequestsRejected
        expr: >-
          sum by (kafka_cluster, error) (rate(kafka_network_requestmetrics_errors_total{job="tidelog"}[5m])) > 0
          or count_over_time((sum by (kafka_cluster, error) (rate(kafka_network_requestmetrics_errors_total{
          job="tidelog", request=~"Produce|AddJobs", error!~"PRODUCER_FENCED|INVALID_PRODUCER_EPOCH"
          }[65m])) > 0)[3h:1h]) >= 3
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Requests keep failing with {{ $labels.error }}'
          description: Run "tidelog doctor" or search the broker log for the error. Both name the client and the resource.
          runbook_url: docs/operate/troubleshooting-clients.md#rejected-requests
      - alert: TidelogConsumersStalled
        expr: >-
          group by (kafka_cluster) (
            cluster:tidelog_findings{job="tidelog",cause=~"group-offset-unchanged|group-rebalancing|frequent-rebalances"} > 0
            or min_over_time(cluster:tidelog_findings{job="tidelog",cause=~"open-transaction|group-blocked"}[5m]) > 0
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Consumers commit no progress, keep rebalancing or wait for an open transaction
          description: Run "tidelog doctor", which names the group and the member, or the transaction.
          causes: *causes
          runbook_url: docs/operate/troubleshooting-clients.md#lagging-consumer-group
      # The series is absent while the group moves to another coordinator. That must not resolve the alert.
      - alert: TidelogConsumerLagHigh
        expr: >-
          (
            max by (kafka_cluster, group, topic) (
              tidelog_group_lag_seconds{job="tidelog"} unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
            )
            or max by (kafka_cluster, group, topic) (
              last_over_time(tidelog_group_lag_seconds{job="tidelog"}[3m]) unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
            )
          ) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Group {{ $labels.group }} lags by {{ $value | humanizeDuration }} on topic {{ $labels.topic }}'
          description: Run "tidelog doctor", which reports whether its consumers are slow, stuck or absent.
          runbook_url: docs/operate/troubleshooting-clients.md#lagging-consumer-group
      # This is a warning because an abandoned group misses records too, until its offsets expire.
      - alert: TidelogGroupMissedRecords
        expr: >-
          group by (kafka_cluster, group, topic) (
            increase(tidelog_group_skipped_records_total{job="tidelog"}[15m]) > 0
            or last_over_time(tidelog_group_skipped_records_total{job="tidelog"}[15m]) > 0
            unless last_over_time(tidelog_group_skipped_records_total{job="tidelog"}[15m])
            == last_over_time(tidelog_group_skipped_records_total{job="tidelog"}[1d] offset 15m)
          )
        labels: { severity: warning }
        annotations:
          summary: 'Records of topic {{ $labels.topic }} were deleted before {{ with $labels.group }}group {{ . }}{{ else }}a consumer{{ end }} had read them'
          description: The broker log has the offsets. If the group needs every record, raise the retention.
          runbook_url: docs/operate/troubleshooting-clients.md#unread-records-deleted
      - alert: TidelogQueueStalled
        expr: >-
          cluster:tidelog_findings{job="tidelog",cause=~"queue-overdue|dead-letters-failing|share-partition-paused"} > 0
          or min_over_time(cluster:tidelog_findings{job="tidelog",cause="queue-without-workers"}[5m]) > 0
          or group by (kafka_cluster, group, topic) (tidelog_share_partition_read_ahead_stopped{job="tidelog"} > 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A job queue or share group is stalled: {{ or $labels.cause "too many waiting records" }}{{ with $labels.group }} in group {{ . }}{{ end }}'
          description: Run "tidelog doctor" and "tidelog queues list".
          runbook_url: docs/operate/troubleshooting-clients.md#stalled-queue-or-dead-letters
      # A partition with records counts unless its end offset is known to be unchanged, so a new topic counts too.
      - alert: TidelogDeadLetters
        expr: >-
          group by (kafka_cluster, queue) (tidelog_queue_jobs{job="tidelog",state="dead"} > 0)
          or count by (kafka_cluster, topic) (
            max by (kafka_cluster, topic, partition) (last_over_time(kafka_log_log_logendoffset{job="tidelog",topic=~"dlq[.].+"}[15m])) > 0
            unless
            max by (kafka_cluster, topic, partition) (last_over_time(kafka_log_log_logendoffset{job="tidelog",topic=~"dlq[.].+"}[15m])) == (
              max by (kafka_cluster, topic, partition) (kafka_log_log_logendoffset{job="tidelog",topic=~"dlq[.].+"} offset 15m)
              or max by (kafka_cluster, topic, partition) (last_over_time(kafka_log_log_logendoffset{job="tidelog",topic=~"dlq[.].+"}[1h] offset 15m))
            )
          )
        labels: { severity: warning }
        annotations:
          summary: '{{ with $labels.queue }}Job queue {{ . }} has dead jobs{{ end }}{{ with $labels.topic }}New dead letters are in topic {{ . }}{{ end }}'
          description: The errors are in "tidelog queues jobs --state dead", or in the __dlq.errors headers of each record.
          runbook_url: docs/operate/troubleshooting-clients.md#stalled-queue-or-dead-letters
      - alert: TidelogSchemaRegistryFailing
        expr: >-
          group by (kafka_cluster, instance) (
            rate(tidelog_schema_registry_requests_total{job="tidelog",status="503"}[2m]) > 0
            or increase(tidelog_schema_registry_requests_total{job="tidelog",status="500"}[15m]) > 0
            or tidelog_schema_registry_in_sync{job="tidelog"} == 0
          )
          unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The schema registry on {{ $labels.instance }} is unavailable or has returned status 500'
          description: The response or the broker log gives the cause.
          runbook_url: docs/operate/troubleshooting-clients.md#schema-registry-unavailable
      - alert: TidelogDiskSpaceLow
        expr: >-
          tidelog_log_directory_free_bytes{job="tidelog"} / tidelog_log_directory_size_bytes{job="tidelog"} < 0.1
          unless tidelog_log_directory_nearly_full{job="tidelog"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.path }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} free space'
          description: Run "tidelog doctor", which names the largest topics on that disk.
          runbook_url: docs/operate/troubleshooting-storage.md#disk-full
      - alert: TidelogCapacityLow
        expr: >-
          group by (kafka_cluster, instance, cause) (
            node:tidelog_findings{job="tidelog",cause=~"broker-busy|limit-nearly-reached"} > 0
            or min_over_time(cluster:tidelog_findings{job="tidelog",cause="client-throttled"}[25m]) > 0
            or label_replace(process_open_fds{job="tidelog"} / process_max_fds{job="tidelog"} > 0.8, "cause", "descriptors-low", "", "")
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The load is close to a limit{{ with $labels.instance }} on {{ . }}{{ end }} ({{ $labels.cause }})'
          description: Reduce the load or raise the limit. "tidelog doctor" names the CPU limits, state limits and quotas.
          runbook_url: docs/operate/troubleshooting.md#runbooks
      # The first condition also names the node for TidelogClientsRejected, and reports rejections that are too brief for it.
      - alert: TidelogMaintenanceNeeded
        expr: >-
          max_over_time(node:tidelog_findings{job="tidelog",cause=~"certificate-expiring|certificate-expired|descriptors-exhausted|limit-reached"}[2m]) > 0
          or min_over_time(node:tidelog_findings{job="tidelog",cause="logged-error"}[9m]) > 0
          or min_over_time(cluster:tidelog_findings{job="tidelog",cause="clock-skew"}[4m]) > 0
          or min_over_time(cluster:tidelog_findings{job="tidelog",cause=~"misconfiguration|voter-lagging|retention-blocked|low-redundancy|broker-crashing"}[14m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ or $labels.instance "The cluster" }} needs maintenance ({{ $labels.cause }})'
          description: Run "tidelog doctor" for the details.
          runbook_url: docs/operate/troubleshooting.md#runbooks
      - alert: TidelogMonitoringIncomplete
        expr: >-
          group by (kafka_cluster, instance, group, topic, cause) (
            label_replace(up{job="tidelog"} == 1 unless on (kafka_cluster, instance) tidelog_health_findings{job="tidelog"}, "cause", "findings-missing", "", "")
            or label_replace(max by (kafka_cluster) (tidelog_named_series_withheld{job="tidelog"}), "cause", "series-withheld", "", "")
            or label_replace(
              max by (kafka_cluster) (
                kafka_controller_kafkacontroller_activebrokercount{job="tidelog"} unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
              )
              > (count by (kafka_cluster) (kafka_server_replicamanager_leadercount{job="tidelog"}) or 0 * max by (kafka_cluster) (up{job="tidelog"}))
              unless on (kafka_cluster) up{job="tidelog"} == 0,
              "cause", "broker-not-scraped", "", ""
            )
            or label_replace(
              max by (kafka_cluster, group, topic) (
                tidelog_group_lag{job="tidelog"} unless tidelog_group_lag_seconds{job="tidelog"}
                unless on (kafka_cluster, instance) node:tidelog_isolated{job="tidelog"}
              ) > 0,
              "cause", "lag-unknown", "", ""
            )
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Metrics are missing{{ with $labels.instance }} for {{ . }}{{ end }}{{ with $labels.group }} for group {{ . }}{{ end }} ({{ $labels.cause }})'
          description: Other alerts cannot fire without these metrics. Check the scrape targets, and run "tidelog doctor".
          runbook_url: docs/operate/troubleshooting.md#missing-metrics
      - alert: TidelogHealthUnknown
        expr: group by (kafka_cluster, instance) (node:tidelog_findings{job="tidelog",cause="unknown"} > 0)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} lacks evidence that it is healthy'
          description: Its /readyz endpoint and "tidelog doctor" report what is missing.
          runbook_url: docs/operate/troubleshooting.md#missing-metrics
