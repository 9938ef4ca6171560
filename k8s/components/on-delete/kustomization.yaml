# Only the pods that you delete get a change, so that you can repair a member without restarting the others.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: muster}
    patch: |
      - {op: replace, path: /spec/updateStrategy, value: {type: OnDelete}}
