# Serves ZooKeeper clients at muster:2281 with the HTTPS certificate.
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
                  - name: MUSTER_ZOOKEEPER_TLS_PORT
                    value: "2281"
  - target: {kind: StatefulSet, name: muster}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: zookeeper-tls, containerPort: 2281, protocol: TCP}
  - target: {kind: Service, name: muster}
    patch: |
      - op: add
        path: /spec/ports/-
        value: {name: zookeeper-tls, port: 2281, targetPort: zookeeper-tls}
  - target: {kind: NetworkPolicy, name: muster}
    patch: |
      - op: add
        path: /spec/ingress/0/ports/-
        value: {port: zookeeper-tls}
