# Removes the members' backup volumes, which Kubernetes cannot add to an existing StatefulSet.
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
                  - {name: MUSTER_BACKUP_DIR, $patch: delete}
                volumeMounts:
                  - {mountPath: /backups, $patch: delete}
  - target: {kind: StatefulSet, name: muster}
    patch: |
      - {op: test, path: /spec/volumeClaimTemplates/1/metadata/name, value: member-backups}
      - {op: remove, path: /spec/volumeClaimTemplates/1}
