{{- include "muster.completeValues" . -}}
{{- if and (gt .Values.replicas 7) (not .Values.join) }}
{{- fail "A new cluster has at most 7 replicas. More members need join=true." }}
{{- end }}
{{- if (.Values.autoscaling).enabled }}
{{- fail "autoscaling is not supported: each member must be added to the cluster or removed from it." }}
{{- end }}
{{- if and .Values.ingress.enabled (not .Values.ingress.hosts) }}
{{- fail "ingress.enabled requires ingress.hosts" }}
{{- end }}
{{- if and .Values.httpRoute.enabled (not .Values.httpRoute.parentRefs) }}
{{- fail "httpRoute.enabled requires httpRoute.parentRefs" }}
{{- end }}
{{- range $label, $_ := include "muster.selector" . | fromYaml }}
{{- range $value, $labels := dict "podLabels" $.Values.podLabels "commonLabels" $.Values.commonLabels "service.labels" $.Values.service.labels }}
{{- if hasKey ($labels | default dict) $label }}
{{- fail (printf "%s cannot set %s, which selects the pods." $value $label) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.bridge.namespaces (eq (include "muster.serviceAccount" .) (quote "default")) }}
{{- fail "bridge.namespaces requires serviceAccount.name: other pods share the default service account." }}
{{- end }}
{{- $name := include "muster.name" . }}
{{- range until .Values.replicas }}
{{- if has (printf "%s-%d" $name .) $.Values.removedMembers }}
{{- fail (printf "removedMembers lists %s-%d, but replicas includes it." $name .) }}
{{- end }}
{{- end }}

{{- /* Rejects upgrades after which members would not start. "helm template" sees no installed release. */}}
{{- with include "muster.installedMembers" . }}
{{- $installed := int . }}
{{- $wanted := $.Values.replicas }}
{{- if ne (eq $installed 1) (eq $wanted 1) }}
{{- fail "replicas cannot change to or from 1. Install another release and restore a backup into it." }}
{{- end }}
{{- if and (gt $wanted $installed) (not $.Values.join) }}
{{- fail "Raising replicas requires join=true. Then add each new member and make it a voter: see docs/operations/kubernetes.md." }}
{{- end }}

{{- /* A removed member exits at each start, and the kubelet copies its last log lines to the pod's status. */}}
{{- range untilStep $wanted $installed 1 }}
{{- $member := printf "%s-%d" $name . }}
{{- $isRemoved := has $member $.Values.removedMembers }}
{{- range (lookup "v1" "Pod" $.Release.Namespace $member | dig "status" "containerStatuses" list) }}
{{- if eq .name "muster" }}
{{- $hasLogged := toJson . | contains (print $member " was removed from the cluster") }}
{{- $isRemoved = and (not .ready) (or $isRemoved $hasLogged) }}
{{- end }}
{{- end }}
{{- if not $isRemoved }}
{{- fail (printf "Lowering replicas would stop %s, which may still vote. Run 'muster cluster remove %[1]s' and wait until its pod has restarted. If the pod is down and 'muster cluster' does not list it, add it to removedMembers." $member) }}
{{- end }}
{{- end }}

{{- else }}
{{- if .Release.IsUpgrade }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $isOwn := eq (dig "labels" "app.kubernetes.io/instance" "" .metadata) $.Release.Name }}
{{- if and $isOwn (eq (first .spec.template.spec.containers).name "muster") }}
{{- fail (printf "nameOverride and fullnameOverride cannot rename %s to %s, which would start with empty volumes." .metadata.name $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
A rolling update restarts the pods from the last to the first, and waits only for those that it has passed. So it is
safe only if no ready pod comes after an unready one.
*/}}
{{- if not (or .Values.maintenance (eq (.Values.updateStrategy | default "") "OnDelete")) }}
{{- $unready := "" }}
{{- range until .Values.replicas }}
{{- $member := printf "%s-%d" $name . }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $member }}
{{- $isReady := false }}
{{- range dig "status" "conditions" list $pod }}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp)) }}
{{- end }}
{{- if not $isReady }}
{{- $unready = $member }}
{{- else if $unready }}
{{- fail (printf "%s is not ready, so restarting %s could lose the quorum. Repair or delete that pod first. If it needs the new values, upgrade with updateStrategy=OnDelete and delete it. Once it is ready, upgrade with updateStrategy=RollingUpdate." $unready $member) }}
{{- end }}
{{- end }}
{{- end }}

{{- $mode := .Values.mode }}
{{- $statesTls := or (kindIs "bool" .Values.tls.enabled) .Values.tls.certificates }}
{{- $statesBackups := or (kindIs "bool" .Values.backups.enabled) .Values.backups.volume }}
{{- if not (or $mode.isNew $mode.isInstalled (and $statesTls $statesBackups)) }}
{{- fail "Helm cannot see whether Muster is installed, or with which TLS and backups, as with 'helm template' and Argo CD. For an existing installation, set tls.certificates and backups.volume to what it has, or tls.enabled=false and backups.enabled=false, which were the defaults up to chart 0.9.0. For a new one, create the Secrets as docs/operations/kubernetes.md shows, and set tls.certificates=existing,backups.volume=perMember." }}
{{- end }}
{{- if and (eq $mode.tls "chart") (not $mode.seesCluster) }}
{{- fail "With 'helm template' or Argo CD, tls.certificates=chart would create another CA each time. Create the Secrets as docs/operations/kubernetes.md shows, and set tls.certificates=existing." }}
{{- end }}
{{- if and (eq $mode.backups "perMember") (not $mode.hasBackupClaims) }}
{{- fail (printf "Kubernetes cannot add volumes to a StatefulSet. Set backups.volume=shared, or run 'kubectl -n %s delete statefulset %s --cascade=orphan', which keeps the pods running, and upgrade again." .Release.Namespace $name) }}
{{- end }}
{{- if and $mode.isNew (not $statesTls) (or .Values.ingress.enabled .Values.httpRoute.enabled) }}
{{- fail "The members serve only HTTPS. Tell your proxy so, with an ingress annotation or a BackendTLSPolicy, and set tls.certificates=chart. To serve plain HTTP, set tls.enabled=false." }}
{{- end }}
{{- if and .Values.zookeeper.tls (not .Values.mode.tls) }}
{{- fail "zookeeper.tls requires tls.enabled" }}
{{- end }}
