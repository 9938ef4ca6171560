{{- include "muster.completeValues" . -}}
{{- $backend := dict "name" (include "muster.name" .) "port" .Values.service.port -}}
{{- if .Values.httpRoute.enabled -}}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
{{ include "muster.metadata" (list . "") }}
  {{- with .Values.httpRoute.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  parentRefs: {{ toJson .Values.httpRoute.parentRefs }}
  {{- with .Values.httpRoute.hostnames }}
  hostnames: {{ toJson . }}
  {{- end }}
  rules:
    {{- /* Some gateways end a request after 15 seconds by default, which would cut long polls and streams. */}}
    {{- range .Values.httpRoute.rules | default (list (dict "timeouts" (dict "request" "0s"))) }}
    - {{ merge (dict "backendRefs" (list $backend)) . | toJson }}
    {{- end }}
{{- end }}
