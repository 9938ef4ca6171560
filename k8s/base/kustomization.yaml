# A three-member Muster cluster with TLS and backups. docs/operations/kubernetes.md shows how to create its Secrets.
# An installation from the base of 0.9.0 or earlier keeps its mode with overlays/plain.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-account.yaml
  - services.yaml
  - stateful-set.yaml
  - pod-disruption-budget.yaml
  - network-policy.yaml
  - update-guard.yaml
labels:
  - pairs:
      app.kubernetes.io/name: muster
    includeSelectors: true
    includeTemplates: true
images:
  - name: muster
    newTag: "0.10.0"
