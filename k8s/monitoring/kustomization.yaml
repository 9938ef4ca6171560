# Alert rules for the Prometheus Operator, and a dashboard for Grafana's ConfigMap sidecar.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - alerts.yaml
configMapGenerator:
  - name: muster-dashboard
    files: [muster.json=grafana-dashboard.json]
    options:
      disableNameSuffixHash: true
      labels:
        grafana_dashboard: "1"
