{{- include "muster.completeValues" . -}}
{{- if .Values.networkPolicy.enabled -}}
# Without TLS, any peer that reaches the Raft port can join the cluster. Egress is not restricted.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "muster.metadata" (list . "") }}
spec:
  podSelector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        {{- range include "muster.clientPorts" . | fromYamlArray }}
        - port: {{ .name }}
        {{- end }}
      {{- if eq .Values.service.type "ClusterIP" }}
      from:
        - podSelector: {}
        {{- range .Values.networkPolicy.extraClients }}
        - {{ toJson . }}
        {{- end }}
      {{- end }}
    - from:
        - podSelector:
            matchLabels:
              {{- include "muster.selector" . | nindent 14 }}
      ports:
        - port: raft
    {{- with .Values.readinessPort }}
    # Some load balancers copy the readiness probe. Its port tells nothing but the readiness.
    - ports:
        - port: {{ . }}
    {{- end }}
    {{- if or .Values.ingress.enabled .Values.httpRoute.enabled }}
    # The proxy may run in any namespace, on a node's network or outside the cluster.
    - ports:
        - port: http
    {{- end }}
    {{- if .Values.monitoring.enabled }}
    - ports:
        - port: http
      from:
        {{- range .Values.monitoring.scrapers }}
        - {{ toJson . }}
        {{- else }}
        - namespaceSelector: {}
          podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [prometheus, prometheus-agent]}
        {{- end }}
    {{- end }}
{{- if .Values.dns.enabled }}
---
# Allows queries from this namespace and from CoreDNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "muster.metadata" (list . "-dns") }}
spec:
  podSelector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - {port: dns, protocol: UDP}
        - {port: dns-tcp, protocol: TCP}
{{- end }}
{{- end }}
