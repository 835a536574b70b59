{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- if not (or .Values.sasl.secretName (eq .Values.tls.clientAuth "required") $external.allowUnauthenticated) }}
{{- fail "external.enabled requires authentication: set sasl.secretName, tls.clientAuth=required or external.allowUnauthenticated" }}
{{- end }}
{{- range $id := until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" (include "tidelog.name" $) $id }}
{{- $annotations := deepCopy $external.annotations }}
{{- if and $external.domain (not $external.hosts) }}
{{- $_ := set $annotations "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%s" $pod $external.domain) }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "tidelog.metadata" (dict "root" $ "name" (print $pod "-external") "annotations" $annotations) | nindent 2 }}
spec:
  type: {{ $external.type }}
  publishNotReadyAddresses: true
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {{- include "tidelog.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: external
      port: 9094
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $id }}
      {{- end }}
{{- end }}
{{- end }}
