{{- if .Values.networkPolicy.enabled }}
{{- include "tidelog.checkIsolation" . }}
{{- $isolated := include "tidelog.isolatedPorts" . }}
{{- $everyPod := list (dict "namespaceSelector" dict) }}
{{- $ownNamespace := list (dict "podSelector" dict) }}
{{- $scrapers := $ownNamespace }}
{{- if .Values.serviceMonitor.enabled }}
{{- /* The Prometheus Operator gives its pods these names. */}}
{{- $names := dict "key" "app.kubernetes.io/name" "operator" "In" "values" (list "prometheus" "prometheus-agent") }}
{{- $scrapers = append $scrapers (dict "namespaceSelector" dict "podSelector" (dict "matchExpressions" (list $names))) }}
{{- end }}
{{- $clients := .Values.networkPolicy.clients | default (ternary $ownNamespace $everyPod (contains "clients" $isolated)) }}
{{- $metrics := .Values.networkPolicy.metrics | default (ternary $scrapers $everyPod (contains "metrics" $isolated)) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "tidelog.metadata" (dict "root" .) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "tidelog.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The nodes, and commands that run in their pods.
    - ports: [{ port: 9091 }, { port: 9092 }, { port: 9093 }]
      from:
        - podSelector:
            matchLabels: {{- include "tidelog.selector" . | nindent 14 }}
    - ports: [{ port: 9092 }]
      from: {{- toYaml $clients | nindent 8 }}
        - podSelector:
            matchLabels: {{- include "tidelog.checkSelector" . | nindent 14 }}
    {{- if .Values.schemaRegistry.enabled }}
    - ports: [{ port: 8081 }]
      from: {{- toYaml $clients | nindent 8 }}
    {{- end }}
    - ports: [{ port: 8080 }]
      from: {{- toYaml $metrics | nindent 8 }}
    {{- if .Values.external.enabled }}
    - ports: [{ port: 9094 }]
    {{- end }}
{{- end }}
