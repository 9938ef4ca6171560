{{- include "muster.completeValues" . -}}
{{- if gt .Values.replicas 1 -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "muster.metadata" (list . "") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
{{- end }}
