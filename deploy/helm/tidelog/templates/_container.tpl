{{- define "tidelog.image" -}}
{{- $image := .Values.image }}
{{- $repository := list (.Values.global.imageRegistry | default $image.registry) $image.repository | compact | join "/" }}
{{- /* Helm reads a number in a values file as a float and would print a large one with an exponent. */ -}}
{{- $tag := ternary (int64 $image.tag) $image.tag (kindIs "float64" $image.tag) -}}
{{- $version := ternary (print ":" ($tag | default .Chart.AppVersion)) (print "@" $image.digest) (empty $image.digest) -}}
image: {{ print $repository $version | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
{{- end }}

{{/* The fields that the pod of a node shares with the pods of the Jobs. */}}
{{- define "tidelog.pod" -}}
# The nodes do not use the Kubernetes API. IRSA and EKS Pod Identity mount a token of their own.
automountServiceAccountToken: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with concat (.Values.global.imagePullSecrets | default list) .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - {{ ternary (dict "name" .) . (kindIs "string" .) | toJson }}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" "schedulerName" "runtimeClassName" "hostAliases" "dnsPolicy" "dnsConfig" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The volumes of the secrets, and `extraVolumes`. With .optional, the pod starts even if a secret is missing. */}}
{{- define "tidelog.sharedVolumes" -}}
# Holds the compile cache, which shortens restarts.
- { name: tmp, emptyDir: {} }
{{- range $name := list "tls" "sasl" }}
{{- with (get $.root.Values $name).secretName }}
- name: {{ $name }}
  secret: { secretName: {{ quote . }}, optional: {{ $.optional }} }
{{- end }}
{{- end }}
{{- if .root.Values.rackAwareness.enabled }}
- { name: rack, emptyDir: {} }
{{- end }}
{{- with .root.Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/*
The fields of a container that reads a node's settings. Its CLI connects to the bootstrap Service or to pod .pod.
With .optional, the container starts even if a source of environment variables is missing. .env adds variables.
*/}}
{{- define "tidelog.container" -}}
{{- with .root }}
{{- include "tidelog.image" . }}
env:
  - name: POD_NAME
    valueFrom: { fieldRef: { fieldPath: metadata.name } }
  - name: HOST_IP
    valueFrom: { fieldRef: { fieldPath: status.hostIP } }
  - name: KAFKA_BOOTSTRAP_SERVERS
    value: {{ include "tidelog.name" . }}.{{ include "tidelog.domain" . }}:9092,{{ $.pod }}.{{ include "tidelog.domain" . }}:9092
  # Selects /etc/tidelog/profiles/node.properties.
  - { name: XDG_CONFIG_HOME, value: /etc }
  - { name: TIDELOG_PROFILE, value: node }
  {{- with concat ($.env | default list) .Values.extraEnvVars }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- $secrets := compact (list .Values.remoteStorage.secretName .Values.extraEnvVarsSecret) }}
{{- if or $secrets .Values.extraEnvVarsCM }}
envFrom:
  {{- range $secrets }}
  - secretRef: { name: {{ quote . }}{{ if $.optional }}, optional: true{{ end }} }
  {{- end }}
  {{- with .Values.extraEnvVarsCM }}
  - configMapRef: { name: {{ quote . }}{{ if $.optional }}, optional: true{{ end }} }
  {{- end }}
{{- end }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
volumeMounts:
  - { name: data, mountPath: /var/lib/kafka/data }
  - { name: tmp, mountPath: /tmp }
  - { name: config, mountPath: /etc/tidelog/config, readOnly: true }
  - { name: profiles, mountPath: /etc/tidelog/profiles, readOnly: true }
  {{- if .Values.tls.secretName }}
  - { name: tls, mountPath: /etc/tidelog/tls, readOnly: true }
  {{- end }}
  {{- if .Values.sasl.secretName }}
  - { name: sasl, mountPath: /etc/tidelog/sasl, readOnly: true }
  {{- end }}
  {{- if .Values.rackAwareness.enabled }}
  - { name: rack, mountPath: /etc/tidelog/rack, readOnly: true }
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
