{{- $account := include "tidelog.serviceAccount" . }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "tidelog.metadata" (dict "root" . "name" $account "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
{{- end }}
{{- if and .Values.rackAwareness.enabled .Values.rbac.create }}
{{- if not $account }}{{ fail "rackAwareness.enabled requires serviceAccount.create or serviceAccount.name" }}{{ end }}
{{- $name := printf "%s:%s" .Release.Namespace (include "tidelog.name" .) }}
{{- $metadata := omit (include "tidelog.metadata" (dict "root" . "name" $name) | fromYaml) "namespace" }}
---
# Lets a pod read the zone of its Kubernetes node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{- toYaml $metadata | nindent 2 }}
rules:
  - { apiGroups: [''], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote $account }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}
