{{- if .Values.networkPolicy.enabled }}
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
      from: {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
        - podSelector:
            matchLabels: {{- include "tidelog.checkSelector" . | nindent 14 }}
    {{- if and .Values.schemaRegistry.enabled .Values.networkPolicy.clients }}
    - ports: [{ port: 8081 }]
      from: {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
    {{- end }}
    - ports: [{ port: 8080 }]
      from: {{- toYaml .Values.networkPolicy.metrics | nindent 8 }}
    {{- if .Values.external.enabled }}
    - ports: [{ port: 9094 }]
    {{- end }}
{{- end }}
