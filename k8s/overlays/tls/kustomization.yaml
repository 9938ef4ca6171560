# HTTPS for clients and mutual TLS between members. Requires cert-manager.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - certificates.yaml
patches:
  - path: secure.yaml
  # A service mesh would take the port's name, http, for its protocol.
  - target: {kind: Service}
    patch: |-
      - {op: test, path: /spec/ports/0/name, value: http}
      - {op: add, path: /spec/ports/0/appProtocol, value: https}
