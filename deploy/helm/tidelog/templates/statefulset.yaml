{{- include "tidelog.checkInstalled" . }}
{{- include "tidelog.checkRunningNodes" . }}
{{- $env := list }}
{{- with include "tidelog.metricsSecret" . }}
{{- $token := dict "secretKeyRef" (dict "name" . "key" "token") }}
{{- $env = list (dict "name" "KAFKA_HTTP_METRICS_NAMES_TOKEN" "valueFrom" $token) }}
{{- end }}
{{- $container := include "tidelog.container" (dict "root" . "pod" "$(POD_NAME)" "env" $env) }}
{{- $ownPods := dict "matchLabels" (include "tidelog.selector" . | fromYaml) }}
{{- $racks := .Values.rackAwareness }}
{{- $isDiagnostic := .Values.diagnosticMode.enabled }}
{{- $restores := and .Values.remoteStorage.restore.generation (not $isDiagnostic) }}
{{- $annotations := dict "tidelog/values-hash" (include "tidelog.valuesHash" .) }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "tidelog.metadata" (dict "root" . "annotations" $annotations) | nindent 2 }}
spec:
  serviceName: {{ include "tidelog.name" . }}-nodes
  replicas: {{ .Values.replicas }}
  # Start all pods at once, because none becomes ready without a quorum, and the first start needs all controllers.
  podManagementPolicy: Parallel
  {{- if include "tidelog.hasUpdater" . }}
  updateStrategy: { type: OnDelete }
  {{- else }}
  # Without a partition, a pod that is lost during an update would be recreated from the old revision, whose ConfigMap a
  # rollback deletes.
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  {{- end }}
  selector: {{- toYaml $ownPods | nindent 4 }}
  template:
    metadata:
      labels: {{- merge dict $ownPods.matchLabels .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      annotations: {{- merge (dict "kubectl.kubernetes.io/default-container" "tidelog") .Values.podAnnotations | toYaml | nindent 8 }}
        {{- if $isDiagnostic }}
        # Shows the updater that no node runs in the container.
        tidelog/diagnostic-mode: 'true'
        {{- end }}
    spec:
      {{- include "tidelog.pod" . | nindent 6 }}
      {{- with include "tidelog.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      # A Service whose name starts with "kafka" would otherwise define KAFKA_* variables.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $ownPods }}
      {{- $presets := dict
        "hard" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))
        "soft" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) }}
      {{- $antiAffinity := .Values.affinity.podAntiAffinity | default (get $presets .Values.podAntiAffinityPreset) | default dict }}
      affinity: {{- set (deepCopy .Values.affinity) "podAntiAffinity" $antiAffinity | toYaml | nindent 8 }}
      topologySpreadConstraints:
        {{- range .Values.topologySpreadConstraints }}
        - {{ set (deepCopy .) "labelSelector" (.labelSelector | default $ownPods) | toJson }}
        {{- else }}
        - maxSkew: 1
          topologyKey: {{ $racks.nodeLabel }}
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" $racks.enabled }}
          labelSelector: {{- toYaml $ownPods | nindent 12 }}
        {{- end }}
      {{- if or .Values.initContainers $racks.enabled $restores }}
      initContainers:
        {{- with .Values.initContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if $racks.enabled }}
        - name: rack
          {{- include "tidelog.image" . | nindent 10 }}
          command: [node, --input-type=module, --eval, {{ .Files.Get "files/read-rack.mjs" | quote }}]
          env:
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            - { name: LABEL, value: {{ quote $racks.nodeLabel }} }
            - { name: NODE_EXTRA_CA_CERTS, value: /var/run/kubernetes/ca.crt }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - { name: rack, mountPath: /etc/tidelog/rack }
            - { name: kubernetes-api, mountPath: /var/run/kubernetes, readOnly: true }
        {{- end }}
        {{- if $restores }}
        {{- if not .Values.remoteStorage.url }}{{ fail "remoteStorage.restore.generation requires remoteStorage.url" }}{{ end }}
        # The command restores on the first controller only, and only once.
        - name: restore
          # The list of brokers is in the ConfigMap, so that scaling does not change the pod template.
          command: [bash, -c, 'exec tidelog backup restore --brokers="$(cat /etc/tidelog/config/brokers)" "$@"', restore]
          args:
            - --config=/etc/tidelog/config/$(POD_NAME).properties
            - --from-generation={{ .Values.remoteStorage.restore.generation }}
            {{- if .Values.remoteStorage.restore.readOnly }}
            - --force
            {{- else }}
            - --promote
            {{- end }}
            {{- range .Values.remoteStorage.restore.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          {{- $container | nindent 10 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
        {{- end }}
      {{- end }}
      containers:
        - name: tidelog
          {{- if $isDiagnostic }}
          command: [bash, -c, 'trap exit TERM; sleep infinity & wait']
          {{- else }}
          command: [tidelog]
          args: [server, '/etc/tidelog/config/$(POD_NAME).properties']
          {{- end }}
          {{- $container | nindent 10 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          ports:
            - { name: internal, containerPort: 9091 }
            - { name: client, containerPort: 9092 }
            - { name: controller, containerPort: 9093 }
            {{- if .Values.external.enabled }}
            - { name: external, containerPort: 9094 }
            {{- end }}
            - { name: http, containerPort: 8080 }
            {{- if .Values.schemaRegistry.enabled }}
            - { name: registry, containerPort: 8081 }
            {{- end }}
          {{- range $probe, $path := dict "startupProbe" "/healthz" "livenessProbe" "/healthz" "readinessProbe" "/readyz" }}
          {{- $given := get $.Values $probe | default dict }}
          {{- /* In diagnostic mode, the failing readiness probe lets the updater replace all pods together afterward. */}}
          {{- if and (dig "enabled" true $given) (or (not $isDiagnostic) (eq $probe "readinessProbe")) }}
          {{- $handler := ternary (dict "httpGet" (dict "path" $path "port" "http")) dict (empty (pick $given "exec" "tcpSocket" "grpc")) }}
          {{ $probe }}: {{- mergeOverwrite $handler (omit $given "enabled") | toYaml | nindent 12 }}
          {{- end }}
          {{- end }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        {{- include "tidelog.sharedVolumes" (dict "root" . "optional" false) | nindent 8 }}
        - name: config
          configMap: { name: {{ include "tidelog.configMap" . }} }
        - name: profiles
          configMap:
            name: {{ include "tidelog.configMap" . }}
            items: [{ key: client.properties, path: node.properties }]
        {{- if $racks.enabled }}
        - name: kubernetes-api
          projected:
            sources:
              - serviceAccountToken: { path: token }
              - configMap: { name: kube-root-ca.crt }
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        # Kubernetes rejects changes to this template, and therefore an upgrade that would change the quorum.
        annotations:
          tidelog/cluster-id: {{ include "tidelog.clusterId" . | quote }}
          tidelog/controllers: {{ include "tidelog.controllers" . | quote }}
          tidelog/initial-size: {{ .Values.storage.size | quote }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with include "tidelog.storageClass" . }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
