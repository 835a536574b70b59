{{/* The fields that the container of a node shares with the container that restores it. */}}
{{- define "tidelog.container" -}}
image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
command: [tidelog]
env:
  - name: POD_NAME
    valueFrom: { fieldRef: { fieldPath: metadata.name } }
  - name: HOST_IP
    valueFrom: { fieldRef: { fieldPath: status.hostIP } }
  {{- with .Values.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with .Values.remoteStorage.secretName }}
envFrom:
  - secretRef: { name: {{ quote . }} }
{{- end }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
volumeMounts:
  - { name: data, mountPath: /var/lib/kafka/data }
  - { name: tmp, mountPath: /tmp }
  - { name: config, mountPath: /etc/tidelog/config, readOnly: true }
  {{- if .Values.tls.secretName }}
  - { name: tls, mountPath: /etc/tidelog/tls, readOnly: true }
  {{- end }}
  {{- if .Values.sasl.secretName }}
  - { name: sasl, mountPath: /etc/tidelog/sasl, readOnly: true }
  {{- end }}
{{- end }}
