{{- include "muster.completeValues" . -}}
{{- if .Values.monitoring.enabled -}}
{{- $name := include "muster.name" . -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "muster.metadata" (list . "" .Values.monitoring.labels) }}
spec:
  # Selects the headless Service, because each member reports only its own metrics.
  selector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    - port: http
      path: /q/metrics
      interval: 15s
      {{- if not (contains "muster" $name) }}
      # The alert rules find the job by "muster".
      relabelings:
        - {action: replace, targetLabel: job, replacement: muster-{{ $name }}}
      {{- end }}
      {{- if .Values.mode.tls }}
      scheme: https
      # Prometheus scrapes pod IP addresses, which the certificate does not list.
      tlsConfig:
        serverName: {{ $name }}
        ca:
          secret: {name: {{ $name }}-tls, key: ca.crt}
      {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "muster.metadata" (list . "" .Values.monitoring.labels) }}
spec:
  {{- (.Files.Get "files/alerts.yaml" | fromYaml).spec | toYaml | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
{{ include "muster.metadata" (list . "-dashboard" (dict "grafana_dashboard" "1")) }}
data:
  muster.json: |
    {{- .Files.Get "files/grafana-dashboard.json" | trim | nindent 4 }}
{{- end }}
