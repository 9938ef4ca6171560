# With TLS, for clusters with at least three nodes, cert-manager and the Prometheus operator.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../tls
  - service-monitor.yaml
  - ../../monitoring
patches:
  - path: apart.yaml
  - path: scrapers.yaml
    target: {kind: NetworkPolicy, name: muster}
