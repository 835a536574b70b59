{{- $verify := .Values.remoteStorage.verify }}
{{- if $verify.schedule }}
{{- if not .Values.remoteStorage.url }}{{ fail "remoteStorage.verify.schedule requires remoteStorage.url" }}{{ end }}
{{- $name := include "tidelog.name" . }}
apiVersion: batch/v1
kind: CronJob
{{- /* The name of a CronJob has at most 52 characters. */}}
metadata: {{- include "tidelog.metadata" (dict "root" . "name" (print (trunc 45 $name) "-verify")) | nindent 2 }}
spec:
  schedule: {{ quote $verify.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A retry would download the backup again.
      backoffLimit: 0
      template:
        metadata:
          labels: {{- merge (include "tidelog.checkSelector" . | fromYaml) .Values.podLabels .Values.commonLabels | toYaml | nindent 12 }}
          annotations: {{- toYaml $verify.podAnnotations | nindent 12 }}
        spec:
          {{- include "tidelog.pod" . | nindent 10 }}
          {{- with include "tidelog.serviceAccount" . }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          affinity: {{- pick .Values.affinity "nodeAffinity" | toYaml | nindent 12 }}
          restartPolicy: Never
          enableServiceLinks: false
          containers:
            - name: verify
              # The settings can refer to a rack file, which only the nodes have.
              command: [env, KAFKA_BROKER_RACK=unknown, tidelog, backup, verify, --config=/etc/tidelog/config/{{ $name }}-0.properties]
              args: {{ toJson $verify.extraArgs }}
              {{- include "tidelog.container" (dict "root" . "pod" (print $name "-0")) | nindent 14 }}
              resources: {{- toYaml $verify.resources | nindent 16 }}
          volumes:
            {{- include "tidelog.sharedVolumes" (dict "root" . "optional" false) | nindent 12 }}
            - { name: data, emptyDir: {} }
            - name: config
              configMap: { name: {{ include "tidelog.configMap" . }} }
            - { name: profiles, emptyDir: {} }
{{- end }}
