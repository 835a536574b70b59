# The Prometheus configuration for docker-compose.yml.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: tidelog
    static_configs:
      - targets: ['broker-1:8080', 'broker-2:8080', 'broker-3:8080']
        # The alerts and dashboards distinguish clusters by this label.
        labels: { kafka_cluster: compose }
    metric_relabel_configs:
      # kafka_exporter dashboards expect one instance per cluster. Merging is safe: only one broker reports each series.
      - source_labels: [__name__]
        regex: 'kafka_(brokers|broker_info|topic_partition.*|consumergroup_(current|lag|members|group).*)'
        target_label: instance
        replacement: cluster
