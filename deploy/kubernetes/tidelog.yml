# A three-node cluster. Each node is both a broker and a controller and has its own volume.
#
#   kubectl apply -f deploy/kubernetes/tidelog.yml
#   kubectl run -it --rm kcat --image=edenhill/kcat:1.7.1 -- -b tidelog:9092 -L
#
# Clients inside Kubernetes connect to tidelog:9092. Set your own CLUSTER_ID and image before the first start.
apiVersion: v1
kind: Service
metadata:
  name: tidelog
  labels: { app: tidelog }
spec:
  # A restarted broker serves clients while it catches up, before it reports that it is ready.
  publishNotReadyAddresses: true
  selector: { app: tidelog }
  ports:
    - { name: kafka, port: 9092 }
---
# Gives each pod a stable DNS name such as tidelog-0.tidelog-nodes. Nodes must resolve each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: tidelog-nodes
  labels: { app: tidelog }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: tidelog }
  ports:
    - { name: kafka, port: 9092 }
    - { name: controller, port: 9093 }
    - { name: http, port: 8080 }
---
# Evict at most one pod at a time, so that topics with three replicas and min.insync.replicas=2 stay writable.
# A restarted pod becomes ready when its replicas are in sync again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tidelog
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: tidelog }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tidelog
  labels: { app: tidelog }
spec:
  serviceName: tidelog-nodes
  replicas: 3
  # Start all pods at once, because none becomes ready without a quorum, and the first start needs all controllers.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: tidelog }
  template:
    metadata:
      labels: { app: tidelog }
      annotations:
        prometheus.io/scrape: 'true'
        prometheus.io/port: '8080'
    spec:
      # Allow enough time for a controlled shutdown.
      terminationGracePeriodSeconds: 45
      securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, runAsNonRoot: true }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: tidelog }
      containers:
        - name: tidelog
          image: tidelog:local
          # The pod's ordinal is the node ID.
          command: ['sh', '-c']
          args:
            - |
              export KAFKA_NODE_ID="${HOSTNAME##*-}"
              export KAFKA_ADVERTISED_LISTENERS="PLAINTEXT://$HOSTNAME.tidelog-nodes:9092"
              exec /etc/kafka/docker/run
          env:
            - { name: CLUSTER_ID, value: dGlkZWxvZy1rdWJlcm5ldA }
            - { name: KAFKA_PROCESS_ROLES, value: 'broker,controller' }
            - { name: KAFKA_LISTENERS, value: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093' }
            - { name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT' }
            - { name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER }
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@tidelog-0.tidelog-nodes:9093,1@tidelog-1.tidelog-nodes:9093,2@tidelog-2.tidelog-nodes:9093
            - { name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/logs }
            - { name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: '3' }
            - { name: KAFKA_MIN_INSYNC_REPLICAS, value: '2' }
          ports:
            - { name: kafka, containerPort: 9092 }
            - { name: controller, containerPort: 9093 }
            - { name: http, containerPort: 8080 }
          # Log recovery after a crash can take a while. /healthz responds during recovery.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/kafka/data }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
