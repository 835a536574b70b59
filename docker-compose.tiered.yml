# Adds tiered storage and continuous backup to docker-compose.yml, with SeaweedFS as the S3-compatible object store.
#
#   export COMPOSE_FILE=docker-compose.yml:docker-compose.tiered.yml
#   docker compose up --build --wait
#   docker compose exec broker-1 tidelog backup status
#
# The store is on the same machine as the brokers, so it does not protect against the loss of that machine.
# It publishes no port, so only the containers of this project can use the default credentials.
# See docs/operate/tiered-storage.md.

x-credentials: &credentials
  AWS_ACCESS_KEY_ID: ${S3_ACCESS_KEY_ID:-tidelog}
  AWS_SECRET_ACCESS_KEY: ${S3_SECRET_ACCESS_KEY:-tidelog-secret}

x-seaweedfs: &seaweedfs
  image: ${SEAWEEDFS_IMAGE:-chrislusf/seaweedfs:4.18}

x-tiered-broker: &tiered-broker
  depends_on:
    create-bucket: { condition: service_completed_successfully }
  environment:
    <<: *credentials
    KAFKA_REMOTE_STORAGE_URL: s3://tidelog/cluster
    KAFKA_REMOTE_STORAGE_ENDPOINT: http://seaweedfs:8333
    KAFKA_REMOTE_STORAGE_REGION: us-east-1
    # Keep one hour on the brokers' disks. Older records are read from the bucket.
    KAFKA_LOG_LOCAL_RETENTION_MS: 3600000

services:
  broker-1: *tiered-broker
  broker-2: *tiered-broker
  broker-3: *tiered-broker

  seaweedfs:
    <<: *seaweedfs
    command: mini -dir=/data -ip=seaweedfs -webdav=false -admin.ui=false -s3.port.iceberg=0
    restart: unless-stopped
    environment: *credentials
    volumes: ['seaweedfs:/data']
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, 'http://seaweedfs:8333/healthz']
      interval: 2s
      retries: 60

  # Tidelog does not create its bucket.
  create-bucket:
    <<: *seaweedfs
    entrypoint: [sh, -c, 'echo s3.bucket.create -name tidelog | weed shell -master seaweedfs:9333']
    depends_on:
      seaweedfs: { condition: service_healthy }

volumes:
  seaweedfs:
