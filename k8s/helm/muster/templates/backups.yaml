{{- include "muster.completeValues" . -}}
{{- if eq .Values.mode.backups "shared" -}}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "muster.metadata" (list . "-backups") }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteMany]
  {{- with .Values.backups.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backups.size | default "50Gi" }}
{{- end }}
