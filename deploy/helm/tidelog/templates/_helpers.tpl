{{/* In a dependency with an alias, the chart's name is that alias. */}}
{{- define "tidelog.appName" -}}
{{ .Values.nameOverride | default .Chart.Name | lower | trunc 48 | trimSuffix "-" }}
{{- end }}

{{/* The length limit leaves space for the suffixes of pods, Services and Jobs. */}}
{{- define "tidelog.name" -}}
{{- $app := include "tidelog.appName" . }}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $app) (contains $app .Release.Name) }}
{{- .Values.fullnameOverride | default $name | trunc 48 | trimSuffix "-" -}}
{{- end }}

{{- define "tidelog.selector" -}}
app.kubernetes.io/name: {{ include "tidelog.appName" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The pods of the Jobs must not match the selectors of the Services and the disruption budget. */}}
{{- define "tidelog.checkSelector" -}}
app.kubernetes.io/name: {{ include "tidelog.appName" . }}-check
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Changes whenever the chart's version or one of its values changes. */}}
{{- define "tidelog.valuesHash" -}}
{{ list .Values .Chart.Version .Chart.AppVersion | toJson | sha256sum | trunc 8 }}
{{- end }}

{{/* Empty if Kubernetes replaces the pods itself. A single pod has no order to get wrong. */}}
{{- define "tidelog.hasUpdater" -}}
{{ if and .Values.updater.enabled (gt (int .Values.replicas) 1) }}true{{ end }}
{{- end }}

{{/* The metadata of a resource. Takes .root, and optionally .name, .namespace, .labels and .annotations. */}}
{{- define "tidelog.metadata" -}}
{{- $root := .root }}
{{- $standard := dict
  "app.kubernetes.io/version" $root.Chart.AppVersion
  "app.kubernetes.io/managed-by" $root.Release.Service
  "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_") }}
{{- $labels := merge (include "tidelog.selector" $root | fromYaml) $standard (.labels | default dict) $root.Values.commonLabels -}}
name: {{ .name | default (include "tidelog.name" $root) | quote }}
namespace: {{ .namespace | default $root.Release.Namespace | quote }}
labels: {{- toYaml $labels | nindent 2 }}
{{- with merge dict (.annotations | default dict) $root.Values.commonAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The DNS domain of the Services. It is fully qualified, so that the advertised names resolve in every namespace. */}}
{{- define "tidelog.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/*
The name depends on the settings, so that new settings take effect only through the pod template: they cause a rolling
restart, and no pod reads them if Kubernetes rejects the StatefulSet. Scaling does not change the name.
*/}}
{{- define "tidelog.configMap" -}}
{{- $node := include "tidelog.nodeSettings" (dict "root" . "id" 0) }}
{{- $inputs := list $node (include "tidelog.clientSettings" .) .Values.external.hosts .Values.sasl.standbyNodeUser }}
{{- include "tidelog.name" . }}-{{ toJson $inputs | sha256sum | trunc 10 }}
{{- end }}

{{- define "tidelog.storageClass" -}}
{{ coalesce .Values.storage.className .Values.global.defaultStorageClass .Values.global.storageClass | default "" }}
{{- end }}

{{/* The ID is deterministic, so that it survives upgrades and a reinstallation on the same volumes. */}}
{{- define "tidelog.clusterId" -}}
{{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace (include "tidelog.name" .) | sha256sum | trunc 16 | b64enc | trimSuffix "==") }}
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

{{/* Lists the controllers' own addresses, which work while no pod is ready. Takes .root, .port and optionally .prefix. */}}
{{- define "tidelog.bootstrapList" -}}
{{- $addresses := list }}
{{- range $id := until (int (include "tidelog.controllers" .root)) }}
{{- $host := printf "%s-%d.%s" (include "tidelog.name" $.root) $id (include "tidelog.domain" $.root) }}
{{- $addresses = append $addresses (printf "%s%s:%d" ($.prefix | default "") $host $.port) }}
{{- end }}
{{- join "," $addresses }}
{{- end }}

{{- define "tidelog.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "tidelog.name" .) "" .Values.serviceAccount.create) }}
{{- end }}

{{- define "tidelog.protocol" -}}
{{ if .Values.sasl.secretName }}SASL_{{ end }}{{ if .Values.tls.secretName }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{/* Lists the entries of networkPolicy that default to the release's namespace, because clients do not authenticate. */}}
{{- define "tidelog.isolatedPorts" -}}
{{- $policy := .Values.networkPolicy }}
{{- if and $policy.enabled (not .Values.sasl.secretName) (ne .Values.tls.clientAuth "required") }}
{{- list (ternary "clients" "" (empty $policy.clients)) (ternary "metrics" "" (empty $policy.metrics)) | compact | join " " }}
{{- end }}
{{- end }}

{{/* The secret with the token that gives the ServiceMonitor all series. Empty if it needs none. */}}
{{- define "tidelog.metricsSecret" -}}
{{- if and .Values.serviceMonitor.enabled .Values.authorization.enabled }}
{{- .Values.serviceMonitor.tokenSecretName | default (print (include "tidelog.name" .) "-metrics") }}
{{- end }}
{{- end }}
