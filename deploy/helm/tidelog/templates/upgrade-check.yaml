{{- $name := include "tidelog.name" . }}
{{- $installed := print $name "-installed" }}
# Tells the next Job how many pods the release has, and which ports admit only its namespace by default.
# Helm's lookup function cannot, because Argo CD does not support it, and a rollback runs the Job of an earlier revision.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "tidelog.metadata" (dict "root" . "name" $installed) | nindent 2 }}
{{- $isolated := include "tidelog.isolatedPorts" . }}
data: { replicas: {{ quote .Values.replicas }}, isolated: {{ quote $isolated }} }
{{- if .Values.upgradeCheck.enabled }}
{{- $source := dict "configMapKeyRef" (dict "name" $installed "key" "replicas" "optional" true) }}
{{- $isolation := dict "configMapKeyRef" (dict "name" $installed "key" "isolated" "optional" true) }}
{{- $env := list (dict "name" "INSTALLED_REPLICAS" "valueFrom" $source) (dict "name" "INSTALLED_ISOLATED" "valueFrom" $isolation) }}
{{- $isServing := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "status" "readyReplicas" 0 }}
{{- /* Helm updates the service account after the first Job, so only a later Job can test that account's role. */}}
{{- $usesRole := and .Values.remoteStorage.url (not .Values.remoteStorage.secretName) }}
{{- /* The check writes a test object, which a drill must not do. */}}
{{- $isDrill := .Values.remoteStorage.restore.readOnly }}
{{- range $operation := compact (list "upgrade" "rollback" (and $usesRole (not $isDrill) "bucket")) }}
{{- $checksRole := eq $operation "bucket" }}
{{- $hook := dict
  "helm.sh/hook" (ternary "post-upgrade" (print "pre-" $operation) $checksRole)
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
  "helm.sh/hook-output-log-policy" "hook-failed" }}
{{- /* A Job is immutable, so "kubectl apply" needs a new name for new values. */}}
{{- $jobName := printf "%s-%s-%s" (trunc 45 $name) $operation (include "tidelog.valuesHash" $) }}
{{- /* Argo CD renders an installation, but runs this Job before each sync, even before it has created the secrets. */}}
{{- $mayPrecedeSecrets := and $.Release.IsInstall (eq $operation "upgrade") }}
{{- with $ }}
---
# Runs with the new image, settings and secrets.
apiVersion: batch/v1
kind: Job
metadata: {{- include "tidelog.metadata" (dict "root" . "name" $jobName "annotations" $hook) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{- merge (include "tidelog.checkSelector" . | fromYaml) .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      {{- $files := dict
        "tidelog/node" (include "tidelog.nodeSettings" (dict "root" . "id" 0))
        "tidelog/client" (include "tidelog.clientSettings" .) }}
      annotations: {{- merge $files .Values.upgradeCheck.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "tidelog.pod" . | nindent 6 }}
      {{- with and (or $checksRole (not .Values.serviceAccount.create)) (include "tidelog.serviceAccount" .) }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      affinity: {{- pick .Values.affinity "nodeAffinity" | toYaml | nindent 8 }}
      restartPolicy: Never
      enableServiceLinks: false
      containers:
        - name: check
          {{- include "tidelog.container" (dict "root" . "pod" (print $name "-0") "optional" $mayPrecedeSecrets "env" $env) | nindent 10 }}
          resources: {{- toYaml .Values.upgradeCheck.resources | nindent 12 }}
          command: [bash, -ec]
          args:
            {{- if $checksRole }}
            - |
              trap 'echo "The upgrade was applied, but the nodes cannot use the bucket. Correct their role, or roll back."' ERR
              tidelog server --dry-run --allow-unreachable /etc/tidelog/config/server.properties --override broker.rack=unknown
            {{- else }}
            - |
              [[ -v INSTALLED_REPLICAS ]] || exit 0
              trap 'echo "The {{ $operation }} was rejected, and nothing was changed. --no-hooks skips this check."
                {{- if eq $operation "rollback" }}; echo "If the release stays pending, roll back to its deployed revision."{{ end }}' ERR
              {{- range $port := ternary $isolated "" (eq $operation "upgrade") | splitList " " | compact }}
              if [[ ${INSTALLED_ISOLATED:-} != *{{ $port }}* ]]; then
                echo '{{ include "tidelog.isolationError" $port }}'
                false
              fi
              {{- end }}
              echo 'Checking the settings and secrets'
              tidelog server --dry-run --allow-unreachable /etc/tidelog/config/server.properties --override broker.rack=unknown
                {{- if or $usesRole $isDrill }} --no-bucket-check{{ end }}
              {{- /* A cluster that is down must accept the upgrade or rollback that repairs it. */}}
              {{- if and $isServing (eq $operation "upgrade") }}
              echo 'Checking that the running nodes accept the new TLS and SASL settings'
              # Unlike the next command, this one needs a permission on the cluster.
              tidelog security users list --timeout 15s >/dev/null
              features=$(tidelog cluster features describe --timeout 15s)
              if grep -Eq '^ *remote.storage.version +[0-9]+ +[0-9]+ +[1-9]' <<<"$features" &&
                ! grep -q '^remote.storage.url=' /etc/tidelog/config/server.properties && [[ -z $KAFKA_REMOTE_STORAGE_URL ]]; then
                echo 'remoteStorage.url is required while the feature remote.storage.version is enabled. See docs/operate/upgrading.md.'
                false
              fi
              {{- end }}
              if ((INSTALLED_REPLICAS > {{ .Values.replicas }})); then
                echo "Checking that the removed brokers are empty. If the cluster is down, repair it with replicas=$INSTALLED_REPLICAS first."
                tidelog brokers can-remove $(seq {{ .Values.replicas }} $((INSTALLED_REPLICAS - 1)))
              fi
            {{- end }}
      volumes:
        {{- include "tidelog.sharedVolumes" (dict "root" . "optional" true) | nindent 8 }}
        - { name: data, emptyDir: {} }
        - name: config
          downwardAPI:
            items: [{ path: server.properties, fieldRef: { fieldPath: "metadata.annotations['tidelog/node']" } }]
        - name: profiles
          downwardAPI:
            items: [{ path: node.properties, fieldRef: { fieldPath: "metadata.annotations['tidelog/client']" } }]
{{- end }}
{{- end }}
{{- end }}
