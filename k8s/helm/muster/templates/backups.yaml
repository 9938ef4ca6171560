{{- if .Values.backups.enabled -}}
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
      storage: {{ .Values.backups.size }}
{{- end }}
