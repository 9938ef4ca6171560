apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: muster
  labels:
    app.kubernetes.io/name: muster
spec:
  # Selects the headless Service, because each member reports only its own metrics.
  selector:
    matchLabels:
      app.kubernetes.io/name: muster
      app.kubernetes.io/component: members
  endpoints:
    - port: http
      path: /q/metrics
      scheme: https
      # Prometheus scrapes pod IP addresses, which the certificate does not list.
      tlsConfig:
        serverName: muster
        ca:
          secret:
            name: muster-tls
            key: ca.crt
      interval: 15s
