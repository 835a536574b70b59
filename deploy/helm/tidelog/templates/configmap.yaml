{{- $name := include "tidelog.configMap" . }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "tidelog.metadata" (dict "root" . "name" $name) | nindent 2 }}
data:
  {{- range $id := until (int .Values.replicas) }}
  {{ include "tidelog.name" $ }}-{{ $id }}.properties: |
    {{- include "tidelog.nodeSettings" (dict "root" $ "id" $id) | nindent 4 }}
  {{- end }}
  brokers: {{ until (int .Values.replicas) | join "," | quote }}
  client.properties: |
    {{- include "tidelog.clientSettings" . | nindent 4 }}

{{- /* Keep the ConfigMaps of the running pods, which need them until the rolling restart has replaced the pods. */}}
{{- $inUse := list }}
{{- range $id := until (int .Values.replicas) }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" (include "tidelog.name" $) $id) }}
{{- range dig "spec" "volumes" list $pod }}
{{- if eq .name "config" }}{{ $inUse = append $inUse .configMap.name }}{{ end }}
{{- end }}
{{- end }}
{{- range without (uniq $inUse) $name }}
{{- with lookup "v1" "ConfigMap" $.Release.Namespace . }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "tidelog.metadata" (dict "root" $ "name" .metadata.name) | nindent 2 }}
data: {{- toYaml .data | nindent 2 }}
{{- end }}
{{- end }}
