{{- include "muster.completeValues" . -}}
{{- $backend := dict "service" (dict "name" (include "muster.name" .) "port" (dict "name" "http")) -}}
{{- if .Values.ingress.enabled -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "muster.metadata" (list . "") }}
  {{- with .Values.ingress.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls: {{ toJson . }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    - host: {{ .host | default "" | quote }}
      http:
        paths:
          {{- range .paths | default (list dict) }}
          - {{ merge (dict "backend" $backend) . (dict "path" "/" "pathType" "Prefix") | toJson }}
          {{- end }}
    {{- end }}
{{- end }}
