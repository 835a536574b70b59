{{- $cluster := printf "%s/%s" .Release.Namespace (include "tidelog.name" .) }}
{{- $secret := include "tidelog.metricsSecret" . }}
{{- with .Values.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "tidelog.metadata" (dict "root" $ "namespace" .namespace "labels" .labels) | nindent 2 }}
spec:
  namespaceSelector:
    matchNames: [{{ quote $.Release.Namespace }}]
  selector:
    matchLabels: {{- include "tidelog.selector" $ | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .interval }}
      {{- with $secret }}
      authorization:
        credentials: { name: {{ quote . }}, key: token }
      {{- end }}
      metricRelabelings: {{- toYaml .metricRelabelings | nindent 8 }}
      relabelings:
        # The alerts and dashboards select these two labels.
        - { action: replace, targetLabel: job, replacement: tidelog }
        - { action: replace, targetLabel: kafka_cluster, replacement: {{ quote $cluster }} }
        {{- with .relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- if and $secret (not .tokenSecretName) }}
{{- $token := lookup "v1" "Secret" $.Release.Namespace $secret | dig "data" "token" (randAlphaNum 32 | b64enc) }}
{{- range $namespace := list $.Release.Namespace .namespace | compact | uniq }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "tidelog.metadata" (dict "root" $ "name" $secret "namespace" $namespace) | nindent 2 }}
data: { token: {{ quote $token }} }
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- with .Values.prometheusRule }}
{{- if .enabled }}
{{- $rules := $.Files.Get "files/alerts.yml" | replace `job="tidelog"` (printf `job="tidelog",kafka_cluster=%q` $cluster) }}
{{- with .docsUrl }}{{ $rules = replace "runbook_url: docs" (print "runbook_url: " (trimSuffix "/" .)) $rules }}{{ end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "tidelog.metadata" (dict "root" $ "namespace" .namespace "labels" .labels) | nindent 2 }}
spec: {{- fromYaml $rules | toYaml | nindent 2 }}
{{- end }}
{{- end }}

{{- with .Values.dashboards }}
{{- if .enabled }}
{{- $name := print (include "tidelog.name" $) "-dashboards" }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "tidelog.metadata" (dict "root" $ "name" $name "namespace" .namespace "labels" .labels "annotations" .annotations) | nindent 2 }}
data: {{- ($.Files.Glob "files/dashboards/*.json").AsConfig | nindent 2 }}
{{- end }}
{{- end }}
