{{- if and .Values.zookeeper.tls (not .Values.tls.enabled) }}
{{- fail "zookeeper.tls requires tls.enabled" }}
{{- end }}
{{- if and (gt (int .Values.replicas) 7) (not .Values.join) }}
{{- fail "A new cluster has at most 7 replicas. More members need join=true." }}
{{- end }}

{{- /* Rejects upgrades after which members would not start. "helm template" sees no installed release. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "muster.name" .) }}
{{- $installed := 1 }}
{{- range (first .spec.template.spec.containers).env }}
{{- if eq .name "MUSTER_CLUSTER_MEMBERS" }}
{{- $installed = splitList "," .value | len }}
{{- end }}
{{- end }}
{{- $wanted := int $.Values.replicas }}
{{- if ne (eq $installed 1) (eq $wanted 1) }}
{{- fail "replicas cannot change to or from 1. Install another release and restore a backup into it." }}
{{- end }}
{{- if and (gt $wanted $installed) (not $.Values.join) }}
{{- fail "Raising replicas requires join=true. Then add and promote each new member: see docs/operations/kubernetes.md." }}
{{- end }}
{{- end }}
