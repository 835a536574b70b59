{{/*
The settings that all nodes share. The quorum is static and the storage is never formatted with initial voters, so a
cluster forms only if all voters are empty (see "First start" in docs/operate/deployment.md).
*/}}
{{- define "tidelog.commonSettings" -}}
{{- $tls := .Values.tls }}
{{- $sasl := .Values.sasl }}
{{- $protocol := include "tidelog.protocol" . }}
{{- $voters := list }}
{{- range until (int (include "tidelog.controllers" .)) }}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" . (include "tidelog.name" $) . (include "tidelog.domain" $)) }}
{{- end }}
{{- $managed := dict
  "storage.cluster.id" (include "tidelog.clusterId" .)
  "controller.quorum.voters" (join "," $voters)
  "controller.listener.names" "CONTROLLER"
  "inter.broker.listener.name" "INTERNAL"
  "listener.security.protocol.map" (replace "%" $protocol "CLIENT:%,INTERNAL:%,CONTROLLER:%,EXTERNAL:%")
  "log.dirs" "/var/lib/kafka/data/logs"
  "http.listeners" "http://0.0.0.0:8080" }}

{{- if $tls.secretName }}
{{- $managed = merge $managed (dict
  "ssl.keystore.type" "PEM"
  "ssl.keystore.location" "/etc/tidelog/tls/tls.crt"
  "ssl.keystore.key.location" "/etc/tidelog/tls/tls.key"
  "ssl.truststore.type" "PEM"
  "ssl.truststore.location" "/etc/tidelog/tls/ca.crt"
  "ssl.client.auth" $tls.clientAuth) }}
{{- if not $sasl.secretName }}
{{- $_ := set $managed "listener.name.internal.ssl.client.auth" "required" }}
{{- $_ := set $managed "listener.name.controller.ssl.client.auth" "required" }}
{{- end }}
{{- else if ne $tls.clientAuth "none" }}
{{- fail "tls.clientAuth requires tls.secretName" }}
{{- end }}

{{- if $sasl.secretName }}
{{- $managed = merge $managed (dict
  "sasl.users.file" "/etc/tidelog/sasl/users"
  "sasl.node.user" $sasl.nodeUser
  "sasl.enabled.mechanisms" (join "," $sasl.mechanisms)
  "sasl.mechanism.inter.broker.protocol" (first $sasl.mechanisms)
  "sasl.mechanism.controller.protocol" (first $sasl.mechanisms)) }}
{{- end }}

{{- if .Values.authorization.enabled }}
{{- if not $sasl.secretName }}{{ fail "authorization.enabled requires sasl.secretName" }}{{ end }}
{{- $_ := set $managed "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer" }}
{{- $superUsers := .Values.authorization.superUsers }}
{{- range compact (list $sasl.standbyNodeUser $sasl.nodeUser) }}{{ $superUsers = prepend $superUsers (print "User:" .) }}{{ end }}
{{- $_ := set $managed "super.users" (join ";" $superUsers) }}
{{- end }}

{{- if .Values.schemaRegistry.enabled }}
{{- $_ := set $managed "schema.registry.listeners" (printf "%s://0.0.0.0:8081" (include "tidelog.registryScheme" .)) }}
{{- if and $tls.secretName (not $sasl.secretName) }}
{{- $_ := set $managed "listener.name.registry.ssl.client.auth" "required" }}
{{- end }}
{{- end }}

{{- if .Values.rackAwareness.enabled }}
{{- $_ := set $managed "broker.rack" "${directory:/etc/tidelog/rack:name}" }}
{{- end }}

{{- range $name, $value := pick .Values.remoteStorage "url" "endpoint" "region" }}
{{- if $value }}{{ $_ := set $managed (printf "remote.storage.%s" $name) $value }}{{ end }}
{{- end }}

{{- $isSingle := eq (int .Values.replicas) 1 }}
{{- $settings := dict
  "listener.name.internal.max.connections" 8192
  "listener.name.internal.max.connections.per.ip" 1024
  "default.replication.factor" (ternary 1 3 $isSingle)
  "min.insync.replicas" (ternary 1 2 $isSingle)
  "offsets.topic.replication.factor" (ternary 1 3 $isSingle)
  "transaction.state.log.replication.factor" (ternary 1 3 $isSingle)
  "transaction.state.log.min.isr" (ternary 1 2 $isSingle) }}
{{- $perNode := list "node.id" "broker.id" "process.roles" "listeners" "advertised.listeners" "metadata.log.dir" }}
{{- range $key, $value := .Values.config }}
{{- if eq $key "controller.quorum.majority.bootstrap.enable" }}
{{- fail (printf "config must not set %s: pods that lose their volumes would create a second cluster" $key) }}
{{- end }}
{{- if or (hasKey $managed $key) (has $key $perNode) }}
{{- fail (printf "config must not set %s, because the chart derives it from other values" $key) }}
{{- end }}
{{- /* Helm reads all numbers as floats and would print large ones with an exponent. */}}
{{- $isWhole := and (kindIs "float64" $value) (eq (floor $value) $value) }}
{{- if and $isWhole (ge (float64 $value) 9007199254740992.0) }}
{{- fail (printf "the value of config %s is too large for Helm: write it as a string" $key) }}
{{- end }}
{{- $_ := set $settings $key (ternary (int64 $value) $value $isWhole) }}
{{- end }}
{{- if .Values.schemaRegistry.enabled }}
{{- $name := include "tidelog.name" . }}
{{- $services := list $name }}
{{- range until (int (include "tidelog.controllers" .)) }}
{{- $services = append $services (printf "%s-%d" $name .) }}
{{- end }}
{{- $hosts := list }}
{{- range $services }}
{{- $short := printf "%s.%s" . $.Release.Namespace }}
{{- $hosts = concat $hosts (list . $short (print $short ".svc") (printf "%s.%s" . (include "tidelog.domain" $))) }}
{{- end }}
{{- $_ := set $settings "admin.allowed.hosts" (join "," (compact (append $hosts (get $settings "admin.allowed.hosts")))) }}
{{- end }}
{{- range $key, $value := merge $settings $managed }}
{{ $key }}={{ toString $value | replace "\\" "\\\\" | replace "\n" "\\n" }}
{{- end }}
{{- end }}

{{- define "tidelog.registryScheme" -}}
{{ if .Values.tls.secretName }}https{{ else }}http{{ end }}
{{- end }}

{{/* The address that broker .id advertises outside Kubernetes. Brackets are valid around IPv4 addresses too. */}}
{{- define "tidelog.externalAddress" -}}
{{- $external := .root.Values.external }}
{{- $isNodePort := eq $external.type "NodePort" }}
{{- $host := "[${env:HOST_IP}]" }}
{{- if $external.hosts }}
{{- if lt (len $external.hosts) (int .root.Values.replicas) }}{{ fail "external.hosts must have an entry for each replica" }}{{ end }}
{{- $host = index $external.hosts .id }}
{{- if contains ":" $host }}{{ $host = printf "[%s]" $host }}{{ end }}
{{- else if $external.domain }}
{{- $host = printf "%s-%d.%s" (include "tidelog.name" .root) .id $external.domain }}
{{- else if not $isNodePort }}
{{- fail "external.type LoadBalancer requires external.hosts or external.domain" }}
{{- end }}
{{- $host }}:{{ ternary (add $external.firstNodePort .id) 9094 $isNodePort }}
{{- end }}

{{/* The settings of the node .id. */}}
{{- define "tidelog.nodeSettings" -}}
{{- $isController := lt .id (int (include "tidelog.controllers" .root)) }}
{{- $isExternal := .root.Values.external.enabled }}
{{- $host := printf "%s-%d.%s" (include "tidelog.name" .root) .id (include "tidelog.domain" .root) -}}
node.id={{ .id }}
process.roles=broker{{ if $isController }},controller{{ end }}
listeners=CLIENT://0.0.0.0:9092,INTERNAL://0.0.0.0:9091
  {{- if $isController }},CONTROLLER://0.0.0.0:9093{{ end }}
  {{- if $isExternal }},EXTERNAL://0.0.0.0:9094{{ end }}
advertised.listeners=CLIENT://{{ $host }}:9092,INTERNAL://{{ $host }}:9091
  {{- if $isController }},CONTROLLER://{{ $host }}:9093{{ end }}
  {{- if $isExternal }},EXTERNAL://{{ include "tidelog.externalAddress" . }}{{ end }}
{{- include "tidelog.commonSettings" .root }}
{{- end }}

{{/* The settings with which the CLI in a pod connects. It has the identity of the nodes. */}}
{{- define "tidelog.clientSettings" -}}
security.protocol={{ include "tidelog.protocol" . }}
{{- if .Values.tls.secretName }}
ssl.truststore.type=PEM
ssl.truststore.location=/etc/tidelog/tls/ca.crt
ssl.keystore.type=PEM
ssl.keystore.location=/etc/tidelog/tls/tls.crt
ssl.keystore.key.location=/etc/tidelog/tls/tls.key
{{- end }}
{{- if .Values.sasl.secretName }}
sasl.mechanism={{ first .Values.sasl.mechanisms }}
{{- if eq (first .Values.sasl.mechanisms) "OAUTHBEARER" }}
{{- range regexFindAll `(?m)^sasl\.oauthbearer\..*$` (include "tidelog.commonSettings" .) -1 }}
{{ . }}
{{- end }}
{{- else }}
sasl.username={{ .Values.sasl.nodeUser }}
sasl.password=${file:/etc/tidelog/sasl/users:{{ .Values.sasl.nodeUser }}}
{{- end }}
{{- end }}
{{- end }}
