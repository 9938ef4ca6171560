# The chart's values that no kustomize overlay has.
image: {repository: registry.example/muster, tag: "1", pullPolicy: Always}
imagePullSecrets: [{name: registry}]
persistence: {size: 1Gi, storageClass: fast}
backups: {storageClass: shared}
firstToken: {existingSecret: "1", key: "2"}
masterKey: {existingSecret: "3", key: "4"}
serviceAccountTokens: {enabled: true, audience: "https://muster.example"}
tls: {clusterDomain: example.internal, extraDnsNames: ["*.muster.example"]}
monitoring: {labels: {release: prometheus}}
networkPolicy: {extraClients: [{namespaceSelector: {}}]}
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
priorityClassName: system-cluster-critical
podAnnotations: {note: "a: b"}
extraEnv: [{name: MUSTER_BACKUP_KEEP, value: "48"}]
extraVolumes: [{name: extra, configMap: {name: extra}}]
extraVolumeMounts: [{name: extra, mountPath: /extra}]
