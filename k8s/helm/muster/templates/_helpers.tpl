{{/*
Completes .Values. A template that reads replicas, mode or a newer value calls this first, because
Helm renders them in no fixed order.

"helm upgrade --reuse-values" replaces this chart's defaults with those of the installed chart, so newer defaults are
added here. resources is left out, because a user may have deleted one of its entries. For the same reason, nothing
is added to values that have a valuesVersion: the templates allow for any later value to be missing.
*/}}
{{- define "muster.completeValues" -}}
{{- if not .Values.valuesVersion -}}
{{- range $key, $value := mergeOverwrite (.Files.Get "files/upgrade-defaults.yaml" | fromYaml) .Values -}}
{{- $_ := set $.Values $key $value -}}
{{- end -}}
{{- end -}}
{{- if and .Values.replicaCount (not (has (int .Values.replicas) (list 3 (int .Values.replicaCount)))) -}}
{{- fail "replicas and replicaCount differ. Set only one of them." -}}
{{- end -}}
{{- $_ := set .Values "replicas" (.Values.replicaCount | default .Values.replicas | int) -}}
{{- if not .Values.mode -}}
{{- $_ := set .Values "mode" (include "muster.mode" . | fromYaml) -}}
{{- end -}}
{{- end -}}

{{/* Takes a text and a maximum length. A longer text ends in a hash, so that it stays unique. */}}
{{- define "muster.shorten" -}}
{{- $text := first . -}}
{{- if gt (len $text) (last .) -}}
{{- printf "%s-%s" (trunc (sub (last .) 9 | int) $text) (sha256sum $text | trunc 8) -}}
{{- else -}}
{{- $text -}}
{{- end -}}
{{- end -}}

{{/*
The prefix of all object names. A Service name starts with a letter and has no dots, and a StatefulSet name has at
most 52 characters.
*/}}
{{- define "muster.name" -}}
{{- $release := .Release.Name | replace "." "-" -}}
{{- $app := .Values.nameOverride | default "muster" -}}
{{- $name := ternary $release (print $app "-" $release) (hasPrefix $app $release) -}}
{{- .Values.fullnameOverride | default (include "muster.shorten" (list $name 52)) -}}
{{- end -}}

{{/* Names an object outside the release's namespace, where the prefix alone is not unique. */}}
{{- define "muster.qualifiedName" -}}
{{ include "muster.name" . }}.{{ .Release.Namespace }}
{{- end -}}

{{- define "muster.serviceAccount" -}}
{{- .Values.serviceAccount.name | default (ternary (include "muster.name" .) "default" .Values.serviceAccount.create) | quote -}}
{{- end -}}

{{- define "muster.selector" -}}
app.kubernetes.io/name: {{ .Values.nameOverride | default "muster" | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Takes the root context, and any maps of labels that override commonLabels. Returns JSON. */}}
{{- define "muster.labels" -}}
{{- $root := first . -}}
{{- $labels := dict "app.kubernetes.io/version" $root.Chart.AppVersion "app.kubernetes.io/managed-by" $root.Release.Service -}}
{{- range concat (list (include "muster.selector" $root | fromYaml)) (rest .) (list $root.Values.commonLabels) -}}
{{- range $name, $value := . -}}
{{- if not (hasKey $labels $name) }}{{ $_ := set $labels $name $value }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toJson $labels -}}
{{- end -}}

{{/* Takes the root context, a name suffix, and any maps of further labels. */}}
{{- define "muster.metadata" -}}
{{- $root := first . -}}
metadata:
  name: {{ include "muster.name" $root }}{{ index . 1 }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels: {{ include "muster.labels" (prepend (rest (rest .)) $root) }}
{{- end -}}

{{/* Returns the number of members of the installed StatefulSet, or nothing if Helm sees none. */}}
{{- define "muster.installedMembers" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "muster.name" .) -}}
{{- $count := 1 -}}
{{- $replicas := .spec.replicas -}}
{{- range (first .spec.template.spec.containers).env -}}
{{- if eq .name "MUSTER_CLUSTER_MEMBERS" -}}
{{- $count = ternary (splitList "," (.value | default "") | len) $replicas (hasKey . "value") -}}
{{- end -}}
{{- end -}}
{{- $count -}}
{{- end -}}
{{- end -}}

{{/* Takes the root context and a list of containers. They default to the server's securityContext. */}}
{{- define "muster.containers" -}}
{{- $default := (first .).Values.securityContext | default dict -}}
{{- range last . }}
- {{ set (deepCopy .) "securityContext" (dig "securityContext" $default .) | toJson }}
{{- end }}
{{- end -}}

{{/* The TCP ports of the main Service, which the network policy opens to clients. */}}
{{- define "muster.clientPorts" -}}
- {name: http, port: 8080}
- {name: nacos, port: 9080}
{{- if .Values.zookeeper.enabled }}
- {name: zookeeper, port: 2181}
{{- end }}
{{- if .Values.zookeeper.tls }}
- {name: zookeeper-tls, port: 2281}
{{- end }}
{{- end -}}
