{{- if include "tidelog.hasUpdater" . }}
{{- $statefulSet := include "tidelog.name" . }}
{{- $name := print $statefulSet "-updater" }}
{{- $metadata := include "tidelog.metadata" (dict "root" . "name" $name) }}
{{- $selector := dict "app.kubernetes.io/name" (print (include "tidelog.appName" .) "-updater") "app.kubernetes.io/instance" .Release.Name }}
{{- $pods := list }}
{{- range until (int .Values.replicas) }}{{ $pods = append $pods (printf "%s-%d" $statefulSet .) }}{{ end }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ quote $statefulSet }}] }
  # The name of a revision contains a hash that only Kubernetes computes.
  - { apiGroups: [apps], resources: [controllerrevisions], verbs: [get] }
  - { apiGroups: [''], resources: [pods], verbs: [get, delete], resourceNames: {{ toJson $pods }} }
  - { apiGroups: [''], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote $name }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}
---
# Replaces the outdated pods of the StatefulSet; see packages/updater. The strategy Recreate would block an upgrade
# while the previous updater is on a dead Kubernetes node.
apiVersion: apps/v1
kind: Deployment
metadata: {{- $metadata | nindent 2 }}
spec:
  replicas: 1
  # The pod is unready until the update is done, which can take any time. This value disables the deadline.
  progressDeadlineSeconds: 2147483647
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge dict $selector .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      annotations: {{- toYaml .Values.updater.podAnnotations | nindent 8 }}
    spec:
      {{- set (include "tidelog.pod" . | fromYaml) "automountServiceAccountToken" true | toYaml | nindent 6 }}
      serviceAccountName: {{ quote $name }}
      affinity: {{- pick .Values.affinity "nodeAffinity" | toYaml | nindent 8 }}
      containers:
        - name: updater
          {{- include "tidelog.image" . | nindent 10 }}
          command: [node, /app/updater/main.mjs]
          args:
            - --namespace={{ .Release.Namespace }}
            - --statefulset={{ $statefulSet }}
            - --values-hash={{ include "tidelog.valuesHash" . }}
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: {{- toYaml .Values.updater.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
{{- end }}
