apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "tidelog.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "tidelog.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "tidelog.name" . }}-nodes
  replicas: {{ .Values.replicas }}
  # Start all pods at once, because none becomes ready without a quorum, and the first start needs all controllers.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "tidelog.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "tidelog.selector" . | nindent 8 }}
      annotations:
        # Causes a rolling restart when the settings change.
        checksum/settings: {{ print (include "tidelog.nodeSettings" (dict "root" . "id" 0)) .Values.external.hosts | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- with include "tidelog.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      # The nodes do not use the Kubernetes API. IRSA and EKS Pod Identity mount a token of their own.
      automountServiceAccountToken: false
      # A Service whose name starts with "kafka" would otherwise define KAFKA_* variables.
      enableServiceLinks: false
      # A controlled shutdown takes up to 30 seconds, and the node then flushes its logs.
      terminationGracePeriodSeconds: 90
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      imagePullSecrets: {{- toYaml .Values.image.pullSecrets | nindent 8 }}
      nodeSelector: {{- toYaml .Values.nodeSelector | nindent 8 }}
      tolerations: {{- toYaml .Values.tolerations | nindent 8 }}
      affinity: {{- toYaml .Values.affinity | nindent 8 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "tidelog.selector" . | nindent 14 }}
      {{- if .Values.remoteStorage.restore.generation }}
      {{- if not .Values.remoteStorage.url }}{{ fail "remoteStorage.restore.generation requires remoteStorage.url" }}{{ end }}
      # The command restores on the first controller only, and only once.
      initContainers:
        - name: restore
          args:
            - restore
            - --config=/etc/tidelog/config/$(POD_NAME).properties
            - --brokers={{ until (int .Values.replicas) | join "," }}
            - --from-generation={{ .Values.remoteStorage.restore.generation }}
            {{- if .Values.remoteStorage.restore.readOnly }}
            - --read-only
            {{- end }}
          {{- include "tidelog.container" . | nindent 10 }}
      {{- end }}
      containers:
        - name: tidelog
          args: [server, '/etc/tidelog/config/$(POD_NAME).properties']
          {{- include "tidelog.container" . | nindent 10 }}
          ports:
            - { name: internal, containerPort: 9091 }
            - { name: client, containerPort: 9092 }
            - { name: controller, containerPort: 9093 }
            {{- if .Values.external.enabled }}
            - { name: external, containerPort: 9094 }
            {{- end }}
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
      volumes:
        # Holds the compile cache, which shortens restarts.
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: { name: {{ include "tidelog.name" . }} }
        {{- with .Values.tls.secretName }}
        - name: tls
          secret: { secretName: {{ quote . }} }
        {{- end }}
        {{- with .Values.sasl.secretName }}
        - name: sasl
          secret: { secretName: {{ quote . }} }
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        # Kubernetes rejects changes to this template, and therefore an upgrade that would change the quorum.
        annotations:
          tidelog/cluster-id: {{ include "tidelog.clusterId" . | quote }}
          tidelog/controllers: {{ include "tidelog.controllers" . | quote }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
