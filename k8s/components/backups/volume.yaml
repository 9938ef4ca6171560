apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: muster-backups
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 50Gi
