{{/*
Rejects values that conflict with the installed release. Helm applies resources one at a time, so an upgrade that
Kubernetes rejects is partly applied. An upgrade that fails here changes nothing.
*/}}
{{- define "tidelog.checkInstalled" -}}
{{- $name := include "tidelog.name" . }}
{{- $controllers := include "tidelog.controllers" . }}
{{- $clusterId := include "tidelog.clusterId" . }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $template := dig "spec" "volumeClaimTemplates" (list dict) $installed | first }}

{{- /* Claims outlive the StatefulSet. Only the first claim can predate the growth from one node to three. */}}
{{- $first := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- $second := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-1" $name) }}
{{- $oldId := dig "metadata" "annotations" "tidelog/cluster-id" $clusterId ($template | default $first) }}
{{- if ne $oldId $clusterId }}
{{- fail (printf "clusterId is %s, but the volumes belong to cluster %s" $clusterId $oldId) }}
{{- end }}
{{- $oldControllers := dig "metadata" "annotations" "tidelog/controllers" $controllers ($template | default $second) }}
{{- if ne $oldControllers $controllers }}
{{- $fix := ternary "follow \"Growing from one node to three\" in the chart's docs/scaling.md" "the quorum is static" (eq $oldControllers "1") }}
{{- fail (printf "cannot change the number of controllers from %s to %s: %s" $oldControllers $controllers $fix) }}
{{- end }}

{{- with $template }}
{{- /* Kubernetes normalizes the size in the spec, for example from 1024Mi to 1Gi. */}}
{{- $oldSize := dig "metadata" "annotations" "tidelog/initial-size" "" . }}
{{- if ne $oldSize $.Values.storage.size }}
{{- fail (printf "cannot change storage.size from %s to %s: follow \"Enlarging volumes\" in the chart's docs/scaling.md" $oldSize $.Values.storage.size) }}
{{- end }}
{{- $oldClass := ternary (.spec.storageClassName | default "-") "" (hasKey .spec "storageClassName") }}
{{- if ne $oldClass (include "tidelog.storageClass" $) }}
{{- fail (printf "cannot change storage.className from %q to %q: a volume keeps its class" $oldClass (include "tidelog.storageClass" $)) }}
{{- end }}
{{- end }}
{{- end }}

{{/* During the rolling restart, the restarted nodes must accept the others. The upgrade Job checks the other direction. */}}
{{- define "tidelog.checkRunningNodes" -}}
{{- $sasl := .Values.sasl }}
{{- $allowed := concat .Values.authorization.superUsers (list (print "User:" $sasl.nodeUser) (print "User:" $sasl.standbyNodeUser)) }}
{{- $hasPeers := gt (int .Values.replicas) 1 }}
{{- range $id := until (ternary (int .Values.replicas) 0 (and $hasPeers (not (empty $sasl.secretName)))) }}
{{- $name := printf "%s-%d" (include "tidelog.name" $) $id }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $name }}
{{- $isReady := false }}
{{- range dig "status" "conditions" list $pod }}
{{- if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = not $pod.metadata.deletionTimestamp }}{{ end }}
{{- end }}
{{- range dig "spec" "volumes" list $pod }}
{{- if and $isReady (eq .name "config") }}
{{- $client := lookup "v1" "ConfigMap" $.Release.Namespace .configMap.name | dig "data" "client.properties" "" }}
{{- $mechanism := regexFind `(?m)^sasl\.mechanism=.*$` $client | trimPrefix "sasl.mechanism=" }}
{{- if and $mechanism (not (has $mechanism $sasl.mechanisms)) }}
{{- fail (printf "sasl.mechanisms must include %s, which %s still uses" $mechanism $name) }}
{{- end }}
{{- $user := regexFind `(?m)^sasl\.username=.*$` $client | trimPrefix "sasl.username=" }}
{{- if and $user $.Values.authorization.enabled (not (has (print "User:" $user) $allowed)) }}
{{- fail (printf "%s still authenticates as %s: follow \"Rotating the nodes' password\" in the chart's docs/security.md" $name $user) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* An upgrade must not cut off the pods that the installed release admits. The upgrade Job repeats this for Argo CD. */}}
{{- define "tidelog.checkIsolation" -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (print (include "tidelog.name" .) "-installed") }}
{{- range $port := include "tidelog.isolatedPorts" . | splitList " " | compact }}
{{- if and $.Release.IsUpgrade (not (contains $port (dig "data" "isolated" "" $installed))) }}
{{- fail (include "tidelog.isolationError" $port) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "tidelog.isolationError" -}}
networkPolicy.{{ . }} must be set, because its default would cut off other namespaces: follow "Network policy" in the README of the chart
{{- end }}
