# Takes the first administrator token from the Secret muster-first-token. Pods wait until the Secret exists.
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
                  - name: MUSTER_ACCESS_FIRST_TOKEN
                    valueFrom:
                      secretKeyRef:
                        name: muster-first-token
                        key: token
