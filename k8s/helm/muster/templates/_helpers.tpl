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
The prefix of all object names. A Service name starts with a letter and has no dots, a StatefulSet name has at most
52 characters, and the alert rules find the Prometheus job by "muster".
*/}}
{{- define "muster.name" -}}
{{- $release := .Release.Name | replace "." "-" -}}
{{- include "muster.shorten" (list (ternary $release (print "muster-" $release) (hasPrefix "muster" $release)) 52) -}}
{{- end -}}

{{- define "muster.selector" -}}
app.kubernetes.io/name: muster
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "muster.labels" -}}
{{ include "muster.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* Takes the root context and a name suffix. Ends with the labels, so that a template can add more. */}}
{{- define "muster.metadata" -}}
{{- $root := first . -}}
metadata:
  name: {{ include "muster.name" $root }}{{ last . }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "muster.labels" $root | nindent 4 }}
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
