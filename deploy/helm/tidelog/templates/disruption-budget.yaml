{{- if .Values.pdb.create }}
# A pod is unready while a partition or the quorum cannot rely on it, so one pod can stop when all are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "tidelog.metadata" (dict "root" .) | nindent 2 }}
spec:
  maxUnavailable: {{ ternary 0 1 (eq (int .Values.replicas) 1) }}
  selector:
    matchLabels: {{- include "tidelog.selector" . | nindent 6 }}
{{- end }}
