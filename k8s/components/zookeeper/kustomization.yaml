# Serves ZooKeeper clients at muster:2181, without TLS.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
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
                  - name: MUSTER_ZOOKEEPER_ADDRESS
                    value: 0.0.0.0
  - target: {kind: StatefulSet, name: muster}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: zookeeper, containerPort: 2181, protocol: TCP}
  - target: {kind: Service, name: muster}
    patch: |
      - op: add
        path: /spec/ports/-
        value: {name: zookeeper, port: 2181, targetPort: zookeeper}
  - target: {kind: NetworkPolicy, name: muster}
    patch: |
      - op: add
        path: /spec/ingress/0/ports/-
        value: {port: zookeeper}
