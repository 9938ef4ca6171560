apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
spec:
  replicas: 1
  template:
    spec:
      containers:
        - name: muster
          env:
            - name: MUSTER_CLUSTER_MEMBERS
              $patch: delete
            - name: MUSTER_CLUSTER_BIND_ADDRESS
              $patch: delete
            - name: QUARKUS_SHUTDOWN_DELAY
              $patch: delete
          readinessProbe:
            initialDelaySeconds: null
          resources:
            requests:
              cpu: 100m
              memory: 1Gi
            limits:
              memory: 1Gi
