# For `condition: tidelog.enabled` in a parent chart. This chart does not read it.
enabled: true

# Values that a parent chart sets for all of its dependencies.
global:
  imageRegistry: ''
  imagePullSecrets: []
  defaultStorageClass: ''

# Replace the chart's name, or the whole name of the resources. Do not change them after the installation.
nameOverride: ''
fullnameOverride: ''
# Added to every resource.
commonLabels: {}
commonAnnotations: {}
# Additional manifests, which can contain templates.
extraDeploy: []

image:
  # To install the chart from a clone, build deploy/Dockerfile and push the image to your registry.
  registry: ''
  repository: tidelog
  # Quote a tag such as 1.0 or 0123, which YAML would change to another number.
  tag: local
  # For example sha256:4f53... It takes precedence over the tag.
  digest: ''
  pullPolicy: IfNotPresent
  # The names of secrets.
  pullSecrets: []

# The number of nodes. Each one is a broker.
replicas: 3
# How many of the nodes are also controllers: 3, 5 or 7. The default is 3, or 1 for a single node.
# Only a single node can change this number; see "Growing from one node to three" in docs/scaling.md.
controllers: null
# By default, the ID is derived from the namespace and the release name. Cannot be changed after the installation.
clusterId: ''
clusterDomain: cluster.local

# Additional settings for every node, such as `log.retention.hours: 72`.
config: {}
# Additional environment variables, in the format of a container's `env`. Use them for settings from secrets.
extraEnvVars: []
# The names of a ConfigMap and of a secret whose keys become environment variables.
extraEnvVarsCM: ''
extraEnvVarsSecret: ''

rackAwareness:
  # Sets broker.rack to a label of the pod's Kubernetes node, and spreads the pods evenly over the values of that label.
  enabled: false
  nodeLabel: topology.kubernetes.io/zone
rbac:
  # Creates the updater's Role and, with rackAwareness, a ClusterRole to read Kubernetes nodes. If false, provide your own.
  create: true

# The volume of each node. To change the size, see "Enlarging volumes" in docs/scaling.md.
storage:
  size: 20Gi
  # By default, the cluster's default storage class is used. '-' selects volumes without a class.
  className: ''

# Tiered storage and continuous backup in an S3-compatible bucket.
remoteStorage:
  # s3://<bucket>/<prefix>. Every cluster needs its own prefix.
  url: ''
  # The URL of a store other than Amazon S3.
  endpoint: ''
  region: ''
  # A secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Omit it to use the service account's role.
  secretName: ''
  restore:
    # Restores the cluster from this generation of the backup before the nodes start. Requires empty volumes.
    # "tidelog backup verify" shows the generation. A restore raises it, so it happens only once.
    generation: null
    # For a drill: the restored cluster reads the bucket and never writes to it.
    readOnly: false
    # More options for "tidelog backup restore", such as --at=2026-03-01T14:05:00Z or --newest.
    extraArgs: []
  verify:
    # A cron schedule, such as '0 3 * * 0', on which a Job runs "tidelog backup verify". It downloads the whole backup.
    schedule: ''
    # More options, such as --quick.
    extraArgs: []
    podAnnotations: {}
    resources:
      requests: { cpu: 100m, memory: 1Gi }
      limits: { memory: 1Gi }

serviceAccount:
  # Creates a service account for the pods, for example for IRSA or EKS Pod Identity.
  create: true
  # By default, the name of the release if `create` is true, and otherwise the namespace's default account.
  name: ''
  annotations: {}

# The nodes derive their buffer budgets from the memory limit.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

tls:
  # A secret with the PEM files tls.crt, tls.key and ca.crt. Enables TLS on all Kafka listeners.
  secretName: ''
  # Whether clients must present a certificate: none, requested or required.
  clientAuth: none

sasl:
  # A secret whose key `users` has one name=password entry per line. Enables SASL on all Kafka listeners.
  secretName: ''
  # The user in that secret as which the nodes authenticate to each other.
  nodeUser: tidelog
  # A second user with the nodes' permissions; see "Rotating the nodes' password" in docs/security.md.
  standbyNodeUser: ''
  # The nodes use the first mechanism.
  mechanisms: [SCRAM-SHA-512]

authorization:
  # Enables ACLs. Requires SASL.
  enabled: false
  # Principals such as User:admin. The nodes' user is always a super user.
  superUsers: []

schemaRegistry:
  # Serves the schema registry on port 8081 of the Services, with the same TLS, users and ACLs as Kafka clients.
  enabled: true

# The bootstrap Service.
service:
  annotations: {}

# Access from outside Kubernetes, through one Service per broker.
external:
  enabled: false
  # LoadBalancer or NodePort.
  type: LoadBalancer
  # The host name or IP address that each broker advertises, in the order of the pods.
  hosts: []
  # Instead of `hosts`, advertise <pod name>.<domain> and annotate the Services for ExternalDNS.
  # With NodePort and neither `hosts` nor `domain`, a broker advertises the IP address of its Kubernetes node.
  domain: ''
  # With NodePort, broker N uses this port plus N.
  firstNodePort: 30094
  annotations: {}
  loadBalancerSourceRanges: []
  # Allows external access without SASL or client certificates.
  allowUnauthenticated: false

networkPolicy:
  # Only the cluster's own pods can reach the inter-broker and controller ports.
  enabled: true
  # The peers that can reach the client and schema registry ports, and the metrics port. By default, the pods of the
  # release's namespace, or of all namespaces if clients must authenticate. A ServiceMonitor also admits Prometheus.
  clients: null
  metrics: null

serviceMonitor:
  # Requires the Prometheus Operator.
  enabled: false
  # By default, the namespace of the release. The same applies to prometheusRule and dashboards.
  namespace: ''
  interval: 30s
  labels: {}
  relabelings: []
  metricRelabelings: []
  # With authorization, Prometheus needs a token for the series of topics and groups. By default, the chart generates
  # one. Otherwise, name a secret with the key "token" that exists in the namespaces of the release and the ServiceMonitor.
  tokenSecretName: ''

prometheusRule:
  # Installs Tidelog's alerts for this release. Requires the Prometheus Operator.
  enabled: false
  namespace: ''
  labels: {}
  # The URL of the repository's docs directory, for the runbook links.
  docsUrl: ''

dashboards:
  # Installs Tidelog's dashboards as a ConfigMap for Grafana's sidecar. They show all clusters, so enable them only once.
  enabled: false
  namespace: ''
  labels:
    grafana_dashboard: '1'
  annotations: {}

# The Job that checks an upgrade or a rollback before Helm applies it.
upgradeCheck:
  enabled: true
  podAnnotations: {}
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 512Mi

# The Deployment that replaces outdated pods in a safe order; see "Upgrades" in docs/upgrades.md.
updater:
  # Requires the permission to create a Role. A single node has no updater.
  enabled: true
  podAnnotations: {}
  resources:
    requests:
      cpu: 10m
      memory: 128Mi
    limits:
      memory: 256Mi

diagnosticMode:
  # Starts the pods with their volumes, settings and secrets, but without the nodes, for offline commands such as
  # "tidelog cluster quorum recover". The pods stay unready. See "Lost majority" in docs/recovery.md.
  enabled: false

pdb:
  # Allows one eviction at a time, and none for a single node.
  create: true
# The time for a node's controlled shutdown.
terminationGracePeriodSeconds: 90

# `enabled: false` removes a probe, and a handler such as `exec` replaces the default. /healthz also responds during
# log recovery.
startupProbe:
  periodSeconds: 1
  failureThreshold: 60
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  # Connection attempts that were routed to the previous pod must time out before the next pod stops.
  initialDelaySeconds: 10
  periodSeconds: 2
  timeoutSeconds: 2

# On OpenShift, set the three IDs to null.
podSecurityContext:
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

podLabels: {}
podAnnotations: {}

# Whether the pods should (soft) or must (hard) run on different Kubernetes nodes. affinity.podAntiAffinity replaces it.
podAntiAffinityPreset: soft
# By default, the pods are spread over rackAwareness.nodeLabel. The default labelSelector matches this cluster's pods.
topologySpreadConstraints: []

# These values have the format of the corresponding fields of a pod.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ''
schedulerName: ''
runtimeClassName: ''
hostAliases: []
dnsPolicy: ''
dnsConfig: {}
initContainers: []
sidecars: []
extraVolumes: []
extraVolumeMounts: []
