{{/* The length limit leaves space for the suffixes of pods and Services. */}}
{{- define "tidelog.name" -}}
{{- ternary .Release.Name (printf "%s-tidelog" .Release.Name) (contains "tidelog" .Release.Name) | trunc 48 | trimSuffix "-" -}}
{{- end }}

{{- define "tidelog.selector" -}}
app.kubernetes.io/name: tidelog
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "tidelog.labels" -}}
{{ include "tidelog.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* The DNS domain of the pods. It is fully qualified, so that the advertised names resolve in every namespace. */}}
{{- define "tidelog.podDomain" -}}
{{ include "tidelog.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The ID is deterministic, so that it survives upgrades and a reinstallation on the same volumes. */}}
{{- define "tidelog.clusterId" -}}
{{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 16 | b64enc | trimSuffix "==") }}
{{- end }}

{{- define "tidelog.controllers" -}}
{{- $replicas := int .Values.replicas }}
{{- $controllers := int (.Values.controllers | default (ternary 1 3 (eq $replicas 1))) }}
{{- if gt $controllers $replicas }}
{{- fail (printf "replicas is %d, but must be at least the number of controllers (%d)" $replicas $controllers) }}
{{- end }}
{{- if and (eq $controllers 1) (gt $replicas 1) }}
{{- fail "controllers must be at least 3 with more than one replica: a single controller that loses its volume creates a second cluster" }}
{{- end }}
{{- $controllers }}
{{- end }}

{{- define "tidelog.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "tidelog.name" .) "" .Values.serviceAccount.create) }}
{{- end }}

{{- define "tidelog.protocol" -}}
{{ if .Values.sasl.secretName }}SASL_{{ end }}{{ if .Values.tls.secretName }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}
