{{- include "muster.completeValues" . -}}
{{- $budget := .Values.podDisruptionBudget | default dict -}}
{{- $fields := dict -}}
{{- range $field, $value := omit $budget "enabled" -}}
{{- if not (has $value (list nil "")) }}{{ $_ := set $fields $field $value }}{{ end -}}
{{- end -}}
{{- if and (hasKey $fields "minAvailable") (hasKey $fields "maxUnavailable") -}}
{{- fail "podDisruptionBudget takes only one of minAvailable and maxUnavailable." -}}
{{- end -}}
{{- if and (gt .Values.replicas 1) (dig "enabled" true $budget) -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "muster.metadata" (list . "") }}
spec:
  {{- if not (pick $fields "minAvailable" "maxUnavailable") }}
  maxUnavailable: 1
  {{- end }}
  {{- range $field, $value := $fields }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
{{- end }}
