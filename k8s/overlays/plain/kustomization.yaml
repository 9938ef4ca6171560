# Without TLS and backups, as the base was up to 0.9.0.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/no-tls
  - ../../components/no-backups
