{{- include "muster.completeValues" . -}}
{{- $service := .Values.service -}}
{{- /* Without an appProtocol, a service mesh takes the port's name, http, for its protocol. */ -}}
{{- $tls := .Values.mode.tls -}}
# Routes to members that are in a quorum and up to date.
apiVersion: v1
kind: Service
{{ include "muster.metadata" (list . "" $service.labels) }}
  {{- with $service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- range $field, $value := omit $service "port" "nodePort" "annotations" "labels" }}
  {{- if $value }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    {{- range include "muster.clientPorts" . | fromYamlArray }}
    - name: {{ .name }}
      port: {{ get (dict "http" $service.port "nacos" (add $service.port 1000)) .name | default .port }}
      targetPort: {{ .name }}
      {{- if and (eq .name "http") $tls }}
      appProtocol: https
      {{- end }}
      {{- if and (eq .name "http") $service.nodePort }}
      nodePort: {{ $service.nodePort }}
      {{- end }}
    {{- end }}
---
# Routes to every member, so local reads and the dashboard keep working without a quorum.
apiVersion: v1
kind: Service
{{ include "muster.metadata" (list . "-any") }}
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: http, port: {{ $service.port }}, targetPort: http{{ if $tls }}, appProtocol: https{{ end }}}
---
# Gives each member a name. Members must find each other before any can be ready.
apiVersion: v1
kind: Service
{{ include "muster.metadata" (list . "-members" (dict "app.kubernetes.io/component" "members")) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http{{ if $tls }}, appProtocol: https{{ end }}}
    - {name: raft, port: 7800, targetPort: raft}
{{- if .Values.dns.enabled }}
---
# Members answer from local data, which needs no quorum.
apiVersion: v1
kind: Service
{{ include "muster.metadata" (list . "-dns") }}
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: dns, port: 8600, targetPort: dns, protocol: UDP}
    - {name: dns-tcp, port: 8600, targetPort: dns-tcp, protocol: TCP}
{{- end }}
