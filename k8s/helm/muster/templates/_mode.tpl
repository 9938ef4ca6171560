{{/*
Decides on TLS and backups, from the values and the installed StatefulSet. muster.completeValues stores the result in
.Values.mode. "tls" is a value of tls.certificates and "backups" one of backups.volume, or empty if they are off.
*/}}
{{- define "muster.mode" -}}
{{- $name := include "muster.name" . -}}
{{- /* Even an empty list has a kind, so only a tool that cannot see the cluster gets nothing. */ -}}
{{- $seesCluster := not (empty (lookup "apps/v1" "StatefulSet" .Release.Namespace "")) -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $isNew := and $seesCluster .Release.IsInstall (empty $installed) -}}

{{- $tls := "" -}}
{{- $backups := "" -}}
{{- $hasBackupClaims := false -}}
{{- with $installed -}}
{{- $ownVolumes := list -}}
{{- range concat ($.Values.extraVolumes | default list) ($.Values.volumes | default list) -}}
{{- $ownVolumes = append $ownVolumes .name -}}
{{- end -}}
{{- range (first .spec.template.spec.containers).volumeMounts -}}
{{- if has .name $ownVolumes -}}
{{- else if eq .name "tls-members" -}}
{{- $tls = dig "annotations" "muster.dev/certificates" "cert-manager" $installed.metadata -}}
{{- else if has .name (list "backups" "member-backups") -}}
{{- $backups = ternary "shared" "perMember" (eq .name "backups") -}}
{{- end -}}
{{- end -}}
{{- range .spec.volumeClaimTemplates -}}
{{- $hasBackupClaims = or $hasBackupClaims (eq .metadata.name "member-backups") -}}
{{- end -}}
{{- end -}}

{{- $tls = include "muster.choose" (list .Values.tls.enabled .Values.tls.certificates $tls "cert-manager" (ternary "chart" "" $isNew)) -}}
{{- $backups = include "muster.choose" (list .Values.backups.enabled .Values.backups.volume $backups (ternary "perMember" "shared" $hasBackupClaims) (ternary "perMember" "" $isNew)) -}}
seesCluster: {{ $seesCluster }}
isInstalled: {{ not (empty $installed) }}
isNew: {{ $isNew }}
tls: {{ quote $tls }}
backups: {{ quote $backups }}
{{- /* Kubernetes does not let a StatefulSet gain or lose a claim template. */}}
hasBackupClaims: {{ ternary (eq $backups "perMember") $hasBackupClaims (empty $installed) }}
{{- end -}}

{{/*
Takes a value "enabled", which may be missing, and four kinds of that feature: the one in the values, the installed one,
the default with enabled=true, and the default without it. Returns the first that applies, or nothing if it is disabled.
*/}}
{{- define "muster.choose" -}}
{{- $enabled := first . -}}
{{- if ne (toString $enabled) "false" -}}
{{- index . 1 | default (index . 2) | default (index . (ternary 4 3 (empty $enabled))) -}}
{{- end -}}
{{- end -}}

{{/* Returns the DNS names of the HTTPS certificate, as a YAML list. */}}
{{- define "muster.dnsNames" -}}
{{- $name := include "muster.name" . -}}
{{- range list $name (print $name "-any") }}
- {{ . }}
- {{ . }}.{{ $.Release.Namespace }}
- {{ . }}.{{ $.Release.Namespace }}.svc
- {{ . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.tls.clusterDomain }}
{{- end }}
- localhost
{{- range .Values.tls.extraDnsNames }}
- {{ quote . }}
{{- end }}
{{- end -}}
