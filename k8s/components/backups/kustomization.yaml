# Writes scheduled backups to one ReadWriteMany volume, instead of a volume for each member.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../no-backups
resources:
  - volume.yaml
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
                  - name: MUSTER_BACKUP_DIR
                    value: /backups
                volumeMounts:
                  - name: backups
                    mountPath: /backups
                    subPathExpr: $(MUSTER_NODE_NAME)
            volumes:
              - name: backups
                persistentVolumeClaim:
                  claimName: muster-backups
