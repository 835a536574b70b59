# A three-node cluster on one machine, with Prometheus and Grafana. Each node is both a broker and a controller.
#
#   docker compose up --build --wait
#   kcat -b 127.0.0.1:9092 -L
#
# Clients on the host connect to 127.0.0.1:9092, 9094 or 9096. Other containers connect to broker-1:9092 and so on.
# The listeners have no authentication, so all ports are published only on the loopback address.
# They are not published on ::1, because that fails on a machine without IPv6.
# Schema registry: http://localhost:8081 on the host, and http://broker-1:8081 in other containers.
# Console: http://localhost:8090. Unless you set ADMIN_TOKEN, broker-1 generates a token at its first start:
#
#   docker compose exec broker-1 cat /var/lib/kafka/data/admin.token
#
# Dashboards: http://localhost:9400. Alerts: http://localhost:9090/alerts (docs/operate/monitoring.md).

x-broker: &broker
  image: ${TIDELOG_IMAGE:-tidelog:local}
  restart: unless-stopped
  stop_grace_period: 35s
  # As PID 1, Node.js would ignore a SIGTERM that arrives before it has run any JavaScript.
  init: true

x-settings: &settings
  CLUSTER_ID: ${CLUSTER_ID:-dGlkZWxvZy1jb21wb3NlLQ}
  KAFKA_PROCESS_ROLES: broker,controller
  # Tools in a container default to localhost:9092, so that port must advertise addresses that containers can reach.
  KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092,EXTERNAL://0.0.0.0:29092,INTERNAL://0.0.0.0:9091,CONTROLLER://0.0.0.0:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  # The brokers replicate on their own listener, so that neither clients nor the limits for clients lock out a follower.
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_LISTENER_NAME_INTERNAL_MAX_CONNECTIONS: 8192
  KAFKA_LISTENER_NAME_INTERNAL_MAX_CONNECTIONS_PER_IP: 1024
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker-1:9093,2@broker-2:9093,3@broker-3:9093
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:8081
  # Also export the metric names that the dashboards of kafka_exporter use.
  KAFKA_PROMETHEUS_NAMES: kafka,kafka-exporter

services:
  broker-1:
    <<: *broker
    # Only this service builds or pulls the image. Otherwise Compose would build it three times.
    build:
      context: .
      dockerfile: deploy/Dockerfile
    hostname: broker-1
    # Only this broker publishes the console port, because any broker's console shows the whole cluster.
    ports: ['127.0.0.1:9092:29092', '127.0.0.1:9404:8080', '127.0.0.1:8081:8081', '127.0.0.1:8090:8090']
    volumes: ['broker-1:/var/lib/kafka/data']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      # In a container, the console must listen on all interfaces to be reachable, and that requires a token.
      KAFKA_ADMIN_LISTENERS: http://0.0.0.0:8090
      KAFKA_ADMIN_TOKEN: ${ADMIN_TOKEN:-}
      KAFKA_ADMIN_TOKEN_FILE: /var/lib/kafka/data/admin.token
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-1:9092,EXTERNAL://127.0.0.1:9092,INTERNAL://broker-1:9091

  broker-2:
    <<: *broker
    pull_policy: never
    hostname: broker-2
    ports: ['127.0.0.1:9094:29092', '127.0.0.1:9405:8080', '127.0.0.1:8181:8081']
    volumes: ['broker-2:/var/lib/kafka/data']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-2:9092,EXTERNAL://127.0.0.1:9094,INTERNAL://broker-2:9091

  broker-3:
    <<: *broker
    pull_policy: never
    hostname: broker-3
    ports: ['127.0.0.1:9096:29092', '127.0.0.1:9406:8080', '127.0.0.1:8281:8081']
    volumes: ['broker-3:/var/lib/kafka/data']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-3:9092,EXTERNAL://127.0.0.1:9096,INTERNAL://broker-3:9091

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    restart: unless-stopped
    ports: ['127.0.0.1:9090:9090']
    volumes:
      - ./deploy/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./deploy/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    restart: unless-stopped
    ports: ['127.0.0.1:9400:3000']
    environment:
      # Anonymous read access is acceptable because the port is published only on the loopback address.
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/cluster.json
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/var/lib/grafana/dashboards:ro

volumes:
  broker-1:
  broker-2:
  broker-3:
  prometheus:
