# HTTPS for clients and mutual TLS between members. Requires cert-manager.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - certificates.yaml
patches:
  - path: secure.yaml
