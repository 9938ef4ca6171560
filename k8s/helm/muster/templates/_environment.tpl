{{/* The server's variables, each name once. */}}
{{- define "muster.environment" -}}
{{- $extra := .Values.extraEnv | default list -}}
{{- $replaced := dict -}}
{{- range $extra }}{{ $_ := set $replaced .name true }}{{ end -}}
{{- range include "muster.settings" . | fromYamlArray }}
{{- if not (hasKey $replaced .name) }}
- {{ toJson . }}
{{- end }}
{{- end }}
{{- range $extra }}
- {{ toJson . }}
{{- end }}
{{- end -}}

{{/* The variables that the chart sets. The comments in k8s/base/stateful-set.yaml give the reasons. */}}
{{- define "muster.settings" -}}
{{- $name := include "muster.name" . -}}
- name: MUSTER_NODE_NAME
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- name: MUSTER_CLUSTER_NAME
{{- if eq $name "muster" }}
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
{{- else }}
  value: {{ include "muster.shorten" (list (print .Release.Namespace "." $name) 64) | quote }}
{{- end }}
- {name: MUSTER_DATA_DIR, value: /data}
- {name: QUARKUS_HTTP_HOST, value: 0.0.0.0}
{{- with .Values.readinessPort }}
- {name: MUSTER_READINESS_PORT, value: {{ quote . }}}
{{- end }}
- name: MUSTER_SECRETS_KEYS
  valueFrom:
    secretKeyRef:
      name: {{ .Values.masterKey.existingSecret | default (print $name "-master-key") | quote }}
      key: {{ .Values.masterKey.key | quote }}
      optional: {{ empty .Values.masterKey.existingSecret }}

{{- if gt .Values.replicas 1 }}
{{- $members := list }}
{{- range until .Values.replicas }}
{{- $members = append $members (printf "%s-%d@%s-%d.%s-members:7800" $name . $name . $name) }}
{{- end }}
- {name: MUSTER_CLUSTER_MEMBERS, value: {{ join "," $members | quote }}}
- name: MUSTER_CLUSTER_BIND_ADDRESS
  valueFrom:
    fieldRef: {fieldPath: status.podIP}
- {name: QUARKUS_SHUTDOWN_DELAY, value: 5S}
{{- if .Values.join }}
- {name: MUSTER_CLUSTER_JOIN, value: "true"}
{{- end }}
{{- if not .Values.mode.tls }}
- {name: MUSTER_INSECURE_PLAIN_MEMBERS, value: "true"}
{{- end }}
{{- end }}

{{- if .Values.mode.tls }}
- {name: MUSTER_CLUSTER_TLS_CERTIFICATE, value: /tls/members/tls.crt}
- {name: MUSTER_CLUSTER_TLS_KEY, value: /tls/members/tls.key}
- {name: MUSTER_CLUSTER_TLS_CA, value: /tls/members/ca.crt}
{{- /* "muster setup" issues the members' certificates to muster-members. */}}
- {name: MUSTER_CLUSTER_TLS_NAME, value: {{ ternary "muster" $name (eq .Values.mode.tls "existing") }}-members}
- {name: QUARKUS_TLS_KEY_STORE_PEM_MUSTER_CERT, value: /tls/http/tls.crt}
- {name: QUARKUS_TLS_KEY_STORE_PEM_MUSTER_KEY, value: /tls/http/tls.key}
- {name: QUARKUS_TLS_RELOAD_PERIOD, value: 1H}
- {name: QUARKUS_HTTP_INSECURE_REQUESTS, value: disabled}
- {name: QUARKUS_HTTP_SSL_PORT, value: "8080"}
{{- else }}
- {name: MUSTER_INSECURE_PLAIN_HTTP, value: "true"}
{{- end }}

{{- with .Values.firstToken.existingSecret }}
- name: MUSTER_ACCESS_FIRST_TOKEN
  valueFrom:
    secretKeyRef: {name: {{ quote . }}, key: {{ quote $.Values.firstToken.key }}}
{{- end }}
{{- if .Values.serviceAccountTokens.enabled }}
- {name: MUSTER_KUBERNETES_AUDIENCE, value: {{ quote .Values.serviceAccountTokens.audience }}}
{{- end }}
{{- with .Values.healthChecks.allow }}
- {name: MUSTER_CHECKS_ALLOW, value: {{ join "," . | quote }}}
{{- end }}
{{- with .Values.outbound.allow }}
- {name: MUSTER_OUTBOUND_ALLOW, value: {{ join "," . | quote }}}
{{- end }}
{{- if .Values.logs.json }}
- {name: QUARKUS_LOG_CONSOLE_JSON_ENABLED, value: "true"}
{{- end }}
{{- if .Values.zookeeper.enabled }}
- {name: MUSTER_ZOOKEEPER_ADDRESS, value: 0.0.0.0}
{{- end }}
{{- if .Values.zookeeper.tls }}
- {name: MUSTER_ZOOKEEPER_TLS_PORT, value: "2281"}
{{- end }}
{{- if .Values.dns.enabled }}
- {name: MUSTER_DNS_ENABLED, value: "true"}
- {name: MUSTER_DNS_ADDRESS, value: 0.0.0.0}
{{- end }}
{{- if .Values.mode.backups }}
- {name: MUSTER_BACKUP_DIR, value: /backups}
{{- end }}
{{- end -}}
