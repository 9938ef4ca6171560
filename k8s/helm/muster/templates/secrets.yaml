{{- include "muster.completeValues" . -}}
{{- $name := include "muster.name" . -}}

{{- /*
Takes the root context, a name suffix, the data and further annotations. These Secrets are hooks, which are no part of
the release: an upgrade that does not render one, a rollback and an uninstallation all leave it as it is.
*/ -}}
{{- define "muster.secret" }}
---
apiVersion: v1
kind: Secret
{{ include "muster.metadata" (list (first .) (index . 1)) }}
  annotations: {{ merge (dict "helm.sh/hook" "pre-install,pre-upgrade") (last .) | toJson }}
stringData: {{ index . 2 | toJson }}
{{- end -}}

{{- if and .Values.mode.isNew (not .Values.masterKey.existingSecret) -}}
{{- $settings := list -}}
{{- range .Values.extraEnv }}{{ $settings = append $settings .name }}{{ end -}}
{{- range $source := .Values.extraEnvFrom -}}
{{- $object := lookup "v1" (ternary "Secret" "ConfigMap" (hasKey . "secretRef")) $.Release.Namespace (.secretRef | default .configMapRef).name -}}
{{- range keys ($object.data | default dict) }}{{ $settings = append $settings (print ($source.prefix | default "") .) }}{{ end -}}
{{- end -}}
{{- $hasOwnKeys := or (has "MUSTER_SECRETS_KEYS" $settings) (has "MUSTER_SECRETS_KEY_FILE" $settings) -}}
{{- if not (or $hasOwnKeys (lookup "v1" "Secret" .Release.Namespace (print $name "-master-key"))) -}}
{{- /* The ID is random, so that no other cluster has a different key of the same name. */ -}}
{{- $key := printf "key-%s:%s" (randAlphaNum 8 | lower) (randBytes 32) -}}
{{- include "muster.secret" (list . "-master-key" (dict .Values.masterKey.key $key) dict) -}}
{{- end -}}
{{- end -}}

{{- if and (eq .Values.mode.tls "chart") .Values.mode.seesCluster -}}
{{- /* All members share a certificate, so neither list depends on their number. With muster-members, the Secret also fits tls.certificates=existing. */ -}}
{{- $wanted := dict "-tls" (include "muster.dnsNames" . | fromYamlArray) "-members-tls" (list (print $name "-members") "muster-members" | uniq) -}}
{{- $due := dict -}}
{{- $hasCertificate := false -}}
{{- range $suffix, $names := $wanted -}}
{{- $secret := lookup "v1" "Secret" $.Release.Namespace (print $name $suffix) -}}
{{- $hasCertificate = or $hasCertificate (not (empty $secret)) -}}
{{- if ne (dig "metadata" "annotations" "muster.dev/dns-names" "" $secret) (join "," $names) -}}
{{- $_ := set $due $suffix $names -}}
{{- end -}}
{{- end -}}

{{- if $due -}}
{{- $ca := dict -}}
{{- with (lookup "v1" "Secret" .Release.Namespace (print $name "-ca")).data -}}
{{- $ca = buildCustomCert (get . "tls.crt") (get . "tls.key") -}}
{{- else -}}
{{- if $hasCertificate -}}
{{- fail (printf "A certificate must be issued, but the Secret %s-ca is missing, and clients would not trust a new CA. Restore that Secret, or set tls.certificates=existing to keep your certificates. For a new CA, delete %[1]s-tls and %[1]s-members-tls." $name) -}}
{{- end -}}
{{- $ca = genCA "muster-ca" 7300 -}}
{{- include "muster.secret" (list . "-ca" (dict "tls.crt" $ca.Cert "tls.key" $ca.Key) dict) -}}
{{- end -}}
{{- range $suffix, $names := $due -}}
{{- $issued := genSignedCert (first $names) nil $names 3650 $ca -}}
{{- $data := dict "tls.crt" $issued.Cert "tls.key" $issued.Key "ca.crt" $ca.Cert -}}
{{- include "muster.secret" (list $ $suffix $data (dict "muster.dev/dns-names" (join "," $names))) -}}
{{- end -}}
{{- end -}}
{{- end }}
