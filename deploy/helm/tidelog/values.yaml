image:
  # No image is published. Build deploy/Dockerfile and push the image to your registry.
  repository: tidelog
  tag: local
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of nodes. Each one is a broker.
replicas: 3
# How many of the nodes are also controllers: 3, 5 or 7. The default is 3, or 1 for a single node.
# Cannot be changed after the installation.
controllers: null
# By default, the ID is derived from the namespace and the release name. Cannot be changed after the installation.
clusterId: ''
clusterDomain: cluster.local

# Additional settings for every node, such as `log.retention.hours: 72`.
config: {}
# Additional environment variables, in the format of a container's `env`. Use them for settings from secrets.
env: []

# The volume of each node. Cannot be changed after the installation.
storage:
  size: 20Gi
  # By default, the cluster's default storage class is used.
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
    # "tidelog remote verify" shows the generation. A restore raises it, so it happens only once.
    generation: null
    # For a drill: the restored cluster reads the bucket and never writes to it.
    readOnly: false

serviceAccount:
  # Creates a service account for the pods, for example for IRSA or EKS Pod Identity.
  create: false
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
  # The nodes use the first mechanism.
  mechanisms: [SCRAM-SHA-512]

authorization:
  # Enables ACLs. Requires SASL.
  enabled: false
  # Principals such as User:admin. The nodes' user is always a super user.
  superUsers: []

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
  # The peers that can reach the client port and the metrics port. By default, all pods in all namespaces.
  clients:
    - namespaceSelector: {}
  metrics:
    - namespaceSelector: {}

serviceMonitor:
  # Requires the Prometheus Operator.
  enabled: false
  interval: 30s
  labels: {}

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

podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
