# Serves DNS at muster-dns:8600. DNS has no authentication.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: muster
      spec:
        template:
          spec:
            containers:
              - name: muster
                env:
                  - name: MUSTER_DNS_ENABLED
                    value: "true"
                  - name: MUSTER_DNS_ADDRESS
                    value: 0.0.0.0
  - target: {kind: StatefulSet, name: muster}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: dns, containerPort: 8600, protocol: UDP}
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: dns-tcp, containerPort: 8600, protocol: TCP}
