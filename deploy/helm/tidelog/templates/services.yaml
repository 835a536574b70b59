{{- $name := include "tidelog.name" . -}}
# One address for all ready pods. It has no endpoint while no pod is ready, which an overload can cause.
apiVersion: v1
kind: Service
metadata: {{- include "tidelog.metadata" (dict "root" . "annotations" .Values.service.annotations) | nindent 2 }}
spec:
  selector: {{- include "tidelog.selector" . | nindent 4 }}
  ports:
    - { name: client, port: 9092 }
    {{- if .Values.schemaRegistry.enabled }}
    - { name: registry, port: 8081 }
    {{- end }}
---
# The governing Service of the StatefulSet, through which Prometheus discovers the pods.
apiVersion: v1
kind: Service
{{- $labels := dict "app.kubernetes.io/component" "nodes" }}
metadata: {{- include "tidelog.metadata" (dict "root" . "name" (print $name "-nodes") "labels" $labels) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "tidelog.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 8080 }
{{- range $id := until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $name $id }}
---
# The advertised and bootstrap address of one node. Unlike the pod's IP address, it survives a restart, so DNS caches stay valid.
apiVersion: v1
kind: Service
metadata: {{- include "tidelog.metadata" (dict "root" $ "name" $pod) | nindent 2 }}
spec:
  # The node must be reachable while it catches up and during its controlled shutdown.
  publishNotReadyAddresses: true
  selector: {{- include "tidelog.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - { name: internal, port: 9091 }
    - { name: client, port: 9092 }
    - { name: controller, port: 9093 }
    {{- if $.Values.schemaRegistry.enabled }}
    - { name: registry, port: 8081 }
    {{- end }}
{{- end }}
