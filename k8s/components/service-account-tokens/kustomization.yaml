# Lets pods sign in with service account tokens for the audience "muster". Members read the cluster's public keys with their own token.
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
            automountServiceAccountToken: true
            containers:
              - name: muster
                env:
                  - name: MUSTER_KUBERNETES_AUDIENCE
                    value: muster
