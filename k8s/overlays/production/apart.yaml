# Leaves a pod pending instead of scheduling two members on one node, where they would fail together.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
spec:
  template:
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: null
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: muster
